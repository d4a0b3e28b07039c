/**
 * Turns the messages that were picked from the list into values of `--enter`, `--exit` and
 * `--holds`, and proposes a pick.
 */
import { ASKED_CHANGES, type AskedChange, type AskedRoles } from '../reading/asked-roles.ts';
import { escapePattern, isTemplate, slotValue, templatePattern } from '../wording/template.ts';
import { type Hints, hintsIn } from './hints.ts';
import type { MessagePart, MessageShape } from './message-shapes.ts';

export type Picks = Partial<Readonly<Record<AskedChange, readonly MessageShape[]>>>;

export const hintsOf = ({ parts }: MessageShape): Hints =>
  hintsIn(parts.filter((part) => typeof part === 'string').join(' '));

const valuesOf = (part: MessagePart): string[] =>
  typeof part === 'string' ? [] : [...part].map(slotValue);

/** What a message ends in, such as `in {*}`, says nothing and may be missing in other lines. */
const EMPTY_END = /(?: (?:\{\*\}|at|in|after|for|to|with|on|of|from|:))*[.,:]*$/;

/** A message as `--enter` takes it. `slots`: the names of variable parts, by their place. */
export const optionOf = (
  { parts, field }: MessageShape,
  slots: ReadonlyMap<number, string> = new Map(),
): string => {
  const text = parts
    .map((part, at) => (typeof part === 'string' ? part : (slots.get(at) ?? '{*}')))
    .join(' ');
  if (field !== undefined && /^[\w .:-]+$/.test(text)) return `${field}=${text}`;
  const short = text
    .replaceAll(/\{\*\}(?: \{\*\})+/g, '{*}')
    .replace(/^\{\*\} /, '')
    .replace(EMPTY_END, '');
  // A text without slots is a regular expression.
  return isTemplate(short) ? short : escapePattern(short);
};

const WORKER =
  /^\W*(?:线程|worker|node|thread|instance|pid|process|host|pod|client|server|member|replica|by)(?![a-z])/i;

export const isWorkerAt = ({ parts }: MessageShape, at: number): boolean =>
  WORKER.test(String(parts[at - 1])) ||
  valuesOf(parts[at] ?? '').every((value) => WORKER.test(value));

/**
 * The variable parts that have some of these values, by their place, those with the most first. The
 * first word is found without a slot.
 */
const partsWith = (shape: MessageShape, values: ReadonlySet<string>): number[] => {
  const countAt = (at: number): number =>
    valuesOf(shape.parts[at] ?? '').filter((value) => values.has(value)).length;
  return [...shape.parts.keys()]
    .filter((at) => at > 0 && countAt(at) > 0)
    .toSorted((one, other) => countAt(other) - countAt(one));
};

const allValues = (shapes: readonly MessageShape[]): Set<string> =>
  new Set(shapes.flatMap(({ parts }) => parts.flatMap(valuesOf)));

/**
 * The values of each part of the entry that may name the lock or job: they come again in the other
 * messages.
 */
const possibleNames = (picks: Picks): Set<string>[] => {
  const [first] = ASKED_CHANGES.flatMap((change) => picks[change] ?? []);
  const others = ASKED_CHANGES.flatMap((change) =>
    picks[change]?.includes(first as MessageShape) ? [] : (picks[change] ?? []),
  );
  if (
    !first ||
    [first, ...others].some((shape) =>
      hintsOf(shape).words.some((word) => /^(?:lead|master|primary|elected)/.test(word)),
    )
  ) {
    return [];
  }
  // Without an end to compare with, only a part without digits is taken for a name.
  const values =
    others.length > 0
      ? allValues(others)
      : new Set([...allValues([first])].filter((value) => !/\d/.test(value)));
  return partsWith(first, values).flatMap((at) =>
    isWorkerAt(first, at) ? [] : new Set(valuesOf(first.parts[at] ?? '')),
  );
};

const optionsWith = (picks: Picks, names: ReadonlySet<string> = new Set()): AskedRoles =>
  Object.fromEntries(
    ASKED_CHANGES.flatMap((change) => {
      const others = allValues(
        ASKED_CHANGES.flatMap((other) => (other === change ? [] : (picks[other] ?? []))),
      );
      const options = (picks[change] ?? []).map((shape) => {
        const who = partsWith(shape, others).find((at) => isWorkerAt(shape, at));
        const key = partsWith(shape, names).find((at) => !isWorkerAt(shape, at));
        return optionOf(
          shape,
          new Map([
            [who ?? -1, '{who}'],
            [key ?? -1, '{key}'],
          ]),
        );
      });
      return options.length === 0 ? [] : [[change, options]];
    }),
  );

