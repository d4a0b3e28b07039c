/** Waits for the trigger of a step. */

import type { FaultContext } from '../../faults/fault.ts';
import { findNodes } from '../../faults/target.ts';
import type { RunPeriods } from '../../history/run-periods.ts';
import { TAP } from '../../model/conversation.ts';
import { pause, until } from '../../model/deadline.ts';
import type { HistoryEvent } from '../../model/event.ts';
import { processOf } from '../../model/life.ts';
import { draw } from '../../model/random.ts';
import { inMillis, type Trigger } from '../../model/scenario.ts';
import { type Millis, millis, type Nanos, nanos } from '../../model/time.ts';
import type { Watch } from '../../testbed/watch.ts';

export interface TriggerContext extends FaultContext {
  readonly watch: Watch;
  readonly ttl: Millis;
  /** The lock's key. */
  readonly key: string;
  /** The key of the event that last triggered a step. */
  readonly heldKey: string | undefined;
  /** All askers of the story, dead ones included. */
  readonly askers?: readonly string[];
  /** When the workload started. */
  readonly start: Nanos;
  /** Absent unless the work is due once in each period. */
  readonly periods?: RunPeriods | undefined;
  /** Contenders that wait at their acquire gate. */
  readonly atGate: ReadonlySet<string>;
  /**
   * The `exit` of each contender that has one attempt, and has ended that hold by itself. No later
   * one will come.
   */
  readonly earlyExits?: readonly HistoryEvent[];
}

const pauseUntil = (moment: Nanos, { clock, signal }: TriggerContext): Promise<void> =>
  pause(Math.max(0, millis(moment - clock.now())), signal);

/** A predicate that is true for the `count`-th matching event only. */
const nth = (
  count: number,
  matches: (event: HistoryEvent) => boolean,
): ((event: HistoryEvent) => boolean) => {
  let seen = 0;
  return (event) => {
    if (!matches(event)) return false;
    seen += 1;
    return seen === count;
  };
};

const OUTCOMES: readonly HistoryEvent['type'][] = ['ok', 'fail', 'info'];

const matching =
  (
    { type, by, key, held, f = 'acquire' }: Extract<Trigger, { on: 'event' }>,
    { holder, heldKey, askers }: TriggerContext,
  ) =>
  (event: HistoryEvent): boolean => {
    const wanted = type === 'done' ? OUTCOMES.includes(event.type) : event.type === type;
    if (!wanted || event.writer === TAP || (event.type === 'gap' && event.program)) return false;
    const name = event.type === 'death' ? event.contender : event.writer;
    // A job's lines count as its contender's.
    const who = askers?.includes(name) ? name : processOf(name);
    if (held && !(who !== holder && 'key' in event && event.key === heldKey)) return false;
    if (by !== undefined && who !== by) return false;
    if (key !== undefined && !('key' in event && event.key === key)) return false;
    return !('f' in event) || event.f === f;
  };

/**
 * Closes all acquire gates, and resolves when every contender waits there: then nobody holds the
 * lock, and no request is under way.
 */
const gatherAtAcquireGate = async (
  { contenders, watch, signal, atGate }: TriggerContext,
  limit: Millis,
): Promise<void> => {
  await Promise.all(contenders.askers.map((name) => contenders.gate(name, 'acquire', 'closed')));
  watch.look();
  const all = (): boolean => contenders.askers.every((name) => atGate.has(name));
  if (all()) return;
  watch.mark();
  if (!all()) await watch.next(all, limit, signal);
};

/** A key may come and go within milliseconds. Waiting for its end takes up to a lease. */
const KEY_INTERVAL = { present: 2, absent: 25 } as const satisfies Record<string, Millis>;

/**
 * Resolves when the key is present, or absent, on all these nodes, as seen over their admin links.
 */
const waitForKey = async (
  { nodes: selector, state }: Extract<Trigger, { on: 'key' }>,
  limit: Millis,
  context: TriggerContext,
): Promise<void> => {
  const { cluster, key, signal } = context;
  const nodes = await findNodes(context, selector);
  const seen = async (): Promise<true | undefined> => {
    const observed = await cluster.observe(key);
    const is = ({ name }: { readonly name: string }): boolean => {
      const there = observed[name];
      return state === 'absent'
        ? there === null
        : there !== null && there !== undefined && 'value' in there;
    };
    return nodes.every(is) || undefined;
  };
  await until(limit, `${key} ${state} on ${String(selector)}`, seen, signal, KEY_INTERVAL[state]);
};

/**
 * Resolves when the trigger fires: with its event if it is one, else with undefined.
 * @throws TooLateError if it does not fire within `limit`
 */
export const waitFor = async (
  trigger: Trigger,
  limit: Millis,
  context: TriggerContext,
): Promise<HistoryEvent | undefined> => {
  const { watch, signal, clock, ttl, random } = context;
  switch (trigger.on) {
    case 'previous':
      if (trigger.plus !== undefined) {
        await pauseUntil(clock.now() + nanos(inMillis(trigger.plus, ttl)), context);
      }
      return undefined;
    case 'time':
      await pauseUntil(context.start + nanos(trigger.at), context);
      return undefined;
    case 'period': {
      const { periods } = context;
      const lead = nanos(trigger.before);
      if (periods) {
        await pauseUntil(periods.startOf(periods.numberAt(clock.now() + lead) + 1) - lead, context);
      }
      return undefined;
    }
    case 'chance':
      await pauseUntil(clock.now() + nanos(draw(random, trigger.between)), context);
      return undefined;
    case 'event': {
      const { by, count = 1 } = trigger;
      const matches = matching(trigger, context);
      const earlyExit =
        by !== undefined && count === 1 ? context.earlyExits?.find(matches) : undefined;
      return earlyExit ?? watch.next(nth(count, matches), limit, signal);
    }
    case 'key':
      await waitForKey(trigger, limit, context);
      return undefined;
    case 'gate':
      if (trigger.after > 0) {
        await watch.next(
          nth(trigger.after, (event) => event.type === 'exit'),
          limit,
          signal,
        );
      }
      await gatherAtAcquireGate(context, limit);
      return undefined;
  }
};
