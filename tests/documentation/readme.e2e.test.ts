/** The commands of the README and of the shop, in a fresh clone, lead to the results they show. */
// @module-tag long
// @module-tag outside
import { it } from 'vitest';
import { cloneTo, INSTALL_LIMIT, registryAnswers } from '../package/installed.fixture.ts';
import { expectStepsToWork, temporaryFolder, WALKTHROUGH_LIMIT } from './reader.fixture.ts';
import { stepsOf, WALKTHROUGHS } from './walkthrough.fixture.ts';

it.runIf(registryAnswers)(
  'leads from a clone to the failover, and takes the shop from red to green',
  { timeout: INSTALL_LIMIT + WALKTHROUGH_LIMIT },
  async ({ expect, signal }) => {
    const clone = temporaryFolder();
    cloneTo(clone);
    const [quickstart] = await expectStepsToWork(
      [...stepsOf('README.md'), ...stepsOf(WALKTHROUGHS.shop)],
      { clone, signal },
    );
    expect(quickstart).toMatch(/^ overlap +!/m);
  },
);
