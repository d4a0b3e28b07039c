/** Turns the harms of all failovers into problems, and the remarks on their passes into notes. */

import {
  type FailoverHarm,
  type FailoverRun,
  factOn,
  harmsIn,
  isPlayed,
} from '../../judge/recovery/failover-harms.ts';
import { byReportOrder } from '../../model/failovers.ts';
import { grouped } from '../../model/grouped.ts';
import { byHarm, counts } from '../../model/harm.ts';
import { asSentence, list, longDuration, plural } from '../../model/phrases.ts';
import type { RecoveryFacts } from '../../model/stored/recovery-facts.ts';
import type { RecoveryResult } from '../../model/stored/recovery-result.ts';
import {
  accountInWords,
  countInWords,
  deviationOf,
  type Miscount,
  miscountOf,
  onlyMeasureOff,
} from '../../model/work-count.ts';
import { adviceParagraphsOf } from '../outcome/client-advice-in-words.ts';
import { serverNameOf } from '../outcome/server-names.ts';
import type { CommandRuns } from '../report.ts';
import { idFrom, problemOfHarms, type SomeHarms } from './failover-problem.ts';
import { failoverCountOf } from './failovers.ts';
import { instanceProblemsOf } from './instance-problems.ts';
import type { ExplainedProblem } from './problem.ts';

const MISCOUNT_TITLES: Readonly<Record<Miscount, string>> = {
  lost: 'Confirmed work is lost',
  repeated: 'Work is repeated',
  'not-done': 'Confirmed work stays unfinished',
  'sum-differs': 'A sum differs from the confirmed requests',
};

/** The measure that is furthest from the confirmed work comes first. */
const countOf = ({ run }: FailoverHarm): string[] => {
  const { failover, work } = run.recovery;
  const measure = work?.kind === 'counted' ? work.measures[0] : undefined;
  if (work?.kind !== 'counted' || !measure) return [];
  const missing = -deviationOf(measure, work);
  if (missing < 0 && measure.repeated !== undefined && !measure.isOnlySum) {
    const requests = plural((measure.of ?? work).sent, 'request');
    return [`${failover}: ${plural(-missing, 'repeat')} among ${requests} (${measure.name}).`];
  }
  // The whole count says that requests have overlapped, which may explain the difference.
  if (missing <= (work.overlapping ?? 0)) return [`${failover}: ${countInWords(work)}.`];
  const { confirmed } = measure.of ?? work;
  const state = miscountOf(work) === 'not-done' ? 'unfinished' : 'missing';
  return [
    `${failover}: ${missing} of ${confirmed} confirmed requests are ${state} (${measure.name}).`,
  ];
};

const exampleOf = ({ run }: FailoverHarm): string[] => {
  const { failover, work } = run.recovery;
  const example = work?.kind === 'counted' && work.example;
  return example ? [`For example, in ${failover}, ${accountInWords(example)}.`] : [];
};

const AFTER_RETRIES =
  'The test has sent some failed requests again, as a client would, and they were confirmed. Check that a request that fails gives up its idempotency key, or stores it in the same transaction as its work. Otherwise its retry is taken for a duplicate.';

const hasRetries = ({
  run: {
    recovery: { work },
  },
}: FailoverHarm): boolean => work?.kind === 'counted' && work.retried !== undefined;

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
  readonly id: string;
  readonly title: string;
  readonly effects: readonly string[];
  readonly advice?: string | undefined;
}

const MISCOUNT_ADVICE: Readonly<Partial<Record<Miscount, string>>> = {
  lost: 'Look for code that catches an error of the server, and still answers with a 2xx status. Let the request fail, so that its client tries again. If the work is stored only in Redis, a failover can also forget it, so keep it in your database.',
  repeated:
    'Look for a client, a loop or a queue that sends a write again after an error, although the first one may have run. Give the write a key with a unique index, in the same transaction. If a leader writes these rows, check that it stops once its lock is gone. If they only record attempts, name the tables of your real work with `count`.',
  'not-done':
    'The request has stored its row, but its job has not followed. Look for code that catches an error when it enqueues the job, and for a job that is not retried. A periodic task that enqueues the unfinished rows again fixes both. If you have such a task, give it more time with --job-deadline. If the missing rows are only a log, name the tables of your real work with `count`.',
};

const wordsOfCount = (alike: SomeHarms, server: string): Words => {
  const { work, falseInvariant } = alike[0].run.recovery;
  const miscount = miscountOf(work) ?? 'lost';
  const isDropped = falseInvariant?.source === 'confirmation' && !falseInvariant.isUnconfirmed;
  const isShort = miscount === 'lost' || miscount === 'not-done';
  const advice = [
    MISCOUNT_ADVICE[miscount] ?? [],
    isShort && alike.every(hasRetries) ? AFTER_RETRIES : [],
  ].flat();
  const isUnproved = miscount === 'repeated' && alike[0].harm === 'unanswered';
  const proved = isDropped ? 'Work is confirmed without being stored' : MISCOUNT_TITLES[miscount];
  const harm = isUnproved ? 'Work may be repeated' : proved;
  const measure = onlyMeasureOff(work);
  return {
    id: idFrom(isShort ? 'missing-work' : miscount, server),
    title: `${harm}${measure ? ` (${measure})` : ''} when ${server} fails`,
    effects: [...alike.flatMap(countOf), ...alike.flatMap(exampleOf).slice(0, 1)],
    advice: falseInvariant ? undefined : advice.join(' '),
  };
};

