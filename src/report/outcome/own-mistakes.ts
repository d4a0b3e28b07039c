/** The bugs, missing precautions and failures of unknown cause that a run shows. Every report names them alike. */

import { decisiveOverlap } from '../../judge/verdict/decisive-overlap.ts';
import { violationInWords } from '../../judge/verdict/expectation-in-words.ts';
import { leadingMistake } from '../../judge/verdict/leading-mistake.ts';
import { BREACHES, type Breach, PRECAUTIONS } from '../../model/duty.ts';
import type { Finding, RunResult } from '../../model/verdict.ts';
import { harmInWords } from './harm-in-words.ts';
import { proofInWords } from './proof-in-words.ts';

export interface Mistake {
  readonly kind: 'bug' | 'precaution' | 'cause-unknown';
  /** The name of a breach, of a precaution, or else of a violation. */
  readonly name: string;
  /** A short sentence, the same for all runs that show this mistake. */
  readonly title: string;
  /** Absent if the cause is not known. */
  readonly advice?: string;
  readonly breach?: Breach;
  /** What happened, unless the report already explains it as the run's overlap. */
  readonly text?: string;
}

/** The titles of bugs that break no named duty. */
const SEEN: Readonly<Record<string, string>> = {
  'mutual-exclusion:overrun': 'A holder keeps working after its lock has ended',
  'mutual-exclusion:expired-grant': 'It reports a grant without a valid lease',
  'mutual-exclusion:chained': "It releases or renews another holder's lock",
  'mutual-exclusion:split-brain': 'It admits a second holder while the first has the lock',
  'mutual-exclusion:undetermined': 'It admits two holders at once',
  'once-per': 'It does not let the work be done exactly once in each period',
  grant: 'It reports a grant without a valid lease',
  release: "It releases or renews another holder's lock",
  continuity: 'It renews a lock that it has lost',
  fencing: 'Its fencing tokens do not always grow',
  ledger: 'It loses updates of the protected data',
  residue: 'It leaves keys behind',
  liveness: 'It stops granting the lock',
};

const nameOf = ({ check, class: name }: Finding): string => violationInWords({ check, ...(name !== undefined && { class: name }) });

/** The first finding of each breach, in the order of `mistakes`. A later version's result may have a name that is not known here. */
const breachesAmong = (findings: readonly Finding[], mistakes: readonly string[]): Mistake[] => {
  const rank = ({ name }: Mistake): number => (mistakes.includes(name) ? mistakes.indexOf(name) : mistakes.length);
  return findings
    .flatMap(({ breach, text }): Mistake[] =>
      breach
        ? [{ kind: 'bug', name: breach.name, title: BREACHES[breach.name]?.title ?? breach.name, advice: breach.advice, breach, text }]
        : [],
    )
    .filter(({ name }, index, all) => all.findIndex((other) => other.name === name) === index)
    .toSorted((one, other) => rank(one) - rank(other));
};

/** All broken duties; or else the missing precaution; or else what was seen of a failure that is the lock's own. */
export const mistakesOf = (result: RunResult): readonly Mistake[] => {
  const { mistakes = [], precaution, advice, checks, causeUnknown } = result;
  const counting = checks.flatMap(({ findings }) => findings.filter(({ counts }) => counts));
  const breaches = breachesAmong(counting, mistakes);
  if (breaches.length > 0) return breaches;
  const remedy = advice === undefined || causeUnknown ? {} : { advice };
  if (precaution) return [{ kind: 'precaution', name: precaution, title: PRECAUTIONS[precaution] ?? precaution, ...remedy }];
  const name = leadingMistake(mistakes) ?? (causeUnknown && counting[0] ? nameOf(counting[0]) : '');
  const title = causeUnknown ? harmInWords(result).replace(/^./, (letter) => letter.toUpperCase()) : SEEN[name];
  if (title === undefined) return [];
  const overlap = decisiveOverlap(checks);
  const isExplained = overlap && nameOf(overlap) === name;
  const found = isExplained ? undefined : counting.find((finding) => nameOf(finding) === name);
  return [{ kind: causeUnknown ? 'cause-unknown' : 'bug', name, title, ...remedy, ...(found && { text: found.text }) }];
};

const MISTAKE_LABELS = {
  bug: 'Bug in the lock',
  precaution: 'Precaution it does not take',
  'cause-unknown': 'Failed, cause unknown',
} as const;

/** For formats without columns or colours, which escape the lines themselves. */
export const mistakeInWords = ({ kind, title, breach, advice }: Mistake): string[] => [
  `${MISTAKE_LABELS[kind]}: ${title}`,
  ...(breach ? proofInWords(breach).map((line) => `  ${line}`) : []),
  ...(advice === undefined ? [] : [`To change: ${advice}`]),
];
