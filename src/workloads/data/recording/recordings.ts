/**
 * Shares a recording among the runs of one command. A further run restores the recorded data on its
 * own servers, so the client runs only once. It runs again if a replay breaks, for example because a
 * token has expired.
 */

import { UsageError } from '../../../model/errors.ts';
import { type RecordingFacts, withRoutesLeftOut } from '../../../model/recording.ts';
import { recordsClient, type ServiceOptions } from '../../../model/service.ts';
import type { DataBed } from '../calls/data-bed.ts';
import { endOfLoadingAll } from '../calls/readiness.ts';
import { type RecordingTerminal, recordClient } from './recorder.ts';
import type { Recording } from './recording.ts';
import { TurnQueue } from './turn-queue.ts';

/** A route is given up when its replay has broken in this many runs. */
const MOST_BREAKS = 3;

export class Recordings {
  /** Undefined until the first run has learned the requests. */
  facts: RecordingFacts | undefined;
  readonly #terminal: RecordingTerminal;
  /** Two runs of one client may get in each other's way, as with their files of results. */
  readonly #turns = new TurnQueue();
  readonly #breaks = new Map<string, number>();
  readonly #givenUp = new Map<string, string>();
  #usable: Recording | undefined;

  constructor(terminal: RecordingTerminal) {
    this.#terminal = terminal;
  }

  /** @throws UsageError */
  async record(bed: DataBed): Promise<Recording> {
    this.#usable = await recordClient(bed, this.#terminal);
    return this.#usable;
  }

  /**
   * The recording for a run whose instances are ready, and have had no request.
   * @param needsSessions its first instance must have served the client itself
   */
  async forRun(bed: DataBed, needsSessions: boolean): Promise<Recording> {
    await endOfLoadingAll(bed);
    using _ = await this.#turns.take();
    const recording = this.#usable;
    if (!recording || (needsSessions && !bed.options.record)) return await this.record(bed);
    await bed.stores.advanceGenerators(recording.generators);
    await bed.stores.restore(recording.end);
    return recording;
  }

  whyGivenUp(route: string): string | undefined {
    return this.#givenUp.get(route);
  }

  /** @returns whether a new run, with a new recording, is worth a try */
  noteBreak({ options }: DataBed, recording: Recording, route: string, why: string): boolean {
    const breaks = (this.#breaks.get(route) ?? 0) + 1;
    this.#breaks.set(route, breaks);
    // Nobody wants to click through the application again in the middle of a test.
    if (breaks < MOST_BREAKS && !options.record) {
      if (this.#usable === recording) this.#usable = undefined;
      return true;
    }
    this.#givenUp.set(route, why);
    this.facts &&= withRoutesLeftOut(this.facts, [
      { route, why: `later in the test, ${why}`, isBroken: true },
    ]);
    return false;
  }
}

/** @throws UsageError if a client is to be recorded, and the command cannot do that */
export const recordingsFor = (
  options: ServiceOptions | undefined,
  terminal: RecordingTerminal | undefined,
): Recordings | undefined => {
  if (!options || !recordsClient(options)) return undefined;
  if (terminal) return new Recordings(terminal);
  throw new UsageError('this run must record its client again', {
    hint: 'Repeat it with `run --replay`.',
  });
};
