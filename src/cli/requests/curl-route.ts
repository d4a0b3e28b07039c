/**
 * Finds the method and the path in a `curl` command, so that reports can use them as the command's
 * name.
 */
import { parse } from 'unbash';
import { wordsOfCommand } from '../../model/shell-script.ts';

/** Matches a URL, whose scheme may be missing if it has a port. The group is its path. */
const TARGET = /^(?:https?:\/\/[^/?\s]+|localhost|[\w.-]+:(?:\d+|\{\w+\}|\$\{?\w+\}?))([/?]\S*)?$/;

/** Options whose value may look like a URL, and is not the target. */
const TAKES_VALUE = /^(?:-[a-zA-Z]*[deHuxFb]|--(?:data.*|referer|header|user|proxy|form|cookie))$/;

const methodOf = (words: readonly string[]): string => {
  const options = words.filter((word) => word.startsWith('-'));
  const has = (option: RegExp): boolean => options.some((word) => option.test(word));
  const [, named] =
    /(?:^| )(?:-[a-zA-Z]*?X ?|--request[ =])([a-zA-Z]+)/.exec(words.join(' ')) ?? [];
  if (named !== undefined) return named.toUpperCase();
  if (has(/^(?:-[sSfLkiv]*I|--head$)/)) return 'HEAD';
  if (has(/^(?:-[sSfLkiv]*G|--get$)/)) return 'GET';
  if (has(/^(?:-[sSfLkiv]*T|--upload-file)/)) return 'PUT';
  return has(/^(?:-[sSfLkiv]*[dF]|--data|--json|--form)/) ? 'POST' : 'GET';
};

/** Such as `POST /orders/7/pay`. Undefined unless the command is one `curl` with one URL. */
export const curlRouteOf = (command: string): string | undefined => {
  const [first, ...others] = parse(command).commands;
  if (first?.command.type !== 'Command' || others.length > 0) return undefined;
  // Outside quotes, `$(…)` may add any options.
  const hasComputedWords = first.command.args.some(
    (word) => word.type === 'Word' && word.parts?.some(({ type }) => type === 'CommandExpansion'),
  );
  const [program, ...words] = wordsOfCommand(first.command);
  if (program !== 'curl' || hasComputedWords) return undefined;
  const [url, ...otherUrls] = words.filter(
    (word, index) => TARGET.test(word) && !TAKES_VALUE.test(words[index - 1] ?? ''),
  );
  if (url === undefined || otherUrls.length > 0) return undefined;
  const [, path = ''] = TARGET.exec(url) ?? [];
  return `${methodOf(words)} ${path.replace(/^\/?/, '/')}`;
};
