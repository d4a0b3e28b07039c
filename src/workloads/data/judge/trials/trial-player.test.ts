import { afterAll, expect, it, vi } from 'vitest';
import type { RoundTrial } from '../../play/rounds/round.ts';
import type { Script, StoredTrial } from '../../play/rounds/steps.ts';
import { profileOf } from '../../service/service.fixture.ts';
import { TrialPlayer } from './trial-player.ts';

// The test files share their modules, so this one needs its own copies, and must leave none behind.
const start = vi.hoisted(() => {
  vi.resetModules();
  return vi.fn();
});
afterAll(() => {
  vi.resetModules();
});

vi.mock('../../play/rounds/round-starter.ts', () => ({
  RoundStarter: class {
    readonly start = start;
    readonly repair = { ensureWhole: async () => {} };
    readonly lateWrites = { watchFrom: () => {}, stopWatching: () => {} };
  },
}));
vi.mock('../../play/rounds/interpreter.ts', () => ({
  playScript: async () => true,
  plannedCallsOf: () => [],
}));
vi.mock('../../play/rounds/late-calls.ts', () => ({ awaitLateCalls: async () => {} }));

const AT = { node: 'data', shape: 'UPDATE stock', count: 1, role: 'write' } as const;

const playRace = () => {
  const bed = { options: {}, workers: [], invariants: {}, wallClock: () => 0 };
  const parts = [{ bed }, { profile: profileOf([AT]) }, { begin: { topology: 'single' } }, {}];
  const player = new TrialPlayer(
    ...(parts as unknown as ConstructorParameters<typeof TrialPlayer>),
  );
  return player.play('race-1', { data: { fault: 'race', at: AT } } as StoredTrial);
};

it.for([
  ['also without its rival', true, 'absent'],
  ['only beside its rival', false, 'holds'],
] as const)('judges a race whose job rolls back %s', async ([, rollsBackAlone, result]) => {
  start.mockImplementation(async (_step: string, script: Script, trial: RoundTrial) => {
    const hasRival = script.filter((step) => step.do === 'start').length > 1;
    const hasOutlastedTimeout = !trial.outlastsNoTimeout && (hasRival || rollsBackAlone);
    return { made: [], brokenInvariants: [], holdTime: 1_500, hasOutlastedTimeout };
  });
  expect(await playRace()).toMatchObject({ result });
});
