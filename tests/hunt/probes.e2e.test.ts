/**
 * Each probe and race finds the bug that behaviour.py plants for it, and none in the correct lock.
 */
// @module-tag prepared
// @module-tag nightly
// @sample finds residue:revived-key

import { expect, it } from 'vitest';
import { RunningCommand } from '../../src/cli/command.fixture.ts';
import { ownLock } from '../../src/cli/own-locks.fixture.ts';
import type { Trial } from '../../src/model/trial.ts';

const { isBuilt, env } = ownLock('python');
const PROGRAM = new URL('behaviour.py', import.meta.url).pathname;

const TRIALS: Readonly<Record<string, Trial>> = {
  'continuity:needless-loss': { phase: 'holding', probe: 'health' },
  'residue:late-report': { phase: 'holding', probe: 'health' },
  'residue:still-held': { phase: 'releasing', probe: 'release' },
  'release:other-name': { phase: 'holding', probe: 'names' },
  'residue:growing-lease': { phase: 'holding', probe: 'takeover' },
  'residue:revived-key': {
    phase: 'holding',
    request: 1,
    fault: 'late-request',
    race: true,
    rival: 'gone',
  },
  'continuity:abandoned-renewal': { phase: 'holding', request: 1, fault: 'close-before' },
};

const mistakesIn = async (trials: readonly Trial[], bug: string): Promise<readonly string[]> => {
  const story = {
    workload: {
      contenders: 3,
      ttl: 2_000,
      hold: [0, 0],
      waiting: ['c1', 'c2', 'c3'],
      roles: { c3: { otherName: true } },
    },
    steps: trials.map((trial) => ({ trial })),
    coverage: { faultsMeetLiveLock: false },
    expect: 'holds',
  };
  using command = new RunningCommand(
    [
      'run',
      './probe.yaml',
      '--on',
      'single',
      '--infra',
      'local',
      '--retries',
      '0',
      '--env',
      `BUG=${bug}`,
      '--',
      'python3',
      PROGRAM,
    ],
    env,
    { 'probe.yaml': JSON.stringify({ name: 'probe', stories: { single: story } }) },
  );
  const { stderr } = await command.finished;
  expect(command.results, stderr).toHaveLength(1);
  return command.results.flatMap(({ mistakes, verdict }) => mistakes ?? [verdict]);
};

it.runIf(isBuilt).each(Object.entries(TRIALS))('finds %s', async (breach, trial) => {
  expect(await mistakesIn([trial], breach.replace(/.*:/, ''))).toContain(breach);
});

it.runIf(isBuilt)('finds nothing in the correct lock', async () => {
  expect(await mistakesIn(Object.values(TRIALS).slice(1), 'none')).toEqual(['holds']);
});
