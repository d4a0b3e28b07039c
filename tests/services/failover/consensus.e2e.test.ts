// @module-tag long
// @module-tag nightly
// @sample passes a service
import { expect, it } from 'vitest';
import { ORDER, testRecovery } from './test-recovery.fixture.ts';

const skipping = (...kinds: string[]) => ['--skip', kinds.map((kind) => `recovery/${kind}`).join()];

it.concurrent('passes a service that keeps its registration on any member of etcd', async () => {
  const { code, outcomes, story } = await testRecovery('etcd', ORDER, 'registered.mjs');
  expect(outcomes, story).toEqual({
    'leader-killed': 'recovered',
    'leader-frozen': 'recovered',
    'member-killed': 'recovered',
    'rolling-restart': 'recovered',
    'quorum-lost': 'recovered',
    closed: 'recovered',
    silent: 'recovered',
  });
  expect(code).toBe(0);
});

const LEADER_KINDS = ['leader-killed', 'leader-frozen', 'rolling-restart', 'quorum-lost', 'silent'];

it.concurrent.each([
  ['once', 'closed', 'member-killed'],
  ['one-member', 'member-killed', 'closed'],
])('fails the service with the mistake %s in the kind %s', async (mistake, kind, otherKind) => {
  const options = [...ORDER, ...skipping(...LEADER_KINDS, otherKind)];
  const { code, outcomes, runs, story } = await testRecovery(
    'etcd',
    options,
    `registered.mjs ${mistake}`,
  );
  expect(outcomes, story).toEqual({ [kind]: 'stuck' });
  expect(runs[0]?.recovery?.instances.map(({ stoppedParts }) => stoppedParts)).toEqual([
    ['its ephemeral key /services/prices/*'],
    ['its ephemeral key /services/prices/*'],
  ]);
  expect(code).toBe(2);
});
