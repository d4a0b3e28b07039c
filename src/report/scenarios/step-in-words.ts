/**
 * Describes the steps of a scenario in plain words, for `list`, the docs and the progress display.
 * A step has a trigger and an action, and may keep the lock's holder in its critical section
 * meanwhile. An example: `crash: when c1 enters: kill (primary)`.
 */

import { list, plural } from '../../model/phrases.ts';
import type {
  Detain,
  FaultSpec,
  RandomFaults,
  Step,
  Trigger,
  TriggerEvent,
} from '../../model/scenario.ts';
import type { OperationKind } from '../../model/stored/contender-lines.ts';
import { rangeInWords, timeInWords, ttlOrTime } from './time-in-words.ts';
import { trialInWords } from './trial-in-words.ts';

type OperationEvent = Extract<TriggerEvent, 'invoke' | 'ok' | 'fail' | 'info' | 'done'>;

/**
 * The phrase for each stage of each operation. `info` means that the outcome is unknown, and `done`
 * stands for any outcome.
 */
const OPERATIONS: Readonly<Record<OperationEvent, Readonly<Record<OperationKind, string>>>> = {
  invoke: {
    acquire: 'asks for the lock',
    extend: 'asks for an extension',
    release: 'begins to release',
    read: 'begins to read the ledger',
    write: 'begins to write the ledger',
  },
  ok: {
    acquire: 'is granted the lock',
    extend: 'has extended its lease',
    release: 'has released',
    read: 'has read the ledger',
    write: 'has written the ledger',
  },
  fail: {
    acquire: 'is refused the lock',
    extend: 'is refused an extension',
    release: 'releases in vain',
    read: 'cannot read the ledger',
    write: 'is refused by the ledger',
  },
  info: {
    acquire: 'gets no clear answer to its attempt',
    extend: 'gets no clear answer to its extension',
    release: 'gets no clear answer to its release',
    read: 'gets no clear answer from the ledger that it reads',
    write: 'gets no clear answer from the ledger that it writes',
  },
  done: {
    acquire: 'has made an attempt',
    extend: 'has asked for an extension, and heard',
    release: 'has released, or tried to',
    read: 'has read the ledger, or tried to',
    write: 'has written the ledger, or tried to',
  },
};

const EVENTS: Readonly<Record<Exclude<TriggerEvent, OperationEvent>, string>> = {
  enter: 'enters',
  exit: 'leaves',
  gap: 'has stood still',
  started: 'has started',
  rerun: 'ends its command',
  death: 'has died',
};

const ordinal = (count: number): string => {
  const isTeen = Math.floor(count / 10) % 10 === 1;
  const suffix = isTeen ? 'th' : (['th', 'st', 'nd', 'rd'][count % 10] ?? 'th');
  return `${count}${suffix}`;
};

/**
 * Such as `c1 is granted the lock`. `f` is the operation, and `by` the contender. With `held`, the
 * trigger waits for another contender than the holder, on the holder's key.
 */
const eventInWords = ({
  type,
  f = 'acquire',
  held,
  by = held ? 'another instance' : 'an instance',
  key,
}: Extract<Trigger, { on: 'event' }>): string => {
  const action =
    type in OPERATIONS
      ? OPERATIONS[type as OperationEvent][f]
      : EVENTS[type as Exclude<TriggerEvent, OperationEvent>];
  return `${by} ${action}${key === undefined ? '' : `, at ${key}`}${held ? ' on the same key' : ''}`;
};

const keyInWords = ({ state, nodes }: Extract<Trigger, { on: 'key' }>): string =>
  `the key is ${state === 'present' ? 'on' : 'gone from'} ${list([nodes].flat())}`;

/** When a step begins, such as `2 s later` or `when c1 is granted the lock`. */
export const momentInWords = (when: Trigger): string => {
  switch (when.on) {
    case 'previous':
      return when.plus === undefined ? 'at once' : `${ttlOrTime(when.plus)} later`;
    case 'event':
      return `${(when.count ?? 1) === 1 ? 'when' : `the ${ordinal(when.count ?? 1)} time that`} ${eventInWords(when)}`;
    case 'gate':
      return `with everyone held before an attempt${when.after > 0 ? `, after ${plural(when.after, 'exit')}` : ''}`;
    case 'key':
      return `when ${keyInWords(when)}`;
    case 'time':
      return `${timeInWords(when.at)} after the start`;
    case 'period':
      return `${timeInWords(when.before)} before the next period`;
    case 'session':
      return `${timeInWords(when.plus)} after the longest session would have expired`;
    case 'chance':
      return `${rangeInWords(when.between)} later, at random`;
  }
};

