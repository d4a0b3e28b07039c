/** Makes one problem of the troubles that have the same cause. */

import { type FailoverCase, failoverNameOf } from '../../model/failovers.ts';
import { asSentence } from '../../model/phrases.ts';
import type { InstanceRecovery } from '../../model/recovery.ts';
import { type AdviceParagraph, leadingFirst } from '../outcome/advice-paragraph.ts';
import { serverNameOf } from '../scorecard/failovers-in-words.ts';
import type { Scorecard } from '../scorecard/scorecard.ts';
import { TROUBLES, type Trouble } from '../scorecard/troubles.ts';
import { widthOf } from '../text/columns.ts';
import type { UnnumberedProblem } from './problem.ts';

/** What the user calls the parts of the application. */
export interface Names {
  serverOf(failover: FailoverCase): string;
  /** Each once, such as `web` for the instances `web-1` and `web-2`. */
  processesOf(instances: readonly InstanceRecovery[]): string[];
}

/** A longer command would push the rest of a title onto a second line. */
const LONGEST_PROGRAM = 16;

export const namesIn = ({ groups, lock, subject }: Scorecard): Names => {
  const results = groups.flatMap(({ runs }) => runs.map(({ result }) => result));
  const program =
    lock && widthOf(lock.shortName) <= LONGEST_PROGRAM
      ? lock.shortName
      : asSentence(`your ${subject.noun}`);
  return {
    serverOf: (failover) => serverNameOf(failover, results),
    processesOf: (instances) => [
      ...new Set(instances.map(({ name }) => /^(.+)-\d+$/.exec(name)?.[1] ?? program)),
    ],
  };
};

export const LEVEL_OF_COLOUR = { red: 'failure', yellow: 'warning', grey: 'unsure' } as const;

/** A run can have several troubles, and each has its proof in another check. */
const findingsOf = ({ kind, run }: Trouble) => {
  const isOfData = TROUBLES[kind].topic === 'work';
  const ofInstances = isOfData ? 'data' : 'liveness';
  const check = kind === 'overlap' ? 'mutual-exclusion' : ofInstances;
  return run.result.checks.flatMap(({ name, findings }) => (name === check ? findings : []));
};

interface Wording extends Pick<UnnumberedProblem, 'title' | 'effects'> {
  /** The general advice of the proof stands before it, unless it has settings. */
  readonly advice?: readonly AdviceParagraph[];
}

/** @param troubles the worst first */
export const problemOfTroubles = (
  troubles: readonly [Trouble, ...Trouble[]],
  { title, effects, advice = [] }: Wording,
): UnnumberedProblem => {
  const [worst] = troubles;
  const { topic, word } = TROUBLES[worst.kind];
  const [finding] = findingsOf(worst);
  const breach = finding?.breach ?? finding?.notice;
  const ofRun = finding?.check === 'liveness' ? worst.run.result.advice : undefined;
  const hasSettings = advice.some(({ settings, rank }) => settings && rank !== 'aside');
  const general = hasSettings ? undefined : (breach?.advice ?? ofRun);
  const isNew = general !== undefined && !advice.some(({ text }) => text === general);
  return {
    level: LEVEL_OF_COLOUR[worst.colour],
    title: worst.run.isIgnored ? `${title} (ignored)` : title,
    effects,
    failovers: [...new Set(troubles.map(({ recovery }) => failoverNameOf(recovery)))],
    topic: topic && { name: topic, words: word.replace(/^work /, '') },
    details: {
      kind: 'explanation',
      rows: [...new Set(troubles.map(({ row }) => row))],
      proof: breach ?? finding?.evidence,
      advice: leadingFirst([...(isNew ? [{ text: general }] : []), ...advice]),
    },
  };
};
