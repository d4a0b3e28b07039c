/**
 * An interactive step of `redlock-chaos check`, for logs in which we recognise no lock. It shows a
 * numbered list of the messages, and asks which of them mean that a worker acquired the lock,
 * released it, or still holds it.
 */
import { createInterface } from 'node:readline';
import type { SuggestedOptions } from '../../logs/questions/answers.ts';
import type { Question } from '../../logs/questions/examine-logs.ts';
import type { MessageShape } from '../../logs/questions/message-shapes.ts';
import { optionsFor } from '../../logs/questions/picked-messages.ts';
import { ASKED_CHANGES, type AskedChange } from '../../logs/reading/asked-options.ts';
import { messageLines } from '../../report/terminal/log-report.ts';
import { styleOf } from '../../report/text/style.ts';
import { terminalOptions } from '../output/terminal.ts';

const PROMPTS: Readonly<Record<AskedChange, string>> = {
  enter: 'Which message says that a worker got the lock, or began the job?',
  exit: 'Which says that it gave it back, or finished?',
  holds: 'Which says that it still has it?',
};

/** Whether a person is there to answer: all three standard streams are terminals, outside CI. */
export const canAsk = (): boolean =>
  process.stdin.isTTY === true &&
  process.stdout.isTTY === true &&
  process.stderr.isTTY === true &&
  !process.env['CI'];

export interface Terminal {
  readonly input: NodeJS.ReadableStream;
  readonly output: Pick<NodeJS.WritableStream, 'write'>;
}

/**
 * Parses an answer such as `1, 3`. An empty answer means `defaults`, and `0` means no message.
 * @returns undefined if a number is not that of an `available` message
 */
const parsePicks = (
  line: string,
  messages: readonly MessageShape[],
  available: readonly MessageShape[],
  defaults: MessageShape[],
): MessageShape[] | undefined => {
  const numbers = line.split(/[\s,]+/).filter((word) => word !== '');
  if (numbers.length === 0) return defaults;
  if (numbers.join() === '0') return [];
  const picked = numbers.flatMap(
    (word) => available.find((shape) => shape === messages[Number(word) - 1]) ?? [],
  );
  return picked.length === numbers.length ? picked : undefined;
};

/**
 * @returns the options (`--enter`, `--exit`, `--holds`) for the picked messages, or undefined if
 *   none shows that a worker has the lock, or the user closes the input
 */
export const pickMessages = async (
  question: Question,
  { input, output }: Terminal = { input: process.stdin, output: process.stderr },
): Promise<SuggestedOptions | undefined> => {
  const { messages, proposed } = question;
  output.write(
    `\n No line says plainly that a lock was acquired.\n\n${messageLines(question, styleOf(terminalOptions())).join('\n')}\n\n`,
  );
  output.write(' Type numbers, 0 for none, or Enter for those in brackets.\n');
  // Without an `output`, readline leaves the terminal in its normal mode: Ctrl-C is a signal, and
  // typing is echoed.
  using reader = createInterface({ input });
  const lines = reader[Symbol.asyncIterator]();
  const picks: Partial<Record<AskedChange, MessageShape[]>> = {};
  const ask = async (change: AskedChange): Promise<MessageShape[] | undefined> => {
    const available = messages.filter((shape) => !Object.values(picks).flat().includes(shape));
    const defaults = (proposed?.[change] ?? []).filter((shape) => available.includes(shape));
    for (;;) {
      output.write(
        ` ${PROMPTS[change]} [${defaults.map((shape) => messages.indexOf(shape) + 1).join(' ') || 0}] `,
      );
      const { value, done } = await lines.next();
      if (done) return undefined;
      const picked = parsePicks(value, messages, available, defaults);
      if (picked) return picked;
      output.write(` Type numbers from 1 to ${messages.length}, and use each number only once.\n`);
    }
  };
  for (const change of ASKED_CHANGES) {
    const picked = await ask(change);
    if (!picked) return undefined;
    picks[change] = picked;
  }
  // There may be several ways to read the lock's name from these messages. `optionsFor` lists the
  // narrowest first.
  const [answer] = optionsFor(picks);
  return answer.enter === undefined && answer.holds === undefined ? undefined : answer;
};
