/** Turns the troubles of all failovers into problems, and the remarks on their passes into notes. */

import { failoverNameOf } from '../../model/failovers.ts';
import { grouped } from '../../model/grouped.ts';
import { asSentence, list, longDuration } from '../../model/phrases.ts';
import type { RecoveryResult } from '../../model/recovery.ts';
import { countInWords, deviationOf, type Miscount } from '../../model/work-count.ts';
import { adviceParagraphsOf } from '../outcome/client-advice-in-words.ts';
import type { Vanishing } from '../outcome/keepalives-in-words.ts';
import type { Answer } from '../scorecard/answer.ts';
import { recoveryOf } from '../scorecard/failovers-in-words.ts';
import { MISCOUNT_TITLES, type Trouble, troublesIn } from '../scorecard/troubles.ts';
import { instanceProblemsOf, KINDS_OF_INSTANCES } from './instance-problems.ts';
import type { UnnumberedProblem } from './problem.ts';
import { type Names, problemOfTroubles } from './trouble-problem.ts';

const asEffect = (clause: string): string => `${asSentence(clause)}.`;

/** They may begin with the name of an instance, which keeps its case. */
const clausesOf = (text: string): string[] => text.split('; ').map((clause) => `${clause}.`);

/** The measure that is furthest from the confirmed work comes first. */
const countOf = ({ kind, recovery: { failover, work } }: Trouble): string[] => {
  const measure = work?.kind === 'counted' ? work.measures[0] : undefined;
  if (work?.kind !== 'counted' || !measure) return [];
  const missing = -deviationOf(measure, work);
  // The whole count says that requests have overlapped, which may explain the difference.
  if (missing <= (work.overlapping ?? 0)) return [`${failover}: ${countInWords(work)}.`];
  const { confirmed } = measure.of ?? work;
  const state = kind === 'not-done' ? 'unfinished' : 'missing';
  return [
    `${failover}: ${missing} of ${confirmed} confirmed requests are ${state} (${measure.name}).`,
  ];
};

const AFTER_RETRIES =
  'The test has sent some failed requests again, as a client would, and they were confirmed. Check that a request that fails gives up its idempotency key, or stores it in the same transaction as its work. Otherwise its retry is taken for a duplicate.';

const hasRetries = ({ recovery: { work } }: Trouble): boolean =>
  work?.kind === 'counted' && work.retried !== undefined;

const titleOfLeftLocks = (keys: readonly string[]): string =>
  keys.length > 1
    ? `The locks ${list(keys)} are left behind, and keep requests out`
    : `The lock ${list(keys)} is left behind, and keeps requests out`;

const leftLockInWords = ({ leftLocks = [] }: RecoveryResult): string[] =>
  leftLocks.map(({ key, holder, millisLeft }) => {
    const subject = leftLocks.length > 1 ? `The lock ${key}` : 'It';
    const lease =
      millisLeft === undefined
        ? 'never expires'
        : `has ${longDuration(millisLeft)} of its lease left`;
    return `${subject} ${holder ? `was taken by ${holder}, and ` : ''}${lease}.`;
  });

interface Words {
  readonly title: string;
  readonly effects: readonly string[];
  readonly advice?: string | undefined;
}

const MISCOUNT_ADVICE: Readonly<Partial<Record<Miscount, string>>> = {
  lost: 'Look for code that catches an error of the server, and still answers with a 2xx status. Let the request fail, so that its client tries again. If the work is stored only in Redis, a failover can also forget it, so keep it in your database.',
  repeated:
    'Look for a client, a loop or a queue that sends a write again after an error, although the first one may have run. Give the write a key with a unique index, in the same transaction. If these rows only record attempts, name the tables of your real work with `count`.',
  'not-done':
    'The request has stored its row, but its job has not followed. Look for code that catches an error when it enqueues the job, and for a job that is not retried. A periodic task that enqueues the unfinished rows again mends both. If you have such a task, give it more time with --job-deadline. If the missing rows are only a log, name the tables of your real work with `count`.',
};

