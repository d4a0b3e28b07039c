/** The guides that need no Docker lead from an empty folder to the answers that they show. */
// @module-tag long
// @module-tag outside
// @module-tag nightly
// @sample test-a-failover.md
import { it } from 'vitest';
import { registryAnswers } from '../package/installed.fixture.ts';
import { expectStepsToWork, WALKTHROUGH_LIMIT } from './reader.fixture.ts';
import { stepsOf, WALKTHROUGHS } from './walkthrough.fixture.ts';

const { lock, webService, worker, failover } = WALKTHROUGHS;

it.runIf(registryAnswers).for([lock, webService, worker, failover])(
  '%s goes from red to green',
  { timeout: WALKTHROUGH_LIMIT },
  async (path, { signal }) => {
    await expectStepsToWork(stepsOf(path), { signal });
  },
);
