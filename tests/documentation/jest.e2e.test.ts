/** The tests for jest in docs/guides/in-a-test-suite.md. jest comes from the registry. */
// @module-tag nightly
// @module-tag long
// @module-tag outside
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { INSTALL_LIMIT, npmInstall } from '../package/installed.fixture.ts';
import { makeTestProject, patientExamples } from './test-suite.fixture.ts';

const [example = ''] = patientExamples('js');

it('find a lock that fails, and that orders are shipped once', {
  timeout: INSTALL_LIMIT,
}, async (context) => {
  using project = makeTestProject({ 'orders.test.js': example });
  const tools = join(project.folder, 'tools');
  npmInstall(tools, ['jest@30.5.2'], context);
  const words = [
    join(tools, 'node_modules', 'jest', 'bin', 'jest.js'),
    '--rootDir',
    project.folder,
  ];
  const printed = await project.run(words, {
    uniqueShipments: true,
    NODE_OPTIONS: '--experimental-vm-modules',
  });
  expect(printed).toMatch(/LockFailedError: .*\n\s*failover on lock\.mjs\n\s*Verdict: NOT SAFE/);
  expect(printed).toContain('✓ orders are not shipped twice');
  expect(printed).toContain('Tests:       1 failed, 1 passed, 2 total');
});