const wordsOf = (alike: readonly [Trouble, ...Trouble[]], server: string): Words => {
  const [{ kind, recovery, row }] = alike;
  const { falseInvariant, overlap, leftLocks = [], remarks = [], text } = recovery;
  const when = `when ${server} fails`;
  switch (kind) {
    case 'lost':
    case 'repeated':
    case 'not-done':
    case 'sum-differs': {
      const isDropped = falseInvariant?.source === 'confirmation' && !falseInvariant.isUnconfirmed;
      const mayBeRetries = (kind === 'lost' || kind === 'not-done') && alike.every(hasRetries);
      const advice = [MISCOUNT_ADVICE[kind] ?? [], mayBeRetries ? AFTER_RETRIES : []].flat();
      return {
        title: `${isDropped ? 'Work is confirmed without being stored' : MISCOUNT_TITLES[kind]} ${when}`,
        effects: alike.flatMap(countOf),
        advice: falseInvariant ? undefined : advice.join(' '),
      };
    }
    case 'invariant':
      return {
        title: `An invariant is false ${when}${falseInvariant?.isUnconfirmed ? ', which is not confirmed' : ''}`,
        effects: [`${falseInvariant?.invariant} gives ${falseInvariant?.output}.`],
      };
    case 'overlap':
      return {
        title: `Two instances work at once ${when}`,
        effects: [`${overlap?.text}.`],
        advice: overlap?.class === 'bug' ? undefined : overlap?.advice,
      };
    case 'blocked':
      return {
        title: titleOfLeftLocks(leftLocks.map(({ key }) => key)),
        effects: leftLockInWords(recovery),
      };
    case 'quits':
      return {
        title: `A holder quits ${when}, although its lock is valid`,
        effects: clausesOf(text),
      };
    case 'seen-once':
      return { title: `A problem was seen once ${when}`, effects: [asEffect(row.effect)] };
    case 'so-far':
      return {
        title: `An instance works only so far ${when}`,
        effects: remarks.flatMap(clausesOf),
      };
    default:
      return { title: `The test could not tell what happens ${when}`, effects: clausesOf(text) };
  }
};

const causeOf = ({ kind, recovery: { server, leftLocks, overlap } }: Trouble): string =>
  JSON.stringify([
    kind,
    kind === 'blocked' ? leftLocks?.map(({ key }) => key) : server,
    kind === 'overlap' && overlap?.class,
  ]);

/** @param advised the rows whose advice on the client another problem has */
const otherProblemsOf = (troubles: readonly Trouble[], advised: readonly Answer[], names: Names) =>
  [...grouped(troubles, causeOf).values()].map((alike) => {
    const { advice, ...words } = wordsOf(alike, names.serverOf(alike[0].recovery));
    const results = alike.flatMap(({ row, run }) => (advised.includes(row) ? [] : run.result));
    return problemOfTroubles(alike, {
      ...words,
      advice: [...(advice ? [{ text: advice }] : []), ...adviceParagraphsOf(results)],
    });
  });

/** A run of an earlier release has no remarks, but may have crashed and have advice on that. */
const remarksOf = ({ outcome, remarks, clientAdvice, text }: RecoveryResult): readonly string[] =>
  remarks ?? (clientAdvice && outcome === 'recovered' ? [text] : []);

const NAMES_AND_FIGURES = /^.*?(?= crashed)| with ".*"|\d+|s\b/g;

/** Remarks that differ only in their figures or their instances share a note. */
const notesOf = (rows: readonly Answer[], troubled: readonly Answer[]): UnnumberedProblem[] => {
  const remarks = rows.flatMap((row) => {
    const recovery = recoveryOf(row);
    if (!recovery) return [];
    // The text of such a row goes on with what happened when it followed other failovers.
    const inChain = row.colour === 'green' ? row.effect.slice(recovery.text.length + 2) : '';
    return [...remarksOf(recovery), ...(inChain ? [inChain] : [])].map((text) => ({
      row,
      recovery,
      text,
    }));
  });
  return [...grouped(remarks, ({ text }) => text.replaceAll(NAMES_AND_FIGURES, '')).values()].map(
    (alike) => {
      const own = alike.filter(({ row }) => !troubled.includes(row));
      return {
        level: 'note',
        title: /^(?:c\d|\S+-\d)/.test(alike[0].text) ? alike[0].text : asSentence(alike[0].text),
        effects: [],
        failovers: alike.map(({ recovery }) => failoverNameOf(recovery)),
        details: {
          kind: 'explanation',
          rows: alike.map(({ row }) => row),
          advice: adviceParagraphsOf(own.flatMap(({ row }) => row.runs.map((run) => run.result))),
        },
      };
    },
  );
};

export const failoverProblemsOf = (
  rows: readonly Answer[],
  names: Names,
  vanishing: Vanishing,
): UnnumberedProblem[] => {
  const troubles = troublesIn(rows);
  const ofInstances = troubles.filter(({ kind }) => KINDS_OF_INSTANCES.includes(kind));
  const others = troubles.filter((one) => !ofInstances.includes(one));
  // The remarks are the effects of that trouble.
  const withNotes = rows.filter(
    (row) => !others.some((it) => it.kind === 'so-far' && it.row === row),
  );
  const rowsOf = (some: readonly Trouble[]): Answer[] => some.map(({ row }) => row);
  const problems = [
    ...otherProblemsOf(others, rowsOf(ofInstances), names),
    ...instanceProblemsOf(ofInstances, names, vanishing),
  ];
  return [...problems, ...notesOf(withNotes, rowsOf(troubles))];
};
