/** What a baseline file excuses in scenarios that it has no entry for. */

import { writeFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { bytesOf, HistoryBuilder } from '../../history/history-builder.fixture.ts';
import { checkHistory } from '../../judge/check-history.ts';
import { type Expectation, holds, violates } from '../../model/expectation.ts';
import type { Scenario } from '../../model/scenario.ts';
import { clockFrom } from '../../model/time.ts';
import type { RunResult } from '../../model/verdict.ts';
import { customLockDefinition } from '../../workloads/lock/planning/custom-lock-definition.ts';
import { planRun } from '../../workloads/plan-run.fixture.ts';
import { useWorkingFolder } from '../working-folder.fixture.ts';
import { openBaseline } from './known-outcomes.ts';

useWorkingFolder();

const FILE = 'accepted.yaml';

/** As the releases without a record of scenarios wrote it. */
const WITHOUT_RECORD = `- scenario: pause-holder
  lock: python3 worker.py
  topology: single
  accepts:
    - violated:mutual-exclusion:overrun
  reason: jobs are idempotent
  date: 2026-12-23
`;

const scenario = (name: string, expectation: Expectation = holds('')): Scenario => {
  const workload = {
    contenders: 2,
    ttl: 1_000,
    hold: [10, 10],
    think: [10, 10],
    retry: [10, 10],
  } as const;
  const story = {
    workload,
    steps: [],
    recovery: { grants: 2, within: 1_000 },
    coverage: { faultsMeetLiveLock: false },
  };
  return {
    name,
    sentence: '',
    story: '',
    sources: [],
    locks: [],
    stories: { single: { ...story, expect: expectation } },
  };
};
const TODAY = [
  scenario('failover'),
  scenario('delayed-release'),
  scenario('idle-restart', violates('mutual-exclusion:split-brain', 'every lock loses its key')),
];
const UPGRADED = [...TODAY, scenario('from-the-future')];

const traits = { key: 'orders', word: 'orders', extends: false, sameValue: false, fenced: false };
const lock = customLockDefinition({
  source: { kind: 'program', command: ['python3', 'worker.py'] },
  on: 'single',
  traits,
});

const NODES = { nodes: ['redis-1'] };
const holding = (ttl = 60_000) =>
  new HistoryBuilder({ ttl }).acquireAndEnter('c1', NODES).refused('c3');
const withFault = (history: HistoryBuilder, kind: 'kill' | 'stop-contender', lasting: number) => {
  const target = kind === 'kill' ? {} : { fault: kind, nodes: [], targets: ['c1'] };
  history.fault(kind, 'inject', target).fault(kind, 'proved', target).wait(lasting);
  return history.fault(kind, 'heal', target).fault(kind, 'healed', target);
};
const joined = (history: HistoryBuilder) =>
  history.acquireAndEnter('c2', NODES).exit('c1').exitAndRelease('c2');

const HISTORIES = {
  'two holders without a fault': () => joined(holding()),
  'a lost key': () => joined(withFault(holding(), 'kill', 100)),
  'an overrun': () => joined(withFault(holding(1_000), 'stop-contender', 2_000)),
};

/** The exit code of a command with one run that has this history. */
const exitCodeOf = async (
  name: string,
  history: keyof typeof HISTORIES,
  catalogue = UPGRADED,
  updateBaseline?: true,
) => {
  const baseline = openBaseline(
    { baseline: FILE, ...(updateBaseline && { updateBaseline }) },
    catalogue,
    clockFrom('0'),
  );
  const overrides = { lockOptions: {} };
  const cells = catalogue
    .filter((one) => one.name === name)
    .map((one) => ({ plan: planRun(one, lock, overrides, 's'), overrides, seed: 's' }));
  const judged = await checkHistory(
    bytesOf(HISTORIES[history]().finish()),
    baseline.applyTo(cells)[0]?.plan.expectation,
  );
  const run = {
    ...judged,
    scenario: name,
    lock: lock.name,
    topology: 'single',
  } as unknown as RunResult;
  return baseline.exitCodes({ runs: [run], skipped: [] }, () => {})[0];
};

describe('a file without a record of scenarios', () => {
  it.each([
    ['failover', 'an overrun', 1],
    ['delayed-release', 'an overrun', 0],
    ['delayed-release', 'a lost key', 1],
    ['delayed-release', 'two holders without a fault', 1],
    ['idle-restart', 'a lost key', 0],
    ['idle-restart', 'two holders without a fault', 1],
    ['from-the-future', 'a lost key', 0],
  ] as const)('%s with %s ends with %i', async (name, history, exitCode) => {
    writeFileSync(FILE, WITHOUT_RECORD);
    expect(await exitCodeOf(name, history)).toBe(exitCode);
  });

  it('covers a scenario that it names with an empty entry', async () => {
    writeFileSync(
      FILE,
      `- { scenario: delayed-release, lock: ${lock.name}, accepts: [], reason: nothing is accepted }`,
    );
    expect(await exitCodeOf('delayed-release', 'an overrun')).toBe(1);
  });
});

describe('a file that was updated by one scenario', () => {
  const update = async (catalogue: Scenario[]): Promise<void> => {
    expect(await exitCodeOf('failover', 'an overrun', catalogue, true)).toBe(0);
  };

  it('covers all scenarios of that release', async () => {
    writeFileSync(FILE, WITHOUT_RECORD);
    await update(TODAY);
    expect(await exitCodeOf('failover', 'an overrun')).toBe(0);
    expect(await exitCodeOf('delayed-release', 'an overrun')).toBe(1);
  });

  it('excuses a later scenario until the next update, and never forgets it', async () => {
    writeFileSync(FILE, '');
    await update(TODAY);
    expect(await exitCodeOf('from-the-future', 'a lost key')).toBe(0);
    await update(UPGRADED);
    await update(TODAY);
    expect(await exitCodeOf('from-the-future', 'a lost key')).toBe(1);
  });
});

describe('the last lines of an update', () => {
  const linesOf = async (
    history: keyof typeof HISTORIES,
    exitCode: number,
    updateBaseline = true,
  ) => {
    writeFileSync(FILE, '');
    const baseline = openBaseline(
      { baseline: FILE, ...(updateBaseline && { updateBaseline }) },
      TODAY,
      clockFrom('0'),
    );
    const judged = await checkHistory(bytesOf(HISTORIES[history]().finish()), holds(''));
    const run = { ...judged, scenario: 'failover', lock: lock.name } as unknown as RunResult;
    return baseline.closingLines({ runs: [run], skipped: [] }, exitCode).join(' ');
  };

  it('name the accepted failures, and explain the exit code', async () => {
    expect(await linesOf('an overrun', 0)).toMatch(
      /^Accepted now, in accepted.yaml: the failures of failover\..*so the exit code is 0/,
    );
    expect(await linesOf('an overrun', 3)).toContain('The exit code is 3 for another reason');
  });

  it('are absent if nothing was accepted', async () => {
    expect(await linesOf('two holders without a fault', 1)).toBe('');
    expect(await linesOf('an overrun', 1, false)).toBe('');
  });
});
