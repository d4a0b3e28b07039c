/** Measures how close a run without an overlap came to one. */

import type { Hold } from '../../../history/holds.ts';
import { HistoryReader, type HistorySource } from '../../../history/read-history.ts';
import { RunState } from '../../../history/run-state.ts';
import type { EventOf } from '../../../model/event.ts';
import { type Millis, millis } from '../../../model/time.ts';

export interface NearestCall {
  /** The shortest time between two holders of which the first had not got its release through. */
  readonly apart?: Millis | undefined;
  /**
   * The fewest running servers that had the key of a holder, where some had it and others did not.
   */
  readonly servers?: number | undefined;
}

const least = (one: number | undefined, other: number | undefined): number | undefined =>
  one === undefined || other === undefined ? (one ?? other) : Math.min(one, other);

export const nearerOf = (one: NearestCall, other: NearestCall): NearestCall => ({
  apart: least(one.apart, other.apart),
  servers: least(one.servers, other.servers),
});

/** The confirmation of an orderly release may be recorded this long after the next `enter`. */
const CONFIRMATION: Millis = 100;

const timeApart = ([first, second]: readonly [Hold, Hold]): Millis | undefined =>
  first.grant && millis(first.grant.releaseConfirmedAt - second.enterAt) > CONFIRMATION
    ? millis(second.enterAt - first.endAt)
    : undefined;

const serversWithKey = (
  { grant }: Hold,
  { nodes, from, at }: EventOf<'observed'>,
): number | undefined => {
  const looks = Object.values(nodes);
  if (!grant || from < grant.okAt || at > grant.leaseEnd) return undefined;
  const count = looks.filter(
    (look) => look !== null && 'value' in look && look.value === grant.token,
  ).length;
  return count > 0 && count < looks.length ? count : undefined;
};

export const nearestCallIn = async (history: HistorySource): Promise<NearestCall> => {
  let run = new RunState();
  let servers: number | undefined;
  const lastHolds = new Map<string, Hold>();
  const handovers: (readonly [Hold, Hold])[] = [];
  await new HistoryReader(history).read((event, line) => {
    if (event.type === 'begin') run = new RunState(event);
    const { opened, closed = [] } = run.observe(event, line) ?? {};
    for (const hold of closed) lastHolds.set(hold.key, hold);
    const last = opened && lastHolds.get(opened.key);
    if (opened && last?.end === 'exit' && last.contender !== opened.contender) {
      handovers.push([last, opened]);
    }
    if (event.type === 'observed') {
      for (const hold of run.holds.open(event.key)) {
        servers = least(servers, serversWithKey(hold, event));
      }
    }
  });
  return { apart: handovers.map(timeApart).reduce(least, undefined), servers };
};
