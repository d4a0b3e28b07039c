/** Lets the user pick, in a terminal, which messages begin and end a hold. */
import { createInterface } from 'node:readline';
import type { SuggestedOptions } from '../../logs/questions/answers.ts';
import type { Question } from '../../logs/questions/examine-logs.ts';
import type { MessageShape } from '../../logs/questions/message-shapes.ts';
import { optionsFor } from '../../logs/questions/picked-messages.ts';
import { ASKED_CHANGES, type AskedChange } from '../../logs/reading/asked-roles.ts';
import { messageLines } from '../../report/terminal/log-report.ts';
import { styleOf } from '../../report/text/style.ts';
import { terminalOptions } from '../output/terminal.ts';

const PROMPTS: Readonly<Record<AskedChange, string>> = {
  enter: 'Which message says that a worker got the lock, or began the job?',
  exit: 'Which says that it gave it back, or finished?',
  holds: 'Which says that it still has it?',
};

export const canAsk = (): boolean =>
  process.stdin.isTTY === true &&
  process.stdout.isTTY === true &&
  process.stderr.isTTY === true &&
  !process.env['CI'];

export interface Terminal {
  readonly input: NodeJS.ReadableStream;
  readonly output: Pick<NodeJS.WritableStream, 'write'>;
}

/** @returns undefined if the user picks no entry, or closes the input */
export const pickMessages = async (
  question: Question,
  { input, output }: Terminal = { input: process.stdin, output: process.stderr },
): Promise<SuggestedOptions | undefined> => {
  const { messages, proposed } = question;
  output.write(
    `\n No line says plainly that a lock was acquired.\n\n${messageLines(question, styleOf(terminalOptions())).join('\n')}\n\n`,
  );
  output.write(' Type numbers, 0 for none, or Enter for those in brackets.\n');
  // Without an output the terminal stays as it is: Ctrl-C is a signal, and what is typed is shown.
  const reader = createInterface({ input });
  const lines = reader[Symbol.asyncIterator]();
  const picks: Partial<Record<AskedChange, MessageShape[]>> = {};
  const ask = async (change: AskedChange): Promise<MessageShape[] | undefined> => {
    const free = messages.filter((shape) => !Object.values(picks).flat().includes(shape));
    const usual = (proposed?.[change] ?? []).filter((shape) => free.includes(shape));
    for (;;) {
      output.write(
        ` ${PROMPTS[change]} [${usual.map((shape) => messages.indexOf(shape) + 1).join(' ') || 0}] `,
      );
      const { value, done } = await lines.next();
      if (done) return undefined;
      const numbers = value.split(/[\s,]+/).filter((word) => word !== '');
      if (numbers.length === 0) return usual;
      if (numbers.join() === '0') return [];
      const picked = numbers.flatMap(
        (word) => free.find((shape) => shape === messages[Number(word) - 1]) ?? [],
      );
      if (picked.length === numbers.length) return picked;
      output.write(` Type numbers from 1 to ${messages.length}, each for one question only.\n`);
    }
  };
  try {
    for (const change of ASKED_CHANGES) {
      const picked = await ask(change);
      if (!picked) return undefined;
      picks[change] = picked;
    }
  } finally {
    reader.close();
  }
  const [answer] = optionsFor(picks);
  return answer.enter === undefined && answer.holds === undefined ? undefined : answer;
};
