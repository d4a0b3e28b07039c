/**
 * Waits for the trigger of a step. A trigger is an event in the history
 * (`{ on: 'event', type: 'enter' }`), a state of the lock's key on the servers, a time, or the
 * moment when all contenders are idle.
 */

import type { FaultContext } from '../../faults/fault.ts';
import { findNodes } from '../../faults/target.ts';
import { longestSessionIn } from '../../history/failover/sessions.ts';
import type { RunPeriods } from '../../history/run-periods.ts';
import { PROXY } from '../../model/conversation.ts';
import { pause, until } from '../../model/deadline.ts';
import type { HistoryEvent } from '../../model/event.ts';
import { processOf } from '../../model/incarnation.ts';
import { draw } from '../../model/random.ts';
import { inMillis, type Trigger } from '../../model/scenario.ts';
import { type Millis, millisToNanos, type Nanos, nanosToMillis } from '../../model/time.ts';
import type { Watch } from '../../testbed/watch.ts';

export interface TriggerContext extends FaultContext {
  readonly watch: Watch;
  readonly ttl: Millis;
  /** The lock's key. */
  readonly key: string;
  /** The key of the event that last triggered a step. */
  readonly heldKey: string | undefined;
  readonly askers?: readonly string[];
  /** When the workload started. */
  readonly start: Nanos;
  /** Absent unless the work is due once in each period. */
  readonly periods?: RunPeriods | undefined;
  /** The contenders that wait at their acquire gate. */
  readonly atGate: ReadonlySet<string>;
  /**
   * The last lines of contenders that have only one attempt, and have already been refused or left
   * by themselves. A step that waits for such a line would otherwise wait in vain.
   */
  readonly earlyEnds?: readonly HistoryEvent[];
  /** Whether this event shows that the awaited event can no longer come. The wait then ends. */
  readonly rulesOutTrigger?: (event: HistoryEvent) => boolean;
}

const pauseUntil = (moment: Nanos, { clock, signal }: TriggerContext): Promise<void> =>
  pause(Math.max(0, nanosToMillis(moment - clock.now())), signal);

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

/** The lines that end an operation. With `info`, its outcome is unknown. */
const OUTCOMES: readonly HistoryEvent['type'][] = ['ok', 'fail', 'info'];

type EventTrigger = Extract<Trigger, { on: 'event' }>;

/**
 * Lines of the proxy never trigger a step. Nor does a pause (`gap`) of a program that a contender
 * has started, as opposed to a pause of the contender itself.
 */
const hasType = (event: HistoryEvent, type: EventTrigger['type']): boolean => {
  if (event.writer === PROXY || (event.type === 'gap' && event.program)) return false;
  return type === 'done' ? OUTCOMES.includes(event.type) : event.type === type;
};

const hasKey = (event: HistoryEvent, key: string | undefined): boolean =>
  'key' in event && event.key === key;

/**
 * The asker that a line is about. A job, such as `c1/job-7`, is not among the story's askers, so
 * its lines count as those of its contender.
 */
const askerOf = (event: HistoryEvent, { askers }: TriggerContext): string => {
  const name = event.type === 'death' ? event.contender : event.writer;
  return askers?.includes(name) ? name : processOf(name);
};

const isMatch = (event: HistoryEvent, trigger: EventTrigger, context: TriggerContext): boolean => {
  const { type, by, key, held, f = 'acquire' } = trigger;
  if (!hasType(event, type)) return false;
  const asker = askerOf(event, context);
  // `held` asks for an event of another contender about the key that the holder has.
  if (held && (asker === context.holder || !hasKey(event, context.heldKey))) return false;
  if (by !== undefined && asker !== by) return false;
  if (key !== undefined && !hasKey(event, key)) return false;
  return !('f' in event) || event.f === f;
};

/**
 * Closes all acquire gates, and resolves when every contender waits there: then nobody holds the
 * lock, and no query is under way. `Nemesis.run` opens the gates again after the step.
 */
const gatherAtAcquireGate = async (
  { contenders, watch, signal, atGate }: TriggerContext,
  limit: Millis,
): Promise<void> => {
  await Promise.all(contenders.askers.map((name) => contenders.gate(name, 'acquire', 'closed')));
  watch.look(); // reads the newest events, which update `atGate`
  const areAllWaiting = (): boolean => contenders.askers.every((name) => atGate.has(name));
  if (areAllWaiting()) return;
  // `mark` makes `next` ignore earlier events. It reads new ones first, hence the second check.
  watch.mark();
  if (!areAllWaiting()) await watch.next(areAllWaiting, limit, signal);
};

/**
 * How often the servers are read. A key may come and go within milliseconds, whereas waiting for
 * its end takes up to a lease.
 */
const KEY_INTERVAL = { present: 2, absent: 25 } as const satisfies Record<string, Millis>;

/**
 * Resolves when the key is present, or absent, on all these nodes, as seen over the test's own
 * connections, which no fault affects.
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
    const hasState = ({ name }: { readonly name: string }): boolean => {
      // `null` means that there is no such key. A node that failed to answer has neither state.
      const reading = observed[name];
      return state === 'absent'
        ? reading === null
        : reading !== null && reading !== undefined && 'value' in reading;
    };
    return nodes.every(hasState) || undefined;
  };
  await until(limit, `${key} ${state} on ${String(selector)}`, seen, signal, KEY_INTERVAL[state]);
};

/** Resolves `trigger.before` ms before a period begins, or at once if the work has no periods. */
const waitForPeriod = async (
  trigger: Extract<Trigger, { on: 'period' }>,
  context: TriggerContext,
): Promise<void> => {
  const { periods, clock } = context;
  const lead = millisToNanos(trigger.before);
  if (periods) {
    // The first period that begins more than `lead` from now.
    const nextPeriod = periods.numberAt(clock.now() + lead) + 1;
    await pauseUntil(periods.startOf(nextPeriod) - lead, context);
  }
};

const waitForEvent = (
  trigger: EventTrigger,
  limit: Millis,
  context: TriggerContext,
): HistoryEvent | Promise<HistoryEvent> => {
  const { watch, signal } = context;
  const { by, count = 1 } = trigger;
  const matches = (event: HistoryEvent): boolean => isMatch(event, trigger, context);
  const awaitsOneLineOfOneAsker = by !== undefined && count === 1;
  const earlyEnd = awaitsOneLineOfOneAsker ? context.earlyEnds?.find(matches) : undefined;
  const fires = nth(count, matches);
  const endsWait = (event: HistoryEvent): boolean =>
    fires(event) || context.rulesOutTrigger?.(event) === true;
  return earlyEnd ?? watch.next(endsWait, limit, signal);
};

/**
 * Resolves when the trigger fires. An `event` trigger gives its event, or the one for which
 * `rulesOutTrigger` is true, so the caller must tell them apart. Other triggers give undefined.
 * @throws TooLateError if an `event`, `key` or `gate` trigger does not fire within `limit`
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
        await pauseUntil(clock.now() + millisToNanos(inMillis(trigger.plus, ttl)), context);
      }
      return undefined;
    case 'time':
      await pauseUntil(context.start + millisToNanos(trigger.at), context);
      return undefined;
    case 'period':
      await waitForPeriod(trigger, context);
      return undefined;
    case 'session': {
      const wait = longestSessionIn(watch.run.traffic) + trigger.plus;
      await pause(Math.max(wait, trigger.atLeast ?? 0), signal);
      return undefined;
    }
    case 'chance':
      await pauseUntil(clock.now() + millisToNanos(draw(random, trigger.between)), context);
      return undefined;
    case 'event':
      return waitForEvent(trigger, limit, context);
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
