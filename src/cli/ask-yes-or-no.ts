import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { escapeText } from '../report/text/escape.ts';

/** The line is empty if the input ends first. */
export const readLine = async (signal: AbortSignal): Promise<string> => {
  // Without an `output`, readline leaves the terminal in its normal mode: Ctrl-C is a signal, and
  // typing is echoed.
  using reader = createInterface({ input: process.stdin });
  try {
    const [line = ''] = await Promise.race([
      once(reader, 'line', { signal }),
      once(reader, 'close', { signal }),
    ]);
    return String(line);
  } catch (error) {
    signal.throwIfAborted();
    throw error;
  }
};

export const canAsk = (): boolean => process.stdin.isTTY && process.stderr.isTTY;

/** Resolves to false for any answer but yes, and to undefined if there is no terminal to ask in. */
export const askYesOrNo = async (
  question: string,
  signal: AbortSignal,
): Promise<boolean | undefined> => {
  if (!canAsk()) return undefined;
  process.stderr.write(`${question.split('\n').map(escapeText).join('\n')} [y/N] `);
  return /^y(es)?$/i.test((await readLine(signal)).trim());
};
