/**
 * Handles errors of standard output and error. A closed pipe (`| head`) or terminal is ignored. A
 * full disk is exit 4.
 */
import { EXIT, type RedlockChaosError } from '../../model/errors.ts';
import { escapeText } from '../../report/text/escape.ts';

const READER_GONE: readonly (string | undefined)[] = ['EPIPE', 'EIO'];

/** Prints a message on standard error. */
export const say = (line: string): void =>
  void process.stderr.write(`redlock-chaos: ${escapeText(line)}\n`);

/**
 * Without a listener the first failed write would end the process, with a stack trace and the
 * servers still there.
 */
export const surviveClosedOutput = (): void => {
  process.stderr.on('error', () => {}); // there is nobody to tell
  let isReported = false;
  process.stdout.on('error', ({ code }: NodeJS.ErrnoException) => {
    if (isReported || READER_GONE.includes(code)) return;
    isReported = true;
    process.stderr.write(`redlock-chaos: standard output cannot be written to: ${code}\n`);
    process.once('exit', () => {
      process.exitCode = EXIT.infrastructure;
    });
  });
};

/** Its sentence, and each of its choices on a line below. */
export const sayError = ({ sentence, choices }: RedlockChaosError): void => {
  say(sentence);
  for (const choice of choices) process.stderr.write(`  ${escapeText(choice)}\n`);
};
