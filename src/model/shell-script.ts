/** Finds the commands and their words in a shell script that `unbash` has parsed. */
import { type Command, type CommandArgument, forEachChild, type SyntaxNode } from 'unbash';

export const childNodesOf = (node: SyntaxNode): SyntaxNode[] => {
  const children: SyntaxNode[] = [];
  forEachChild(node, (child) => children.push(child));
  // A command within a word, as in `$(date)`, only computes that word.
  return children.filter(({ type }) => type !== 'Word');
};

/** In the order in which they are written, including those within `if`, loops and parentheses. */
export const commandsIn = (node: SyntaxNode): Command[] =>
  node.type === 'Command' ? [node] : childNodesOf(node).flatMap(commandsIn);

const textOf = (word: CommandArgument): string => {
  if (word.type === 'Word') return word.value;
  return word.value.type === 'Word' ? `${word.name}=${word.value.value}` : word.text;
};

/**
 * The assignments, the program and its arguments, without quotes and redirections. Variables stay
 * as they are written: `A=1 node "$B c" >log` gives `A=1`, `node` and `$B c`.
 */
export const wordsOfCommand = ({ prefix, name, args }: Command): string[] =>
  [...prefix.filter((word) => word.type === 'Assignment'), name ?? [], ...args].flat().map(textOf);
