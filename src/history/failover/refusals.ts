/**
 * Decides whether a refusal such as 409 counts as work after a fault. It may be the right answer, as
 * when a stock has run out, or it may be the doing of the failover. So it counts only if it also
 * comes without a fault: before this one, or in a *control*, which is a run with the same requests.
 */

import type { EventOf } from '../../model/event.ts';
import { grouped } from '../../model/grouped.ts';
import type { RefusalControl, RollCallAspect } from '../../model/stored/recovery-lines.ts';
import type { Nanos } from '../../model/time.ts';
import { hasSucceeded } from '../call-queries.ts';
import type { Exchange } from '../traffic.ts';
import { wasServed } from './commands.ts';

type Load = EventOf<'load'>;
type Refusal = Pick<Load, 'request' | 'reply'>;

/** What these functions need of a `FailoverRecord`. */
interface Watched {
  readonly loads: readonly Load[];
  readonly calm: { readonly loads: readonly Load[] };
  watches(aspect: RollCallAspect): boolean;
  commandsOf(instance: string, from: Nanos, to: Nanos): Exchange[];
}

/** A refusal lasts once it has come this often in a row. */
export const LASTING = 5;

export const refusalIdOf = ({ request, reply }: Refusal): string => `${request} ${reply}`;

/** For each time that the request was sent: how often in a row it had got this reply by then. */
const streaksOf = (loads: readonly Load[], { request, reply }: Refusal): number[] => {
  let streak = 0;
  return loads
    .filter((load) => load.request === request)
    .map((load) => {
      streak = load.reply === reply ? streak + 1 : 0;
      return streak;
    });
};

export const longestStreakOf = (loads: readonly Load[], refusal: Refusal): number =>
  Math.max(0, ...streaksOf(loads, refusal));

const servedIn = ({ instance, from, at }: Load, record: Watched): Exchange[] =>
  record.commandsOf(instance, from, at).filter(wasServed);

/**
 * Whether the failing server has had a part in each such refusal. One without that part is then
 * another refusal: a rate limiter may also answer 429 because it cannot reach its server.
 */
export const needsServer = (loads: readonly Load[], refusal: Refusal, record: Watched): boolean =>
  loads
    .filter((load) => refusalIdOf(load) === refusalIdOf(refusal))
    .every((load) => servedIn(load, record).length > 0);

/** A refusal that came now and then before the fault does not excuse one that lasts. */
const cameBeforeFault = (load: Load, record: Watched): boolean => {
  const { loads } = record.calm;
  const before = streaksOf(loads, load);
  const longest = Math.max(0, ...before);
  if (longest === 0) return false;
  if (servedIn(load, record).length === 0 && needsServer(loads, load, record)) return false;
  if (!record.watches('outcome') || (before.at(-1) ?? 0) >= LASTING) return true;
  return (streaksOf(record.loads, load).at(-1) ?? 0) <= 2 * longest + 2;
};

/**
 * The first refusal of a request that was accepted at first, and never again. The fault has no part
 * in it if it came before the fault, or also comes in a control. The work that followed the request,
 * such as a job, is then missing for a reason of its own.
 */
export const unrepeatableIn = ({ loads, calm }: Watched, refusals: Refusals): Load | undefined =>
  [...grouped(loads, ({ request }) => request).values()]
    .flatMap((all) => {
      const last = all.findLastIndex(({ outcome }) => outcome === 'accepted');
      const later = last === -1 ? [] : all.slice(last + 1);
      return later.find(({ outcome }) => outcome === 'refused') ?? [];
    })
    .find((load) => calm.loads.includes(load) || refusals.controlOf(load)?.result === 'same');

/** Only a guess, for a run without a control. */
const wasAnsweredWithData = (load: Load, record: Watched): boolean => {
  const served = servedIn(load, record);
  const wasLockedOut = served.some(({ traits, reply }) => traits.takesLock && reply?.refused);
  return served.some(hasSucceeded) && !wasLockedOut;
};

/** One kind of refusal that no control has been played for. */
export interface DoubtfulRefusals<Failed extends Load> {
  readonly first: Failed;
  readonly last: Failed;
}

export class Refusals {
  /** The refusals that count as work because of a control, or for lack of one. */
  readonly excused: Load[] = [];
  readonly #record: Watched;
  readonly #controls = new Map<string, RefusalControl>();

  constructor(record: Watched) {
    this.#record = record;
  }

  controlOf(refusal: Refusal): RefusalControl | undefined {
    return this.#controls.get(refusalIdOf(refusal));
  }

  /** @param load the latest line of the stream */
  hasWorked(load: Load): boolean {
    if (load.outcome !== 'refused') return load.outcome === 'accepted';
    if (cameBeforeFault(load, this.#record)) return true;
    return this.#record.watches('outcome')
      ? this.#excuses(load)
      : wasAnsweredWithData(load, this.#record);
  }

  /** @returns those of the `failed` requests that it excuses */
  seeControl<Failed extends Load>(control: RefusalControl, failed: readonly Failed[]): Failed[] {
    this.#controls.set(refusalIdOf(control), control);
    return failed.filter(
      (load) => refusalIdOf(load) === refusalIdOf(control) && this.#excuses(load),
    );
  }

  inDoubt<Failed extends Load>(failed: readonly Failed[]): DoubtfulRefusals<Failed>[] {
    const refused = failed.filter((load) => load.outcome === 'refused' && !this.controlOf(load));
    return [...grouped(refused, refusalIdOf).values()].map((alike) => ({
      first: alike[0],
      last: alike.at(-1) ?? alike[0],
    }));
  }

  #excuses(load: Load): boolean {
    const control = this.controlOf(load);
    if (!control || control.result === 'absent') return false;
    const isExcused =
      control.result === 'same'
        ? !control.needsServer || servedIn(load, this.#record).length > 0
        : wasAnsweredWithData(load, this.#record);
    if (isExcused) this.excused.push(load);
    return isExcused;
  }
}
