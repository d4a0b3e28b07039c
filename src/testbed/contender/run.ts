/**
 * The state of one contender during one run, inside the process that runs it. It receives the
 * conductor's messages, such as `go`, `gate` and `stop`, and turns them into the promises and
 * signals that the contender's loops wait for.
 */

import { messageOf } from '../../model/errors.ts';
import type { Body } from '../../model/event.ts';
import type { Lock } from '../../model/lock.ts';
import { clockFrom, type Millis, millisToNanos } from '../../model/time.ts';
import { applyRefusals } from '../../servers/refusing-forwarder.ts';
import { reportVanished } from '../../servers/runtime/vanish/vanished-addresses.ts';
import type { ProgramHost } from '../drivers/contender-context.ts';
import type { Asker } from './asker.ts';
import type { FromContender, RunMessage } from './protocol.ts';
import { Suspension } from './suspension.ts';

export interface RunOptions {
  /** Sends a message to the conductor, and resolves when it is written. */
  readonly tell: (message: FromContender) => Promise<void>;
  /** Its wall clock, as lock libraries see it. */
  readonly wall: () => Millis;
  /** Starts the user's program. Undefined if the lock runs inside this process. */
  readonly host?: ProgramHost;
  readonly suspension?: Suspension;
  /** Names its run, if contenders of other runs share the process. */
  readonly label?: string;
}

/** Blocks the event loop, as a garbage collection or a large JSON document would. */
const keepBusy = (duration: Millis): void => {
  const { now } = clockFrom('0');
  for (const end = now() + millisToNanos(duration); now() < end;);
};

export class Run {
  readonly tell: RunOptions['tell'];
  readonly wall: RunOptions['wall'];
  readonly host: RunOptions['host'];
  readonly suspension: Suspension;
  /** Aborts when the contender must finish its critical section and end. */
  readonly stop = new AbortController();
  /**
   * Aborts when a contender that shares its process with others is killed. It must leave no trace
   * from then on.
   */
  readonly death = new AbortController();
  readonly #started = Promise.withResolvers<void>();
  /** Resolves when the scenario begins. */
  readonly started = this.#started.promise;
  readonly #recovery = Promise.withResolvers<void>();
  readonly recovery = this.#recovery.promise;
  /**
   * Starts recording the times in which the contender could not run. run-contender.ts sets this.
   */
  watchPauses = (): void => {};
  /** The first has the contender's name. */
  askers: readonly Asker[] = [];
  readonly #label: string;
  #hasUnreportedLines = false;

  constructor({ tell, wall, host, suspension = new Suspension(), label = '' }: RunOptions) {
    this.#label = label;
    this.tell = tell;
    this.wall = wall;
    this.host = host;
    this.suspension = suspension;
  }

  /**
   * What the user's lock reports about itself. Undefined for a built-in lock, and until it has
   * connected.
   */
  get traits(): Lock['traits'] {
    return this.askers[0]?.lock?.traits;
  }

  receive(message: RunMessage): void {
    switch (message.type) {
      case 'go':
        this.watchPauses();
        this.#started.resolve();
        break;
      case 'recover':
        this.#beginRecovery();
        break;
      case 'refusals':
        void applyRefusals(message.refusals);
        break;
      case 'block':
        keepBusy(message.for);
        break;
      case 'stop':
        this.finish();
        break;
      default:
        void this.#replyTo(message).then(this.tell);
    }
  }

  async #replyTo(message: Extract<RunMessage, { readonly id: number }>): Promise<FromContender> {
    const { id } = message;
    switch (message.type) {
      case 'gate':
        if (message.closed) this.#asker(message.asker)?.gates.close(message.gate, message.atMost);
        else this.#asker(message.asker)?.gates.open(message.gate);
        return { type: 'gate-set', id };
      case 'cancel':
        return {
          type: 'cancelled',
          id,
          found: this.#asker(message.asker)?.cancel(message.operation) ?? false,
        };
      case 'vanished': {
        // The latest list holds for all contenders of the run, also for those that are paused.
        const following = reportVanished(this.#label, message.addresses);
        return { type: 'followed', id, failure: await following.then(() => undefined, messageOf) };
      }
      case 'wall':
        return { type: 'wall', id, wall: this.wall() };
      case 'traits':
        return {
          type: 'traits',
          id,
          // A built-in lock reports no traits.
          traits: this.traits ?? { word: '', asks: false, extends: false },
        };
      case 'time':
        try {
          return {
            type: 'timed',
            id,
            speed: await this.askers[0]?.time(message.for, this.stop.signal),
          };
        } catch (error) {
          return { type: 'timed', id, failure: messageOf(error) };
        }
      case 'program':
        return { type: 'program', id, pid: this.host?.family.program?.pid };
      // Before a kill: record whether the user's program is still in the critical section.
      case 'look':
        await Promise.all(this.askers.map(({ recorder }) => recorder.checkWatchedHold()));
        return { type: 'looked', id };
    }
  }

  /**
   * Tells the conductor that the history has new lines. Lines that are written together wake it
   * once.
   */
  readonly reportLines = (): void => {
    if (this.#hasUnreportedLines) return;
    this.#hasUnreportedLines = true;
    process.nextTick(() => {
      this.#hasUnreportedLines = false;
      void this.tell({ type: 'wrote' });
    });
  };

  /** Writes a line about the whole contender, once for each asker. */
  record(body: Body): void {
    for (const { recorder } of this.askers) recorder.record(body);
  }

  /**
   * Writes the last line of each asker.
   * @returns the number of the first asker's lines
   */
  end(body: Body): number {
    return this.askers.map(({ recorder }) => recorder.end(body))[0] ?? 0;
  }

  /**
   * Lets the contender's loops end, wherever they wait: at a gate, for the start, or in a pause.
   */
  finish(): void {
    this.#beginRecovery();
    this.#started.resolve();
    this.stop.abort();
  }

  /** Closes the askers' writers, so that the contender writes no more lines. */
  closeHistory(): void {
    for (const asker of this.askers) asker[Symbol.dispose]();
  }

  #asker(name: string): Asker | undefined {
    return this.askers.find((asker) => asker.name === name);
  }

  #beginRecovery(): void {
    for (const { gates } of this.askers) gates.openAll();
    this.#recovery.resolve();
  }
}
