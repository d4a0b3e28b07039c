/**
 * Prints messages on standard error, and handles failed writes to the standard streams. A closed
 * pipe (`| head`) or terminal is ignored. Any other failure of standard output, such as a full
 * disk, gives exit code 4.
 */
import { EXIT, type RedlockChaosError } from '../../model/errors.ts';
import { escapeText } from '../../report/text/escape.ts';
import { commandMask } from '../../testbed/privacy/command-mask.ts';

const READER_GONE: readonly (string | undefined)[] = ['EPIPE', 'EIO'];

export const say = (line: string): void =>
  void process.stderr.write(`redlock-chaos: ${escapeText(line)}\n`);

/**
 * Listens for write errors. Otherwise the first failed write would crash the process with a stack
 * trace, and leave the servers running.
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

const isJsonDocument = (text: string): boolean => /^\{\s*"/.test(text) && text.endsWith('}\n');

/** Any message may quote the user's program, so the streams themselves hide what is private. */
export const maskOutput = (): void => {
  for (const stream of [process.stdout, process.stderr]) {
    const { write } = stream;
    stream.write = (chunk: string | Uint8Array, ...rest: unknown[]): boolean => {
      if (typeof chunk !== 'string') return Reflect.apply(write, stream, [chunk, ...rest]);
      const text = isJsonDocument(chunk) ? commandMask.json(chunk) : commandMask.text(chunk);
      return Reflect.apply(write, stream, [text, ...rest]);
    };
  }
};

export const sayError = ({ sentence, choices }: RedlockChaosError): void => {
  say(sentence);
  for (const choice of choices) process.stderr.write(`  ${escapeText(choice)}\n`);
};
