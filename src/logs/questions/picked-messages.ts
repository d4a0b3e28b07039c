/**
 * When `check` does not understand a log, it lists the log's messages, and the user picks those
 * that mean that a lock or job was taken (`--enter`), given up (`--exit`) or is still held
 * (`--holds`). This file orders that list, proposes a pick, and turns a pick into the values of
 * those options.
 *
 * For example, `Job 17 started` and `Job 18 started` may become `--enter 'Job {key} started'`.
 */
import { ASKED_CHANGES, type AskedChange, type AskedOptions } from '../reading/asked-options.ts';
import { escapePattern, isTemplate, slotValue, templatePattern } from '../wording/template.ts';
import { type Hints, hintsIn } from './hints.ts';
import type { MessagePart, MessageShape } from './message-shapes.ts';

export type Picks = Partial<Readonly<Record<AskedChange, readonly MessageShape[]>>>;

/** What the fixed words of a message suggest about its meaning and topic. */
export const hintsOf = ({ parts }: MessageShape): Hints =>
  hintsIn(parts.filter((part) => typeof part === 'string').join(' '));

/** The values of a variable part, without quotes and punctuation. A fixed word has none. */
const valuesOf = (part: MessagePart): string[] =>
  typeof part === 'string' ? [] : [...part].map(slotValue);

/** An ending such as `in {*}`, which says nothing and may be missing in other lines. */
const NEEDLESS_ENDING = /(?: (?:\{\*\}|at|in|after|for|to|with|on|of|from|:))*[.,:]*$/;

/**
 * A message as `--enter` takes it. `slots` gives names such as `{key}` to variable parts, by their
 * index. The others become `{*}`.
 */
export const optionOf = (
  { parts, field }: MessageShape,
  slots: ReadonlyMap<number, string> = new Map(),
): string => {
  const text = parts
    .map((part, at) => (typeof part === 'string' ? part : (slots.get(at) ?? '{*}')))
    .join(' ');
  // A message that is the whole value of a field is written as `event=acquired`.
  if (field !== undefined && /^[\w .:-]+$/.test(text)) return `${field}=${text}`;
  const short = text
    .replaceAll(/\{\*\}(?: \{\*\})+/g, '{*}')
    .replace(/^\{\*\} /, '')
    .replace(NEEDLESS_ENDING, '');
  // A text without slots is a regular expression.
  return isTemplate(short) ? short : escapePattern(short);
};

const WORKER =
  /^\W*(?:线程|worker|node|thread|instance|pid|process|host|pod|client|server|member|replica|by)(?![a-z])/i;

/**
 * Whether the variable part at this index names a worker, by the word before it or by its values.
 */
export const isWorkerAt = ({ parts }: MessageShape, at: number): boolean =>
  WORKER.test(String(parts[at - 1])) ||
  valuesOf(parts[at] ?? '').every((value) => WORKER.test(value));

/**
 * The indexes of the variable parts that have some of these values, those with the most first. The
 * first part is left out, since it needs no slot: a word before the statement becomes a field of
 * the record anyway.
 */
const partsWith = (shape: MessageShape, values: ReadonlySet<string>): number[] => {
  const countAt = (at: number): number =>
    valuesOf(shape.parts[at] ?? '').filter((value) => values.has(value)).length;
  return [...shape.parts.keys()]
    .filter((at) => at > 0 && countAt(at) > 0)
    .toSorted((one, other) => countAt(other) - countAt(one));
};

const isAboutLeadership = (shape: MessageShape): boolean =>
  hintsOf(shape).words.some((word) => /^(?:lead|master|primary|elected)/.test(word));

const allValues = (shapes: readonly MessageShape[]): Set<string> =>
  new Set(shapes.flatMap(({ parts }) => parts.flatMap(valuesOf)));

/**
 * For each part of the first picked message that may name the lock or job, its values. Such a part
 * has values that recur in the other picked messages. Messages about leadership have none.
 */
const possibleKeyValues = (picks: Picks): Set<string>[] => {
  // `first` is normally the `enter` message, and `others` are those picked for the other options.
  const [first] = ASKED_CHANGES.flatMap((change) => picks[change] ?? []);
  const others = ASKED_CHANGES.flatMap((change) =>
    picks[change]?.includes(first as MessageShape) ? [] : (picks[change] ?? []),
  );
  if (!first || [first, ...others].some(isAboutLeadership)) return [];
  // Without another picked message to compare with, only a part without digits is taken for a name.
  const values =
    others.length > 0
      ? allValues(others)
      : new Set([...allValues([first])].filter((value) => !/\d/.test(value)));
  return partsWith(first, values).flatMap((at) =>
    isWorkerAt(first, at) ? [] : new Set(valuesOf(first.parts[at] ?? '')),
  );
};

/** The options for a pick, with `{key}` for the part that has some of these `names`. */
const optionsWith = (picks: Picks, names: ReadonlySet<string> = new Set()): AskedOptions =>
  Object.fromEntries(
    ASKED_CHANGES.flatMap((change) => {
      const otherValues = allValues(
        ASKED_CHANGES.flatMap((other) => (other === change ? [] : (picks[other] ?? []))),
      );
      const options = (picks[change] ?? []).map((shape) => {
        // A part becomes `{who}` only if its values recur in the other picked messages.
        const who = partsWith(shape, otherValues).find((at) => isWorkerAt(shape, at));
        const key = partsWith(shape, names).find((at) => !isWorkerAt(shape, at));
        const slots = new Map<number, string>();
        if (who !== undefined) slots.set(who, '{who}');
        if (key !== undefined) slots.set(key, '{key}');
        return optionOf(shape, slots);
      });
      return options.length === 0 ? [] : [[change, options]];
    }),
  );

