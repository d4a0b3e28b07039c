import { expect, it } from 'vitest';
import { repeatedStallInWords } from '../../../model/repeated-stall.ts';
import type { PlannedTrial } from '../../../search/planned-trial.ts';
import { CAUSES, type HuntCause } from '../hunt/cause.ts';
import { KILL } from './fault-variants.ts';
import { withSituationProofs } from './situation-proofs.ts';

const bug = 'residue:no-expiry';
const cause = CAUSES.find(({ breach }) => breach === bug) as HuntCause;
const lost: PlannedTrial = { name: 'lost', trial: { phase: 'acquiring', fault: 'close-after' } };
const kill: PlannedTrial = { name: 'kill', trial: { phase: 'acquiring', fault: KILL } };
const clean = { judged: [lost, kill], absent: [], failed: [], unreached: [], suspicions: [] };
const suspicion = { bug, cause, trials: [lost], blamed: lost };
const breached = { ...clean, suspicions: [{ ...suspicion, hidden: [kill] }] };

it('suspects a known bug in the situation of the trial that it has stalled', () => {
  const run = { failure: repeatedStallInWords(bug) };
  expect(withSituationProofs(clean, run, () => true).suspicions).toMatchObject([
    { bug, blamed: kill, subject: 'holder-dies' },
  ]);
});

it('plays a trial again if an earlier breach may have hidden its own', () => {
  expect(withSituationProofs(breached, {}, () => true)).toMatchObject({
    judged: [lost],
    unreached: [kill],
    suspicions: [{ bug }, { bug, subject: 'slow-request' }],
  });
});

it('plays no trial again after a breach that has not recurred', () => {
  const once = { ...clean, suspicions: [suspicion] };
  expect(withSituationProofs(once, {}, () => true).unreached).toEqual([]);
});

it('adds no work for a correct lock, or for situations that have their answer', () => {
  expect(withSituationProofs(clean, {}, () => true)).toEqual(clean);
  expect(withSituationProofs(breached, {}, () => false)).toEqual(breached);
});
