import { expect, it } from 'vitest';
import { SCENARIOS } from '../../../chaos/catalogue.ts';
import { findByName } from '../../run/planning/find-by-name.ts';
import { planRun } from '../../workloads/plan-run.fixture.ts';
import { urgencyOf } from './urgency.ts';

it('starts the deciding scenarios first, and then those after which a client may hang', () => {
  const urgencyOfScenario = (name: string): number =>
    urgencyOf(
      planRun(findByName('scenario', name, SCENARIOS), 'redlock', { lockOptions: {} }, 's'),
    );
  expect(
    ['baseline', 'pause-holder', 'even-quorum', 'rolling-restart', 'latency'].map(
      urgencyOfScenario,
    ),
  ).toEqual([3, 3, 2, 1, 0]);
});
