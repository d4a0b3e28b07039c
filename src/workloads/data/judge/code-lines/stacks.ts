/** Finds the stack traces of the test's own error among everything that an instance has printed. */

import { type Frame, frameIn } from './frames.ts';
import { plainLinesOf } from './plain-lines.ts';

/** The innermost frame comes first. */
export type Stack = readonly Frame[];

/** The frames of one exception, with the lines that separate them from the neighbouring blocks. */
interface Block {
  readonly before: readonly string[];
  readonly frames: Frame[];
  after: string[];
}

/** How many lines may lie between a message and its frames, such as those of a quoted query. */
const MESSAGE_LINES = 12;
const EXCEPTION = /(?:Error|Exception)(?::\s|:?$| [([])|\w::\w+ \(|Traceback \(/;
const PYTHON_CHAIN = /direct cause of the following|During handling of the above/;
const JVM_OMISSION = /\.\.\. (\d+) (?:more|common frames omitted)/;
/** Sequelize and Drizzle leave the server's message out of the stack of a failed query. */
const WITHOUT_MESSAGE = /(?:^|\s)Error:?\s*$|Error: Failed query: /;
const HIDES_MESSAGE = /node_modules\/(?:sequelize|@sequelize|drizzle-orm)\//;

/** No line has it. */
const NO_MARKER = '\n';
const NODE_FRAME_LIMIT = 10;

/**
 * Whether Node.js may have dropped callers. A stack that begins in a callback of a socket has none
 * to drop, and does not end with an awaiting function.
 */
export const isCutOff = (stack: Stack): boolean =>
  stack.length === NODE_FRAME_LIMIT && stack.at(-1)?.isAwaiting === true;

const isPython = ({ frames }: Block): boolean => frames[0]?.runtime === 'python';

/**
 * Whether the next frame still belongs to this block. Only Python prints other lines between its
 * frames, which quote the source.
 */
const goesOn = (block: Block): boolean =>
  isPython(block)
    ? !block.after.some((line) => line.includes('Traceback (') || PYTHON_CHAIN.test(line))
    : block.after.length === 0;

const blocksIn = (lines: readonly string[], marker: string): Block[] => {
  const blocks: Block[] = [];
  let between: string[] = [];
  for (const line of lines) {
    const frame = frameIn(line);
    // Ruby prints the message on the line of the innermost frame.
    if (!frame || line.includes(marker)) between.push(line);
    if (!frame) continue;
    const last = blocks.at(-1);
    const block: Block = last && goesOn(last) ? last : { before: between, frames: [], after: [] };
    if (block !== last) blocks.push(block);
    if (frame.runtime === 'python') block.frames.unshift(frame);
    else block.frames.push(frame);
    between = [];
    // `block.after` and `between` are one array, so the lines that follow are added to both.
    block.after = between;
  }
  return blocks;
};

/**
 * Python prints the message after the frames, and the other runtimes before them. The nearest
 * message counts, since an error that was only logged may be followed by another.
 */
const messageOf = (block: Block, marker: string): string =>
  (isPython(block) ? block.after : block.before.toReversed())
    .slice(0, MESSAGE_LINES)
    .find((line) => line.includes(marker) || EXCEPTION.test(line)) ?? '';

/**
 * A traceback of Python ends at the function that has caught the exception. The next one in the
 * chain has that function's callers.
 */
const pythonStack = ([first, ...later]: readonly Block[]): Stack => {
  const stack = [...(first?.frames ?? [])];
  for (const { before, frames } of later) {
    if (!before.some((line) => PYTHON_CHAIN.test(line))) break;
    const catcher = stack.at(-1);
    const joint = frames.findIndex(
      (frame) => frame.path === catcher?.path && frame.function === catcher.function,
    );
    if (joint !== -1) stack.push(...frames.slice(joint + 1));
  }
  return stack;
};

/**
 * The whole stack of the block at `index`. The JVM leaves out the outer frames that a cause shares
 * with the exception above it, so they are copied from there.
 */
const stackAt = (blocks: readonly Block[], index: number): Stack => {
  const block = blocks[index];
  if (!block) return [];
  if (isPython(block)) return pythonStack(blocks.slice(index));
  const omitted = Number(JVM_OMISSION.exec(block.after[0] ?? '')?.[1] ?? 0);
  return [...block.frames, ...(omitted > 0 ? stackAt(blocks, index - 1).slice(-omitted) : [])];
};

/** The stacks of the exceptions whose message has the marker, each cause before its wrappers. */
export const stacksIn = (text: string, marker: string): Stack[] => {
  const blocks = blocksIn(plainLinesOf(text, marker), marker);
  const stacks = blocks.flatMap((block, index) =>
    messageOf(block, marker).includes(marker) ? [stackAt(blocks, index)] : [],
  );
  return blocks.some(isPython) ? stacks : stacks.toReversed();
};

/** The stacks of all exceptions. Of a chain in Python, only the last one was left unhandled. */
export const allStacksIn = (text: string): Stack[] =>
  blocksIn(plainLinesOf(text, NO_MARKER), NO_MARKER)
    .filter(({ after }) => !after.some((line) => PYTHON_CHAIN.test(line)))
    .map(({ frames }) => frames);

/** The stacks of failed queries that do not say which error the server gave. */
export const unmarkedStacksIn = (text: string, marker: string): Stack[] =>
  blocksIn(plainLinesOf(text, marker), marker)
    .filter((block) => WITHOUT_MESSAGE.test(messageOf(block, marker)))
    .map(({ frames }) => frames)
    .filter(([innermost]) => HIDES_MESSAGE.test(innermost?.path ?? ''));
