/**
 * The guide for a compose project leads from an empty folder to the answers that it shows. Its
 * public images are replaced by stand-ins, so that no registry is needed.
 */
// The guide's whole test has the default time limit, and needs half of it on two idle cores.
// @module-tag alone
// @module-tag nightly
import { join } from 'node:path';
import { it } from 'vitest';
import { engineAnswers } from '../../src/servers/runtime/docker/engine.ts';
import { lookForCompose } from '../../src/servers/runtime/stack/compose-program.ts';
import { COMPOSE_ENVIRONMENT, filesOf, openImages } from '../services/compose/projects.fixture.ts';
import { ROOT } from './pages.fixture.ts';
import { expectStepsToWork, WALKTHROUGH_LIMIT } from './reader.fixture.ts';
import { saveStep, stepsOf, WALKTHROUGHS } from './walkthrough.fixture.ts';

it.runIf(lookForCompose() && (await engineAnswers()))(
  `${WALKTHROUGHS.compose} goes from red to green`,
  { timeout: WALKTHROUGH_LIMIT },
  async ({ signal }) => {
    await using _images = await openImages();
    const files = filesOf(join(ROOT, 'starters/compose'));
    const useStandIns = ['Dockerfile', 'compose.yaml'].map((name) =>
      saveStep(name, files[name] ?? ''),
    );
    const steps = stepsOf(WALKTHROUGHS.compose).flatMap((step) =>
      step.command.includes('init compose') ? [step, ...useStandIns] : [step],
    );
    await expectStepsToWork(steps, { docker: COMPOSE_ENVIRONMENT, signal });
  },
);
