/**
 * Runs one instance of the user's service. It waits until the service listens on its port, runs the
 * user's `--load` command against it, and explains its end with the last lines of its output.
 */

import { randomInt } from 'node:crypto';
import { once } from 'node:events';
import { closeSync, openSync } from 'node:fs';
import { connect } from 'node:net';
import { pause } from '../../model/deadline.ts';
import { JOB } from '../../model/delivery.ts';
import { hasPlaceholder, withPlaceholder } from '../../model/placeholder.ts';
import type { Millis } from '../../model/time.ts';
import { EndedError } from './driver.ts';
import { OutputTail } from './output-tail.ts';
import type { ProgramFamily } from './program-family.ts';
import type { ProgramProcess, ProgramStart } from './program-process.ts';
import { endOfOutput, lateStartError } from './slow-start.ts';

const LISTEN_INTERVAL: Millis = 25;
/** How much is kept from the end of the output of `--load`. */
const QUOTED_BYTES = 2_000;

/** Hears that `--load` has been started for a job, and then how it has ended. */
export type JobListener = (job: string, state: 'begun' | 'confirmed' | 'failed') => void;

export interface ServiceProcessOptions {
  readonly command: readonly string[];
  /**
   * Set only if the instance is a container, which ignores `command` and `environment`. The
   * container gets these variables, unless the compose file sets them.
   */
  readonly containerDefaults?: Readonly<Record<string, string>> | undefined;
  readonly load: string | undefined;
  /** The program is not started, so there is only `load`. */
  readonly onlySubmits?: boolean;
  /** The test sends it requests, so it must listen even without `load`. */
  readonly getsRequests?: boolean;
  /** The value of `{listen}`, if it has one. */
  readonly port: string | undefined;
  /** How long it may take until it listens on that port. */
  readonly startLimit: Millis;
  readonly environment: Readonly<Record<string, string>>;
  readonly guard?: ProgramStart['guard'];
  /**
   * The path of the output file. The service writes to it directly, so its lines are there at once,
   * also on a busy machine.
   */
  readonly output: string;
}

const accepts = async (port: string, host: string): Promise<boolean> => {
  const socket = connect(Number(port), host);
  const isConnected = await once(socket, 'connect').then(Boolean, () => false);
  socket.destroy();
  return isConnected;
};

const lastLineIn = (text: string): string | undefined =>
  text.trimEnd().split('\n').at(-1)?.trim().slice(0, 300) || undefined;

/**
 * A value for the placeholder `{job}` in `--load`. Nine digits fit any integer column, and no such
 * number is a part of another.
 */
export const newJobNumber = (): string => String(randomInt(1e8, 1e9));

export class ServiceProcess implements AsyncDisposable {
  readonly #options: ServiceProcessOptions;
  readonly #outputDescriptor: number;
  readonly #family: ProgramFamily;
  /** Rejects when the service ends. */
  readonly ended: Promise<never>;

  static async start(
    family: ProgramFamily,
    options: ServiceProcessOptions,
  ): Promise<ServiceProcess> {
    const output = openSync(options.output, 'a+');
    if (options.onlySubmits) {
      const noProgram = { ended: new Promise<never>(() => {}) };
      return new ServiceProcess(family, noProgram, output, { ...options, port: undefined });
    }
    const starting = options.containerDefaults
      ? family.startContainer(options.containerDefaults)
      : family.start({ ...options, output });
    const program = await starting.catch((error: unknown) => {
      closeSync(output);
      throw error;
    });
    return new ServiceProcess(family, program, output, options);
  }

  private constructor(
    family: ProgramFamily,
    program: Pick<ProgramProcess, 'ended'>,
    output: number,
    options: ServiceProcessOptions,
  ) {
    this.#options = options;
    this.#family = family;
    this.#outputDescriptor = output;
    this.ended = program.ended.then(({ how, code }) => this.#throwEnded(how, code));
    this.ended.catch(() => {});
  }

  #throwEnded(how: string, code?: number): never {
    const tail = new OutputTail();
    for (const line of endOfOutput(this.#options.output).split('\n')) tail.add(line);
    const wasAcquiring = false; // a service does not report when it asks for its lock
    throw new EndedError(
      `${how}; ${tail.summary ?? 'it printed nothing'}`,
      wasAcquiring,
      tail.lines,
      code,
    );
  }

  /**
   * Resolves when the service accepts connections on its port, or at once if it has none or gets
   * neither a load nor requests.
   */
  async listening(signal: AbortSignal): Promise<void> {
    const { port, load, getsRequests, startLimit: limit, output } = this.#options;
    if (port === undefined || (load === undefined && !getsRequests)) return;
    const deadline = AbortSignal.timeout(limit);
    while (!(await accepts(port, '127.0.0.1')) && !(await accepts(port, '::1'))) {
      if (deadline.aborted) {
        // The instance's name is put in front of the message by the process that receives it.
        const { sentence, choices } = lateStartError({
          instance: 'it',
          port,
          group: this.#family.program?.leader.pid,
          inContainer: this.#options.containerDefaults && 'the port of its container',
          limit,
          output,
        });
        throw new EndedError(sentence, false, choices);
      }
      await pause(LISTEN_INTERVAL, signal);
    }
  }

  /**
   * Runs `--load` once. `onJob` is called only if the command has `{job}`.
   * @returns its exit code and its last line, in words; undefined without `--load`
   */
  async load(onJob: JobListener = () => {}): Promise<string | undefined> {
    const { load } = this.#options;
    if (load === undefined) return undefined;
    const job = newJobNumber();
    const hasJob = hasPlaceholder(load, JOB);
    const child = await this.#family.startCommand(withPlaceholder(load, JOB, job), this.#options);
    if (hasJob) onJob(job, 'begun');
    let printed = '';
    for (const stream of [child.stdout, child.stderr]) {
      stream.on('data', (chunk: Buffer) => {
        printed = `${printed}${chunk}`.slice(-QUOTED_BYTES);
      });
    }
    const [code, signal] = await once(child, 'close');
    if (hasJob) onJob(job, code === 0 ? 'confirmed' : 'failed');
    const lastLine = lastLineIn(printed);
    return `--load ended with ${signal ?? `code ${code}`}${lastLine === undefined ? '' : `, and printed: ${lastLine}`}`;
  }

  /**
   * The service gets no SIGTERM, since a graceful shutdown would cut critical sections short, and
   * the test is over. All that it has started ends too, as in a container.
   */
  async [Symbol.asyncDispose](): Promise<void> {
    this.#family.end();
    if (!this.#options.onlySubmits) await this.ended.catch(() => {});
    closeSync(this.#outputDescriptor);
  }
}
