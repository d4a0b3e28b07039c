/** Every recorded history is judged as its pin says. See README.md. */
import { expect, it } from 'vitest';
import type { Judged } from '../../src/judge/check-history.ts';
import { BREACH_NAMES, breachClassOf } from '../../src/model/failures.ts';
import { isMechanism, PAIRS } from '../scenarios/pairs.fixture.ts';
import { historyNames, judgeHistory, pinPath, readPin } from './histories.ts';
import { readIndex } from './index-page.ts';
import { MUTANTS, misjudges } from './mutants.ts';
import { missingPairs, nameOf } from './pairs.ts';
import { pinOf } from './pin.ts';

/** The released fields of a finding. */
const FIELDS = [
  'check',
  'class',
  'text',
  'key',
  'contenders',
  'from',
  'to',
  'lines',
  'counts',
  'why',
  'ofOverlap',
  'withoutFault',
  'timing',
  'onset',
  'caveat',
  'harm',
  'isSeenOnce',
  'breach',
  'notice',
  'evidence',
  'repeatedErrors',
];

const names = historyNames();

const isOfPair = (name: string): boolean => /^(built-in|before-the-tap)\//.test(name);

/** The pairs repeat each other, so the default check judges one for each mechanism. */
const OF_MECHANISMS = PAIRS.filter(isMechanism).map(({ scenario, lock }) =>
  nameOf({ scenario: scenario.name, lock }),
);
/**
 * No other verdict of the default check depends on the checks `grant`, `thresholds`,
 * `continuity` and `fencing` alone.
 */
const NEEDED_BY_MUTANTS = [
  'before-the-tap/waiter-dies-early.etcd-service',
  'before-the-tap/retry-storm-fixed.redlock-reacquire',
  'built-in/lost-connection.postgres-session-reconnected',
  'built-in/baseline.consul-lock-index',
];
/** No other pin of the default check has the breaches `grant:no-room` and `grant:minority`. */
const NEEDED_BY_BREACHES = [
  'built-in/baseline.semaphore-off-by-one',
  'built-in/clock-jump-minority.redlock-one-vote',
];
const DEFAULT_PAIRS = [...OF_MECHANISMS, ...NEEDED_BY_MUTANTS, ...NEEDED_BY_BREACHES];

const isOnlyInFullCheck = (name: string): boolean =>
  isOfPair(name) && !DEFAULT_PAIRS.includes(name);

const inDefaultCheck = names.filter((name) => !isOnlyInFullCheck(name));

const judgements = new Map<string, Judged>();
const judgeOnce = async (name: string): Promise<Judged> => {
  const judged = judgements.get(name) ?? (await judgeHistory(name));
  judgements.set(name, judged);
  return judged;
};

const isJudgedAsPinned = async (name: string): Promise<void> => {
  const judged = await judgeOnce(name);
  await expect(pinOf(judged)).toMatchFileSnapshot(pinPath(name));
  // Holds and causes stay inside the judge.
  const fields = judged.checks.flatMap(({ findings }) => findings.flatMap(Object.keys));
  expect(fields.filter((field) => !FIELDS.includes(field))).toEqual([]);
  // A scenario states its outcome, so `-u` cannot pin another one.
  if (isOfPair(name)) expect(judged.asExpected).toBe(true);
};

it.each(inDefaultCheck)('%s is judged as pinned', isJudgedAsPinned);
it.each(names.filter(isOnlyInFullCheck))(
  '%s is judged as pinned',
  { tags: ['full'] },
  isJudgedAsPinned,
);

it.each(MUTANTS.map((mutant) => [mutant.name, mutant] as const))(
  'some verdict depends on %s',
  async (_, mutant) => {
    for (const name of inDefaultCheck) {
      if (misjudges(mutant, await judgeOnce(name))) return;
    }
    expect.fail('No verdict changes without it: add a run that shows it.');
  },
);

it('every built-in pair has a history', () => {
  expect(missingPairs(names).map(nameOf)).toEqual([]);
});

it('the index describes every history of a custom lock or a mended verdict', () => {
  expect([...readIndex().keys()].sort()).toEqual(names.filter((name) => !isOfPair(name)));
});

it('every breach appears in some pin', () => {
  const pins = inDefaultCheck.map(readPin).join('');
  expect(BREACH_NAMES.filter((breach) => !pins.match(`× ${breachClassOf(breach)}[,\n]`))).toEqual(
    [],
  );
});