/**
 * One reading for each part that may name the lock, such as the ID of a job and its class. The
 * narrowest comes first.
 */
export const optionsFor = (picks: Picks): readonly [AskedRoles, ...AskedRoles[]] => {
  const [first, second] = possibleNames(picks);
  return second && second.size > 1
    ? [optionsWith(picks, first), optionsWith(picks, second)]
    : [optionsWith(picks, first)];
};

const TOPICS = { lock: 4, work: 2, none: 0, service: -4 };

/** Messages about locks come first, and entries before the others. */
export const byRelevance = (shapes: readonly MessageShape[]): MessageShape[] => {
  const relevance = (shape: MessageShape): number => {
    const { topic = 'none', meaning } = hintsOf(shape);
    return (
      (shape.change ? 8 : 0) + TOPICS[topic] + (meaning ? 3 : 0) + (meaning === 'enter' ? 0.5 : 0)
    );
  };
  return shapes
    .map((shape) => ({ shape, rank: relevance(shape) }))
    .toSorted((one, other) => other.rank - one.rank)
    .map(({ shape }) => shape);
};

/** How well two messages fit as the two ends of a hold. */
const affinity = (enter: MessageShape, other: MessageShape): number => {
  const one = hintsOf(enter);
  const two = hintsOf(other);
  const values = new Set(enter.parts.flatMap(valuesOf));
  return (
    (one.topic === two.topic ? (one.topic === 'lock' ? 3 : 1) : 0) +
    Math.min(
      2,
      one.words.filter((word) => word.length > 2 && word !== 'the' && two.words.includes(word))
        .length,
    ) +
    Number(other.parts.flatMap(valuesOf).some((value) => values.has(value))) +
    Math.min(enter.count, other.count) / Math.max(enter.count, other.count)
  );
};

const FITTING = 1.5;

/**
 * The likeliest meaning of these messages. A message that is read already keeps its meaning.
 * Undefined if none suggests an entry.
 */
export const proposedPicks = (shapes: readonly MessageShape[]): Picks | undefined => {
  const meaning = (shape: MessageShape) =>
    shape.change === 'inside' || !shape.change ? hintsOf(shape).meaning : shape.change;
  // `Job {*} started` would also fit `Job 7 not started`.
  const isDistinct = (shape: MessageShape): boolean => {
    const pattern = templatePattern(
      shape.parts.map((part) => (typeof part === 'string' ? part : '{*}')).join(' '),
    );
    return (
      shape.change !== undefined ||
      !shapes.some(
        (other) =>
          meaning(other) === undefined &&
          hintsOf(other).words.includes('not') &&
          pattern.test(other.example),
      )
    );
  };
  const withMeaning = (change: AskedChange): MessageShape[] =>
    shapes.filter(
      (shape) =>
        meaning(shape) === change && hintsOf(shape).topic !== 'service' && isDistinct(shape),
    );
  const [enters = [], exits = [], holds = []] = ASKED_CHANGES.map(withMeaning);
  const partnerOf = (enter: MessageShape, all: readonly MessageShape[]): MessageShape[] => {
    const read = all.filter(({ change }) => change === 'exit' || change === 'holds');
    const others = all.filter(
      (other) => !read.includes(other) && affinity(enter, other) >= FITTING,
    );
    return [
      ...read,
      ...others.toSorted((one, other) => affinity(enter, other) - affinity(enter, one)).slice(0, 1),
    ];
  };
  const worth = (enter: MessageShape): number =>
    (enter.change ? 20 : 0) +
    TOPICS[hintsOf(enter).topic ?? 'none'] +
    Math.max(0, ...partnerOf(enter, exits).map((exit) => 2 * affinity(enter, exit)));
  const [enter] = enters.toSorted((one, other) => worth(other) - worth(one));
  const lead = enter ?? holds[0];
  if (!lead) return undefined;
  const all = enter?.change ? enters.filter(({ change }) => change) : enter ? [enter] : [];
  return { enter: all, exit: partnerOf(lead, exits), holds: partnerOf(lead, holds) };
};
