import { afterEach, expect, it, vi } from 'vitest';
import { decodeTakeover, encodeTakeover, type Takeover } from '../../model/application.ts';
import type { CustomLock } from '../../model/custom-lock.ts';
import type { Workload } from '../../run/workload.ts';
import * as preflight from '../run/choose-runs.ts';
import * as preparation from '../run/prepare-runs.ts';
import { withDefaults } from '../run-flags.ts';
import { Scheduler } from '../scheduling/scheduler.ts';
import * as scenarioChoice from '../selection/choose-scenarios.ts';
import * as runChoice from './choose-test-runs.ts';
import * as testRuns from './make-test-runs.ts';
import { testLock } from './test-lock.ts';

afterEach(() => {
  vi.restoreAllMocks();
});

const leaderWith = (takeover: Takeover): CustomLock => ({
  source: { kind: 'program', command: ['node', 'candidate.js'] },
  on: 'etcd',
  traits: {
    key: '',
    word: '',
    extends: false,
    sameValue: false,
    fenced: false,
    service: { hasOwnWork: true, application: { interval: 2_000, ...encodeTakeover(takeover) } },
  },
});

/** The takeovers with which the recovery was asked to begin. The first of them counts. */
const takeoversOfRecovery = async (forecast: Takeover, result: Takeover): Promise<Takeover[]> => {
  const { source } = leaderWith(result);
  vi.spyOn(scenarioChoice, 'chooseScenarios').mockResolvedValue({ scenarios: [] } as never);
  vi.spyOn(runChoice, 'chooseTestRuns').mockResolvedValue({} as never);
  const prepared = { cells: [], deployment: { mode: 'local' } };
  vi.spyOn(preparation, 'prepareRuns').mockResolvedValue(prepared as never);
  // The preflight ends only when runs have begun on its forecast.
  const earlyRuns = new Promise<void>((begun) => {
    vi.spyOn(testRuns, 'makeTestRuns').mockImplementation(async () => begun());
  });
  vi.spyOn(preflight, 'preflightOf').mockImplementation(async (...[, , , , onForecast]) => {
    onForecast?.(leaderWith(forecast));
    await earlyRuns;
    return leaderWith(result);
  });

  const takeovers: Takeover[] = [];
  const begin = ({ program }: Workload): void => {
    takeovers.push(decodeTakeover(program?.traits.service?.application ?? {}));
  };
  const { signal } = new AbortController();
  const flags = withDefaults({ jobs: 2, infra: 'local' });
  await testLock(
    { source, scenarios: [], retries: 0, data: {}, signal, recovery: { begin } as never },
    {
      context: { flags, signal, record: { beforePlan: () => () => {} } },
      scheduler: new Scheduler({ least: 2, most: 2, whileIdle: 2 }),
    } as never,
  );
  return takeovers;
};

it('plays the failovers of a leader whose standby takes over later than was forecast', async () => {
  const late: Takeover = { kind: 'after', delay: 23_000 };
  expect(await takeoversOfRecovery({ kind: 'never' }, late)).toEqual([late]);
});

it('begins the recovery if the forecast was right', async () => {
  const never: Takeover = { kind: 'never' };
  expect(await takeoversOfRecovery(never, never)).toEqual([never]);
});
