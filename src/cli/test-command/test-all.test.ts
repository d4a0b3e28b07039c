/** `test` as a whole, with fake runs in place of test beds. */

import { existsSync } from 'node:fs';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { CALLS_IN_TURN } from '../../model/data.ts';
import { UsageError } from '../../model/errors.ts';
import { answerOf } from '../../report/answer/answer.ts';
import { factsSchema } from '../../report/formats/document-schema.ts';
import { renderGithub } from '../../report/formats/github.ts';
import { renderJunit } from '../../report/formats/junit.ts';
import { renderMarkdown } from '../../report/formats/markdown.ts';
import type { CommandRuns, Reported } from '../../report/report.ts';
import { reported } from '../../report/reported.fixture.ts';
import { check } from '../../report/result.fixture.ts';
import { renderConclusion } from '../../report/terminal/conclusion.ts';
import type { StoryRunner } from '../../search/story-runner.ts';
import {
  breaking,
  FakeRuns,
  HOLDS,
  PREFLIGHT,
  PROFILE,
  RUN_FAILS,
} from '../../workloads/data/search/sweep/fake-runs.fixture.ts';
import { LiveRun } from '../../workloads/data/search/sweep/live-run.ts';
import { SpareRuns } from '../../workloads/data/search/sweep/spare-runs.ts';
import { SERVICE } from '../../workloads/data/service/service.fixture.ts';
import * as lockPreflight from '../run/choose-runs.ts';
import * as dataPreflight from '../run/data-preflight.ts';
import { withDefaults } from '../run-flags.ts';
import * as scenarioChoice from '../selection/choose-scenarios.ts';
import { useWorkingFolder } from '../working-folder.fixture.ts';
import { testAll } from './test-all.ts';
import * as timeLimit from './time-limit.ts';

useWorkingFolder();
afterEach(() => {
  vi.restoreAllMocks();
});

type Flags = Parameters<typeof withDefaults>[0];

const RACES_ONLY = { racesOnly: true, load: ['true'], verifySerial: true } as const;

const FIRST_RUN = {
  scenario: CALLS_IN_TURN,
  lock: 'node shop.js',
  subject: 'service',
  checks: [check('data', 'pass', '', '')],
} as const;

/** The test of the lock takes a test bed too, and then finds no lock to follow. */
const testWith = async (fakes: FakeRuns, flags: Flags = {}, calls = PROFILE) => {
  const firstRun = await fakes.start();
  vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  vi.spyOn(scenarioChoice, 'chooseScenarios').mockResolvedValue({ scenarios: [] } as never);
  vi.spyOn(dataPreflight, 'preflightOfData').mockResolvedValue({
    service: SERVICE,
    profile: calls,
    result: { ...PREFLIGHT, ...FIRST_RUN },
    spareRuns: new SpareRuns(() => expect.unreachable(), 0),
    firstRun,
    readyAt: 0,
    startTime: 0,
    startCost: { time: 0, busyTime: 0 },
    runner: {} as StoryRunner,
    deployment: { mode: 'local' },
    warnings: new Set(),
    serialChecks: undefined,
    [Symbol.asyncDispose]: () => firstRun.discard(),
  });
  vi.spyOn(LiveRun, 'start').mockImplementation((...[, , { dataCase }]) => fakes.start(dataCase));
  vi.spyOn(lockPreflight, 'preflightOf').mockImplementation(async () => {
    await (await fakes.start()).close();
    throw new UsageError('it has no lock');
  });
  let report: CommandRuns = { runs: [], skipped: [] };
  const finish = async (all: CommandRuns) => {
    report = all;
    return [];
  };
  const output = { async ran() {}, async failed() {}, finish };
  const exitCode = await testAll(
    withDefaults({ jobs: 1, infra: 'local', ...flags }),
    [],
    ['shop'],
    {
      outputOf: async () => output,
      isRemembered: false,
    },
  );
  // As `report` reads it later.
  const test = factsSchema.shape.test.unwrap().parse(JSON.parse(JSON.stringify(report.test)));
  return { exitCode, report: { ...reported(report), test } };
};

const exitCodeWith = async (...all: Parameters<typeof testWith>): Promise<number> =>
  (await testWith(...all)).exitCode;

/** In one line, so that no expectation depends on where the text wraps. */
const printed = (report: Reported): string =>
  renderConclusion(report, {}, { width: 100, color: false, unicode: true }).replaceAll(/\s+/g, ' ');

it.each([1, 2])('has no more test beds at once than --jobs %i allows', async (jobs) => {
  const fakes = new FakeRuns();
  const exitCode = await exitCodeWith(fakes, { jobs });
  expect(lockPreflight.preflightOf).toHaveBeenCalled();
  // No failover can be played, since the fakes show no work to follow.
  expect({ exitCode, most: fakes.mostUp, left: fakes.up }).toEqual({
    exitCode: 3,
    most: jobs,
    left: 0,
  });
});

