/**
 * Warns of writes that came between two rounds. Work that begins after `--settle` does not count
 * as part of its call, so no trial holds it back.
 */

import { withoutBackground } from '../../../../history/background.ts';
import { targetOf } from '../../../../history/call-effects.ts';
import { hasSucceeded, useOf } from '../../../../history/call-queries.ts';
import type { Exchange } from '../../../../history/traffic.ts';
import { list } from '../../../../model/phrases.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import type { Nanos } from '../../../../model/time.ts';
import { keyFamilyOf } from '../../../../model/trap.ts';
import type { Calls } from '../../service/calls/calls.ts';
import type { DataBed } from '../../service/calls/data-bed.ts';

const START = 'The application wrote to ';
const END =
  ' while no request was under way. If a request has caused that work, the test did not cover it, and it can disturb later trials. Raise --settle until it includes that work.';
const TARGETS_NAMED = 5;

/** @param target a table, or a pattern of keys */
export const lateWriteWarning = (target: string): string => START + target + END;

const isAboutLateWrite = (warning: string): boolean =>
  warning.startsWith(START) && warning.endsWith(END);

/** Several runs may each notice other tables or keys, which the user should see in one warning. */
export const withLateWritesJoined = (warnings: readonly string[]): string[] => {
  const targets = warnings
    .filter(isAboutLateWrite)
    .map((warning) => warning.slice(START.length, -END.length));
  if (targets.length === 0) return [...warnings];
  const hiddenCount = targets.length - TARGETS_NAMED;
  const named = [
    ...targets.slice(0, TARGETS_NAMED),
    ...(hiddenCount > 0 ? [`${hiddenCount} more`] : []),
  ];
  return [
    ...warnings.filter((warning) => !isAboutLateWrite(warning)),
    lateWriteWarning(list(named)),
  ];
};

export class LateWrites {
  readonly #bed: DataBed;
  readonly #calls: Calls;
  readonly #targets = new Set<string>();
  #watchedSince: Nanos | undefined;

  constructor(bed: DataBed, calls: Calls) {
    this.#bed = bed;
    this.#calls = calls;
  }

  /** Writes count as late from this time until the next call. */
  watchFrom(callsEndedAt: Nanos): void {
    this.#watchedSince = callsEndedAt;
  }

  stopWatching(): void {
    this.#watchedSince = undefined;
  }

  /** Warns of the late writes since `watchFrom`, and stops watching. */
  report(profile: CallProfile): void {
    if (this.#watchedSince === undefined || profile.loop) return;
    const writes = this.#writesWhileIdle(this.#watchedSince, profile);
    this.stopWatching();
    for (const write of writes) {
      const target = keyFamilyOf(write) || (targetOf(write) ?? 'its data');
      this.#targets.add(target);
      this.#bed.warn(lateWriteWarning(target));
    }
  }

  /** @param target a table, or a pattern of keys */
  hasReported(target: string): boolean {
    return this.#targets.has(target);
  }

  #writesWhileIdle(idleSince: Nanos, profile: CallProfile): Exchange[] {
    const bed = this.#bed;
    const idleUntil = this.#calls.firstBusyAfter(idleSince);
    const queries = bed.queriesOf(bed.instances, idleSince).filter(({ at }) => at < idleUntil);
    // Idle workers take a lock now and then, as Celery's do to look for overdue jobs.
    const isLockOfWorker = ({ by, traits }: Exchange): boolean =>
      bed.workers.includes(by) && traits.takesLock === 'key';
    return withoutBackground(queries, profile).filter(
      (query) => useOf(query) === 'write' && hasSucceeded(query) && !isLockOfWorker(query),
    );
  }
}
