/**
 * Keeps the failures of a check that were seen, and are not confirmed as a bug. Each is saved as a
 * run folder before anything else is tried, so that not even the time limit can erase it. A
 * sighting that remains at the end is reported as seen once, and keeps the test from passing.
 */

import { pairOf } from '../../../../model/occurrence.ts';
import type { SeenOnce } from '../../../../model/stored/data-facts.ts';
import type { Occurrence } from '../../../../model/stored/occurrence.ts';
import type { RunResult } from '../../../../model/verdict.ts';
import { removeRun } from '../../../../testbed/privacy/private-folders.ts';
import { proofIn } from './occurrences.ts';

/** An invariant that fails at random could otherwise leave a folder for every trial. */
const MOST_OF_ONE_BUG = 3;

type Sighting = Omit<SeenOnce, 'why' | 'folder'> & Pick<Occurrence, 'fault'>;

export class Sightings {
  /** By the name of the trial. `bug` identifies the finding that the failure would become. */
  readonly #sightings = new Map<
    string,
    SeenOnce & Sighting & { readonly bug: string; readonly evidence: RunResult }
  >();

  get all(): SeenOnce[] {
    return [...this.#sightings.values()].map(
      ({ bug: _, evidence: __, fault: ___, ...sighting }) => sighting,
    );
  }

  get occurrences(): Occurrence[] {
    return [...this.#sightings.values()].flatMap(({ evidence, requests, why, fault }) => {
      const proof = proofIn(evidence, undefined);
      const notes = [`It was seen once, but ${why}.`];
      return proof
        ? {
            ...proof,
            level: 'seen-once',
            pair: pairOf(requests),
            columns: [],
            notes,
            ...(fault && { fault }),
          }
        : [];
    });
  }

  #sightingsOf(bug: string): SeenOnce[] {
    return [...this.#sightings.values()].filter((sighting) => sighting.bug === bug);
  }

  /** @param save saves the evidence */
  async add(bug: string, sighting: Sighting, save: () => Promise<RunResult>): Promise<void> {
    const { trial } = sighting;
    if (this.#sightings.has(trial) || this.#sightingsOf(bug).length >= MOST_OF_ONE_BUG) return;
    const why = 'the test ended before that could be confirmed';
    const evidence = await save();
    this.#sightings.set(trial, { ...sighting, bug, why, evidence, folder: evidence.folder });
  }

  /** Says why the failure in this trial could not be confirmed. */
  explain(trial: string, why: string): void {
    const sighting = this.#sightings.get(trial);
    if (sighting) this.#sightings.set(trial, { ...sighting, why });
  }

  /** The bug has a proof now, which replaces its sightings. */
  drop(bug: string): void {
    for (const { trial } of this.#sightingsOf(bug)) this.dismiss(trial);
  }

  dismiss(trial: string): void {
    const sighting = this.#sightings.get(trial);
    if (sighting) removeRun(sighting.folder);
    this.#sightings.delete(trial);
  }
}