it('does not test the lock of a service that shows none', async () => {
  const fakes = new FakeRuns(() => ({ result: 'holds', race: { type: 'race' } as never }));
  expect(await exitCodeWith(fakes, { skip: ['recovery'] })).toBe(0);
  expect(lockPreflight.preflightOf).not.toHaveBeenCalled();
});

it('still tries the failovers of such a service, and says why it cannot', async () => {
  const fakes = new FakeRuns(() => ({ result: 'holds', race: { type: 'race' } as never }));
  const { report } = await testWith(fakes);
  expect(report.test.recovery?.untried.map(({ why }) => why)).toContain(
    'the test cannot follow the work of this application (it has no lock)',
  );
});

it('exits with 3 after a failure that was seen once, and keeps its folder', async () => {
  const outcomes = [breaking('data:race')];
  const fakes = new FakeRuns(() => outcomes.shift() ?? HOLDS);
  expect(await exitCodeWith(fakes, { folders: 'failed' })).toBe(3);
  expect(fakes.excerpts.map(({ folder }) => existsSync(folder))).toEqual([true]);
});

describe('--races-only', () => {
  it('passes after the races, and says in each report that it tried no faults', async () => {
    const fakes = new FakeRuns();
    const { exitCode, report } = await testWith(fakes, RACES_ONLY);
    expect(new Set(fakes.played.map(({ trial }) => trial.fault))).toEqual(new Set(['race']));
    expect(lockPreflight.preflightOf).not.toHaveBeenCalled();
    expect([exitCode, answerOf(report).exitCode, fakes.up]).toEqual([0, 0, 0]);
    expect(printed(report)).toMatch(
      /No bugs found\. The test tried races, and no faults\..*Not tested – faults, such as [^–]* --races-only\)/,
    );
    for (const render of [renderMarkdown, renderJunit, renderGithub])
      expect(render(report)).toMatch(/no faults/);
  });

  it('does not pass if a race has no answer', async () => {
    const fakes = new FakeRuns((_, name) => (name === 'race-at-2-second' ? RUN_FAILS : HOLDS));
    expect(await exitCodeWith(fakes, RACES_ONLY)).toBe(3);
  });

  it.each<[Flags, string]>([
    [{ racesOnly: true }, '--races-only is for a test of the data, and nothing checks the data'],
    [{ ...RACES_ONLY, require: ['holder-dies'] }, '--require holder-dies needs faults'],
  ])('is refused with %j', async (flags, message) => {
    await expect(exitCodeWith(new FakeRuns(), flags)).rejects.toThrow(message);
  });

  it('is refused if the first run has found nothing to race', async () => {
    const test = exitCodeWith(new FakeRuns(), RACES_ONLY, { ...PROFILE, requests: [] });
    await expect(test).rejects.toThrow('no request or job that it could race');
  });
});

describe('the time limit', () => {
  /** Lets the limit pass as the sixth race ends. */
  const cutShort = async (flags: Flags) => {
    const limit = new AbortController();
    const { TimeLimit } = timeLimit;
    class EarlyLimit extends TimeLimit {
      override readonly signal = limit.signal;
    }
    vi.spyOn(timeLimit, 'TimeLimit', 'get').mockReturnValue(EarlyLimit);
    const fakes: FakeRuns = new FakeRuns(() => {
      if (fakes.played.length === 6) limit.abort();
      return HOLDS;
    });
    const { exitCode, report } = await testWith(fakes, flags);
    return { exitCode, facts: report.test, text: printed(report) };
  };

  it('leaves the phases and the pace in the facts, as a lower bound before the faults', async () => {
    const { exitCode, facts, text } = await cutShort({});
    expect([exitCode, facts.timeNeeded?.isAtLeast]).toEqual([3, true]);
    expect(Object.keys(facts.timeSpent ?? {})).toEqual(['start', 'learning', 'races']);
    expect(text).toMatch(/needs at least .* Not finished: \d+ races; .* all faults/);
  });

  it('gives a whole estimate with --races-only, and calls no fault unfinished', async () => {
    const { exitCode, text } = await cutShort(RACES_ONLY);
    expect(exitCode).toBe(3);
    expect(text).toMatch(/needs about .* Not finished: \d+ races\. Not tested – faults/);
  });

  it('leaves no times in the facts of a test that finishes', async () => {
    const { test } = (await testWith(new FakeRuns())).report;
    expect([test.timeSpent, test.timeNeeded]).toEqual([undefined, undefined]);
  });
});