/** What a step does, in a few words. */
const activityOf = (step: Step): string => {
  if ('inject' in step) return 'injecting a fault';
  if ('heal' in step) return 'healing';
  if ('trial' in step) return trialInWords(step.trial, faultInWords);
  if ('await' in step) return `waiting for ${step.await}`;
  return 'let' in step && step.let.length > 0
    ? `letting ${list(step.let)} ask for the lock`
    : 'instances competing';
};

/** For a line of progress: what the step waits for, or what it does if it begins at once. */
export const progressOfStep = (step: Step): string => {
  const { when } = step;
  switch (when.on) {
    case 'previous':
      if (when.plus === undefined) return activityOf(step);
      return when.plus === 'ttl'
        ? 'waiting for the lease to end'
        : `waiting for ${ttlOrTime(when.plus)}`;
    case 'event':
      return `waiting until ${eventInWords(when)}${(when.count ?? 1) === 1 ? '' : ` for the ${ordinal(when.count ?? 1)} time`}`;
    case 'gate':
      return 'waiting until all instances are between attempts';
    case 'key':
      return `waiting until ${keyInWords(when)}`;
    case 'time':
      return `waiting until ${momentInWords(when)}`;
    case 'period':
      return 'waiting for the next period';
    case 'session':
      return 'waiting for longer than a session lasts';
    case 'chance':
      return 'waiting for a random moment';
  }
};

/**
 * A fault with its targets and then its parameters, such as `cut (redis-1, redis-2; from c1;
 * direction upstream)`.
 */
export const faultInWords = ({ kind, nodes, contender, ...parameters }: FaultSpec): string => {
  const values = (value: unknown): string => [value].flat().join(', ');
  const parts = [
    ...[nodes, contender].filter((target) => target !== undefined).map(values),
    ...Object.entries(parameters).map(([name, value]) => `${name} ${values(value)}`),
  ];
  return parts.length === 0 ? kind : `${kind} (${parts.join('; ')})`;
};

export const actionInWords = (step: Step): string => {
  if ('trial' in step) return trialInWords(step.trial, faultInWords);
  if ('heal' in step) return `heal ${list(step.heal)}`;
  if ('await' in step) return `wait for the ${step.await}`;
  if ('let' in step) return step.let.length === 0 ? 'go on' : `let ${list(step.let)} in`;
  if ('keep' in step) return `keep ${list(step.keep)} waiting`;
  return `${faultInWords(step.inject)}${step.for === undefined ? '' : `, for ${ttlOrTime(step.for)}`}`;
};

const detainEndInWords = (until: Detain['until']): string => {
  if (until === 'another-exit') return 'another has left';
  if (until === 'done') return 'that is done';
  if (until === 'end') return 'all steps are over';
  return `${until.slice('exit of '.length)} has left`;
};

const detainInWords = ({ until, atMost }: Detain): string =>
  until === 'time-up'
    ? `; the holder is kept inside for ${timeInWords(atMost)}`
    : `; the holder is kept inside until ${detainEndInWords(until)}, at most ${timeInWords(atMost)}`;

/**
 * The whole step in one line. The step begins after `atLatest` even without its trigger.
 * `landsWithin` and `losesKey` are conditions on its effect, without which the run proves nothing.
 */
export const stepInWords = (step: Step): string => {
  const { name, when, atLatest, landsWithin, losesKey, detain } = step;
  const moment = `${momentInWords(when)}${atLatest === undefined ? '' : `, or after ${timeInWords(atLatest)}`}`;
  const action = [
    actionInWords(step),
    ...(landsWithin === undefined ? [] : [`within ${timeInWords(landsWithin)}`]),
    ...(losesKey ? ['and the key must be gone there'] : []),
  ].join(', ');
  return `${name}: ${moment}: ${action}${detain ? detainInWords(detain) : ''}`;
};

export const randomInWords = ({ faults, times, every, for: length }: RandomFaults): string =>
  `${plural(times, 'time')}, ${rangeInWords(every)} apart, for ${rangeInWords(length)}, a random one of: ${faults.map(faultInWords).join(', ')}`;
