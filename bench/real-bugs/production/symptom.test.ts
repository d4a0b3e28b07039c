import { expect, it } from 'vitest';
import { findingsOf, isFreeOfSymptom } from './symptom.ts';

const groups = {
  bugs: [{ name: 'liveness:hung-instance', scenarios: ['recovery/killed'] }],
  precautions: [],
};

const run = (failover: string, outcome: string) => ({ recovery: { failover, outcome, text: '' } });

it.each([
  [['stuck'], true, false],
  [['unprepared'], true, false],
  [['recovered'], false, true],
  [['open'], false, false],
  [[], false, false],
  [['open', 'recovered'], false, true],
  [['stuck', 'recovered'], true, false],
])('judges only the reported kind of failover: %j', (outcomes, hasSymptom, isFree) => {
  const runs = [{}, run('killed', 'stuck'), ...outcomes.map((outcome) => run('demoted', outcome))];
  const findings = findingsOf({ failover: 'demoted' }, JSON.stringify({ groups, runs }));
  expect([findings.hasSymptom, isFreeOfSymptom(findings)]).toEqual([hasSymptom, isFree]);
});

it('does not take a test without a report for a recovery', () => {
  expect(isFreeOfSymptom(findingsOf({ failover: 'demoted' }, ''))).toBe(false);
});

it.each([
  [{ names: ['liveness'] }, true],
  [{ names: ['liveness'], scenario: 'deploy' }, false],
  [{ names: ['residue'] }, false],
])('looks for a failure by its name and scenario: %j', (symptom, hasSymptom) => {
  expect(findingsOf(symptom, JSON.stringify({ groups, runs: [] })).hasSymptom).toBe(hasSymptom);
});
