import { expect, it, vi } from 'vitest';
import type { CountLine } from '../../model/stored/recovery-lines.ts';
import { FalseInvariants } from './false-invariants.ts';

const SIGHTING = { invariant: 'all billed', output: 'false', requests: 100 };
const HELD: CountLine = {
  type: 'count',
  work: { kind: 'uncounted', why: '', reason: 'nothing-to-count' },
  requests: 130,
};

const experimentsWith = (control: CountLine | undefined, repeat?: typeof SIGHTING) => ({
  playControl: vi.fn(async () => control),
  playAgain: vi.fn(async () => repeat),
});
const judge = () => new FalseInvariants(new AbortController().signal);

it('confirms an invariant that holds without the fault, and is false again with it', async () => {
  expect(await judge().whyUnconfirmed(SIGHTING, experimentsWith(HELD, SIGHTING))).toBeUndefined();
});

it.for([
  [experimentsWith({ ...HELD, falseInvariant: SIGHTING }, SIGHTING), 'without a fault too'],
  [experimentsWith(undefined, SIGHTING), 'no answer without a fault'],
  [experimentsWith(HELD), 'not again'],
  [experimentsWith(HELD, { ...SIGHTING, invariant: 'another' }), 'not again'],
] as const)('confirms nothing in case %#', async ([experiments, why]) => {
  expect(await judge().whyUnconfirmed(SIGHTING, experiments)).toContain(why);
});

it('lets two kinds of failover confirm each other, with one control', async () => {
  const experiments = experimentsWith(HELD);
  const shared = judge();
  const answers = [SIGHTING, SIGHTING].map((one) => shared.whyUnconfirmed(one, experiments));
  expect(await Promise.all(answers)).toEqual([undefined, undefined]);
  expect(experiments.playControl).toHaveBeenCalledTimes(1);
  expect(experiments.playAgain).not.toHaveBeenCalled();
});

it('needs a longer control for a run that has sent more requests', async () => {
  const experiments = experimentsWith(HELD, SIGHTING);
  const shared = judge();
  await shared.whyUnconfirmed(SIGHTING, experiments);
  await shared.whyUnconfirmed({ ...SIGHTING, requests: 200 }, experiments);
  expect(experiments.playControl.mock.calls).toEqual([[130], [260]]);
});