/**
 * One set of options for each part that may name the lock, such as the ID of a job and its class.
 * There are at most two, and the part with more recurring values (the ID) comes first.
 */
export const optionsFor = (picks: Picks): readonly [AskedOptions, ...AskedOptions[]] => {
  const [first, second] = possibleKeyValues(picks);
  return second && second.size > 1
    ? [optionsWith(picks, first), optionsWith(picks, second)]
    : [optionsWith(picks, first)];
};

/**
 * Messages about a service, such as `server started`, rank last: every instance logs them at once.
 */
const TOPIC_SCORES = { lock: 4, work: 2, none: 0, service: -4 };

/**
 * Sorts messages for the list. Those about locks come first, and those that suggest an `enter`
 * before the others.
 */
export const byRelevance = (shapes: readonly MessageShape[]): MessageShape[] => {
  const relevance = (shape: MessageShape): number => {
    const { topic = 'none', meaning } = hintsOf(shape);
    const understoodBonus = shape.change ? 8 : 0;
    const meaningBonus = meaning ? 3 : 0;
    const enterTieBreak = meaning === 'enter' ? 0.5 : 0;
    return understoodBonus + TOPIC_SCORES[topic] + meaningBonus + enterTieBreak;
  };
  return shapes
    .map((shape) => ({ shape, rank: relevance(shape) }))
    .toSorted((one, other) => other.rank - one.rank)
    .map(({ shape }) => shape);
};

/**
 * A score for how well two messages fit as the beginning and the end of the same work. They score
 * for a common topic, common words, a common value, and being equally frequent.
 */
const affinity = (enter: MessageShape, other: MessageShape): number => {
  const enterHints = hintsOf(enter);
  const otherHints = hintsOf(other);
  const topicWeight = enterHints.topic === 'lock' ? 3 : 1;
  const topicScore = enterHints.topic === otherHints.topic ? topicWeight : 0;
  const commonWords = enterHints.words.filter(
    (word) => word.length > 2 && word !== 'the' && otherHints.words.includes(word),
  );
  const values = new Set(enter.parts.flatMap(valuesOf));
  const hasCommonValue = other.parts.flatMap(valuesOf).some((value) => values.has(value));
  const countRatio = Math.min(enter.count, other.count) / Math.max(enter.count, other.count);
  return topicScore + Math.min(2, commonWords.length) + Number(hasCommonValue) + countRatio;
};

const LEAST_AFFINITY = 1.5;

/**
 * Proposes the likeliest pick. A message that is already read as a lock event keeps its meaning.
 * Undefined if no message suggests that a lock was taken or is held.
 */
export const proposedPicks = (shapes: readonly MessageShape[]): Picks | undefined => {
  // `inside` (still at work, as in a renewal) has no option of its own, so the words decide there
  // too.
  const meaning = (shape: MessageShape) =>
    shape.change === 'inside' || !shape.change ? hintsOf(shape).meaning : shape.change;
  // A message is unusable if it also matches its own negation: `Job {*} started` would match
  // `Job 7 not started`.
  const differsFromNegation = (shape: MessageShape): boolean => {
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
        meaning(shape) === change &&
        hintsOf(shape).topic !== 'service' &&
        differsFromNegation(shape),
    );
  const [enters = [], exits = [], holds = []] = ASKED_CHANGES.map(withMeaning);
  // The messages that go with an `enter`: all that are already understood, and the best new one.
  const partnersOf = (enter: MessageShape, candidates: readonly MessageShape[]): MessageShape[] => {
    const alreadyRead = candidates.filter(({ change }) => change === 'exit' || change === 'holds');
    const others = candidates.filter(
      (other) => !alreadyRead.includes(other) && affinity(enter, other) >= LEAST_AFFINITY,
    );
    return [
      ...alreadyRead,
      ...others.toSorted((one, other) => affinity(enter, other) - affinity(enter, one)).slice(0, 1),
    ];
  };
  // An `enter` that is already understood always wins. Otherwise its topic and its best exit
  // decide.
  const score = (enter: MessageShape): number =>
    (enter.change ? 20 : 0) +
    TOPIC_SCORES[hintsOf(enter).topic ?? 'none'] +
    Math.max(0, ...partnersOf(enter, exits).map((exit) => 2 * affinity(enter, exit)));
  const [enter] = enters.toSorted((one, other) => score(other) - score(one));
  const anchor = enter ?? holds[0];
  if (!anchor) return undefined;
  // Of the messages that are only guessed to be an `enter`, just the best one is proposed.
  const bestOnly = enter ? [enter] : [];
  const pickedEnters = enter?.change ? enters.filter(({ change }) => change) : bestOnly;
  return { enter: pickedEnters, exit: partnersOf(anchor, exits), holds: partnersOf(anchor, holds) };
};
