/** Makes one problem of the harms that have the same cause in several failovers. */

import type { Aspect, FailoverHarm } from '../../judge/recovery/failover-harms.ts';
import type { FailureClass } from '../../judge/verdict/failure-class.ts';
import { checkOf } from '../../model/failures.ts';
import { grouped } from '../../model/grouped.ts';
import { kindNameOf } from '../../model/name-tree.ts';
import { list } from '../../model/phrases.ts';
import type { InstanceRecovery } from '../../model/stored/recovery-result.ts';
import { measuresOff } from '../../model/work-count.ts';
import { type AdviceParagraph, leadingFirst } from '../outcome/advice-paragraph.ts';
import { cellNameOf } from '../outcome/server-names.ts';
import { replayOffers } from './one-cause.ts';
import type { ExplainedProblem } from './problem.ts';

export type SomeHarms<One = FailoverHarm> = readonly [One, ...One[]];

/** Joins the parts of an id, such as `old-connection:redis:ioredis`. */
export const idFrom = (...parts: readonly string[]): string =>
  parts
    .filter(Boolean)
    .map((part) => part.toLowerCase().replaceAll(/[^\p{L}\d_.*+]+/gu, '-'))
    .join(':');

/** Each once, such as `web` for the instances `web-1` and `web-2`. Instances without a role have none. */
export const rolesOf = (instances: readonly InstanceRecovery[]): string[] =>
  [...new Set(instances.flatMap(({ name }) => /^(.+)-\d+$/.exec(name)?.[1] ?? []))].sort();

const TOPICS: Readonly<Partial<Record<Aspect, 'work' | 'lock'>>> = {
  invariant: 'work',
  count: 'work',
  uncounted: 'work',
  lock: 'lock',
  'left-lock': 'lock',
  'early-quit': 'lock',
};

/** Each aspect has its proof in another check. */
const findingOf = ({ aspect, run }: FailoverHarm) => {
  const isOfAspect = (check: string): boolean => {
    if (aspect === 'lock') return check !== 'data' && check !== 'liveness';
    return check === (TOPICS[aspect] === 'work' ? 'data' : 'liveness');
  };
  return run.checks.flatMap(({ name, findings }) => (isOfAspect(name) ? findings : []))[0];
};

const CAUSES = { stuck: 'bug', unprepared: 'precaution', late: 'too-slow' } as const;

const causeOf = (worst: FailoverHarm): FailureClass | undefined => {
  const { outcome, overlap } = worst.run.recovery;
  if (worst.aspect === 'lock') return overlap?.class;
  if (TOPICS[worst.aspect] === 'work') return findingOf(worst)?.breach && 'bug';
  return outcome === 'recovered' || outcome === 'open' ? undefined : CAUSES[outcome];
};

interface Wording extends Pick<ExplainedProblem, 'id' | 'alias' | 'title' | 'news' | 'effects'> {
  /** The general advice of the proof stands before it, unless it has settings. */
  readonly advice?: readonly AdviceParagraph[];
}

/** @param harms the worst first */
export const problemOfHarms = (
  harms: SomeHarms,
  { advice = [], ...words }: Wording,
): ExplainedProblem => {
  const [worst] = harms;
  const finding = worst.harm === 'none' && worst.aspect !== 'lock' ? undefined : findingOf(worst);
  const breach = finding?.breach ?? finding?.notice;
  const ofRun = finding?.check === 'liveness' ? worst.run.advice : undefined;
  const hasSettings = advice.some(({ settings, rank }) => settings && rank !== 'aside');
  const general = hasSettings ? undefined : (breach?.advice ?? ofRun);
  const isNew = general !== undefined && !advice.some(({ text }) => text === general);
  const runs = [...new Set(harms.map(({ run }) => run))];
  const cause = causeOf(worst);
  const bugName = worst.run.mistakes?.find((name) => checkOf(name) === finding?.check);
  return {
    ...words,
    name: cause === 'bug' ? (finding?.breach?.name ?? bugName) : undefined,
    cause,
    topic: TOPICS[worst.aspect],
    sightings: harms.map(({ aspect, harm, run }) => ({
      where: kindNameOf(run.recovery),
      harm,
      ...(aspect === 'count' && {
        columns: measuresOff(run.recovery.work).map(({ name }) => name),
      }),
      excuse: run.accepted,
    })),
    seen: [...grouped(runs, ({ recovery }) => recovery.text)].map(
      ([text, alike]) => `${list(alike.map((run) => cellNameOf(run.recovery, [run])))}: ${text}.`,
    ),
    proof: breach ?? finding?.evidence,
    advice: leadingFirst([...(isNew ? [{ text: general }] : []), ...advice]),
    offers: replayOffers(runs),
    runs,
  };
};
