/**
 * One contender inside the supervisor, with its instance of the user's program.
 *
 * A fault cannot signal the supervisor, since that would hit all contenders. So a signal arrives as
 * a message and goes to the program, and this class behaves as if it had got the signal too: after
 * SIGSTOP it handles nothing until SIGCONT, and after SIGKILL it writes nothing more.
 */

import { appendFileSync, readFileSync } from 'node:fs';
import { clockFrom } from '../../model/time.ts';
import { EndedError } from '../drivers/driver.ts';
import { ProgramFamily } from '../drivers/program-family.ts';
import { leadIn } from './clock-lead.ts';
import type { Assignment, FromSupervised, Opening, Signal, ToSupervised } from './protocol.ts';
import { Run } from './run.ts';
import { reportEnd, reportFailure, runContender } from './run-contender.ts';
import { Suspension } from './suspension.ts';

const { wall } = clockFrom('0');

export class SupervisedContender {
  /** Names its run. */
  readonly label: string;
  readonly #tell: (message: FromSupervised) => Promise<void>;
  readonly #suspension = new Suspension();
  readonly #family: ProgramFamily;
  /** The contender's state. It handles all messages except signals and the assignment. */
  readonly #run: Run;

  constructor(
    { log, mark, label, controls }: Opening,
    tell: (message: FromSupervised) => Promise<void>,
  ) {
    const suspension = this.#suspension;
    this.label = label;
    this.#tell = tell;
    this.#family = new ProgramFamily({
      mark,
      label,
      whenUnpaused: suspension.over,
      onStart: (group) => void tell({ type: 'group', group }),
      orderContainer: (order) => void tell({ type: 'container', order }),
    });
    this.#run = new Run({
      tell: async (message) => (this.#isDead ? undefined : tell(message)),
      // `controls` is the file in which a fault writes how far this contender's clock is ahead.
      wall: controls === undefined ? wall : () => wall() + leadIn(readFileSync(controls)),
      host: { family: this.#family, log: (text) => this.#isDead || appendFileSync(log, text) },
      suspension,
      label,
    });
  }

  get #isDead(): boolean {
    return this.#run.death.signal.aborted;
  }

  receive(message: ToSupervised): void {
    // Even a dead contender needs this message, since the method `end` waits for its container to
    // end.
    if (message.type === 'container-ended') this.#family.container?.onEnd(message.end);
    if (message.type === 'container-ended' || this.#isDead) return;
    if (message.type === 'signal') {
      this.#signal(message.signal);
    } else {
      this.#suspension.defer(() => {
        if (this.#isDead) return;
        if (message.type === 'assignment') void this.#serve(message);
        else this.#run.receive(message);
      });
    }
  }

  /** Reports an error of the test itself, and ends the contender. */
  async fail(error: unknown): Promise<void> {
    await reportFailure(error, this.#run);
    await this.end(1, null);
  }

  /**
   * Kills its programs, and reports `code` and `signal` as if a process had exited. Both are null
   * for a normal end. Pending operations run to their end, but are no longer recorded.
   */
  async end(code: number | null, signal: NodeJS.Signals | null): Promise<void> {
    if (this.#isDead) return;
    this.#run.closeHistory();
    this.#run.death.abort();
    const closed = this.#family.close();
    this.#run.finish();
    this.#suspension.end();
    await closed;
    await this.#tell({ type: 'gone', code, signal });
  }

  #signal(signal: Signal): void {
    if (signal === 'SIGKILL') {
      void this.end(null, signal);
    } else if (signal === 'SIGSTOP') {
      this.#suspension.begin();
      const strays = this.#family.stop(); // the stopped processes outside the program's group
      void this.#tell({ type: 'stopped', strays });
    } else {
      this.#family.resume();
      this.#suspension.end();
      void this.#tell({ type: 'continued' });
    }
  }

  async #serve(assignment: Assignment): Promise<void> {
    try {
      await runContender(assignment, this.#run);
    } catch (error) {
      if (!(error instanceof EndedError)) return this.fail(error);
      await reportEnd(error, this.#run);
    }
    await this.end(null, null);
  }
}