const wordsOf = (alike: SomeHarms, server: string, facts: RecoveryFacts | undefined): Words => {
  const [{ aspect, run }] = alike;
  const { falseInvariant, overlap, leftLocks = [], remarks = [], work, text } = run.recovery;
  const id = idFrom(aspect, server);
  const when = `when ${server} fails`;
  const keys = leftLocks.map(({ key }) => key);
  const inChain = factOn(run, facts?.troubleInChains);
  switch (aspect) {
    case 'count':
      return wordsOfCount(alike, server);
    case 'uncounted':
      return {
        id,
        title: `The work could not be counted ${when}`,
        effects: work ? [`${asSentence(countInWords(work))}.`] : [],
      };
    case 'invariant':
      return {
        id,
        title: `An invariant is false ${when}`,
        effects: [`${falseInvariant?.invariant} gives ${falseInvariant?.output}.`],
      };
    case 'lock':
      return {
        id: idFrom('overlap', server, overlap?.class ?? ''),
        title: `Two instances work at once ${when}`,
        effects: [`${overlap?.text}.`],
        advice: overlap?.class === 'bug' ? undefined : overlap?.advice,
      };
    case 'left-lock':
      return { id, title: titleOfLeftLocks(keys), effects: leftLockInWords(run.recovery) };
    case 'early-quit':
      return {
        id,
        title: `A holder quits ${when}, although its lock is valid`,
        effects: [`${text}.`],
      };
    case 'chain':
      return {
        id,
        title: 'A failover went wrong once, but not in its repeat on fresh processes',
        effects: [`${inChain?.text}${inChain?.folder ? ` (see ${inChain.folder})` : ''}.`],
      };
    case 'so-far':
      return {
        id,
        title: `An instance works only so far ${when}`,
        effects: remarks.map((remark) => `${remark.text}.`),
      };
    default:
      return {
        id: idFrom('unanswered', server),
        title: `The test could not judge ${list(alike.map((one) => one.run.recovery.failover))} on ${server}`,
        effects: [`${text}.`],
      };
  }
};

/** Remarks of one kind share a note. */
const notesOf = (runs: readonly FailoverRun[], troubled: readonly FailoverRun[]) => {
  const remarks = runs.flatMap((run) => (run.recovery.remarks ?? []).map((it) => ({ ...it, run })));
  return [...grouped(remarks, ({ kind }) => kind)].map(([kind, [first, ...more]]) => {
    const harmOf = ({ run }: typeof first) => ({ aspect: 'instances', harm: 'none', run }) as const;
    const own = [first, ...more].flatMap(({ run }) => (troubled.includes(run) ? [] : run));
    return problemOfHarms([harmOf(first), ...more.map(harmOf)], {
      id: idFrom('remark', kind),
      // The name of an instance keeps its case.
      title: /^(?:c\d|\S+-\d)/.test(first.text) ? first.text : asSentence(first.text),
      effects: [],
      advice: adviceParagraphsOf(own),
    });
  });
};

export const failoverProblemsOf = ({ runs: all, test }: CommandRuns): ExplainedProblem[] => {
  const facts = test?.recovery;
  const runs = all.filter(isPlayed).sort((a, b) => byReportOrder(a.recovery, b.recovery));
  const harms = runs.flatMap((run) => harmsIn(run, facts)).sort((a, b) => byHarm(a.harm, b.harm));
  const ofInstances = harms.filter(
    ({ aspect, run }) => aspect === 'instances' && run.recovery.outcome !== 'open',
  );
  const advised = ofInstances.map(({ run }) => run);
  const serverOf = ({ run }: FailoverHarm): string => serverNameOf(run.recovery, all);
  const others = grouped(
    harms.filter((one) => !ofInstances.includes(one)),
    (one) => wordsOf([one], serverOf(one), facts).id,
  );
  const total = plural(failoverCountOf(runs, facts), 'failover');
  // The headline speaks of the whole service, so it counts the same harm of any other client too.
  const withShare = (problem: ExplainedProblem, _: number, alike: ExplainedProblem[]) => {
    const ownHarms = problem.sightings.map(({ harm }) => harm).filter(counts);
    const sightings = alike.flatMap((one) => one.sightings);
    const places = new Set(sightings.flatMap((it) => (ownHarms.includes(it.harm) ? it.where : [])));
    const news = `${problem.news ?? problem.title} in ${places.size} of ${total}`;
    return { ...problem, news };
  };
  const problems = [...others.values()].map((alike) => {
    const { advice, effects, ...words } = wordsOf(alike, serverOf(alike[0]), facts);
    const why = alike[0].aspect === 'chain' ? undefined : factOn(alike[0].run, facts?.unconfirmed);
    return problemOfHarms(alike, {
      ...words,
      effects: [...effects, ...(why ? [`That is not confirmed: ${why.why}.`] : [])],
      advice: [
        ...(advice ? [{ text: advice }] : []),
        ...adviceParagraphsOf(alike.flatMap(({ run }) => (advised.includes(run) ? [] : run))),
      ],
    });
  });
  // The remarks of a run that works only so far are the effects of that problem.
  const withNotes = runs.filter(
    (run) => !harms.some((it) => it.aspect === 'so-far' && it.run === run),
  );
  return [
    ...instanceProblemsOf(ofInstances, all, facts?.vanishing).map(withShare),
    ...problems,
    ...notesOf(
      withNotes,
      harms.map(({ run }) => run),
    ),
  ];
};
