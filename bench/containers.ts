/**
 * Times `test` on an application of a web process and a worker, as processes and in the containers
 * of a compose file, and checks that both get the same findings. It needs a build, a Docker engine
 * with the images of `redlock-chaos images`, and the machine to itself.
 *
 *     node bench/containers.ts
 *
 * The application is the bicycle rental of tests/services/roles: once with its three bugs, and once
 * fixed. Its images are built before the clock starts.
 */
import { mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { filesOf } from '../tests/services/compose/projects.fixture.ts';
import { buildRental, writeProject } from './harness/compose-project.ts';
import { announcedIn } from './harness/observation.ts';
import { invoke, ROOT } from './harness/product.ts';

const scratch = mkdtempSync(join(tmpdir(), 'bench-containers-'));

const measure = async (cwd: string, ...options: string[]) => {
  const began = performance.now();
  const { stdout, stderr, exitCode } = await invoke({
    folder: join(scratch, 'output'),
    cwd,
    signal: new AbortController().signal,
    args: ['test', ...options],
  });
  if (exitCode > 2) throw new Error(`the test ended with ${exitCode}:\n${stderr}${stdout}`);
  const bugs = announcedIn(stderr).map(({ cause }) => cause);
  return { seconds: (performance.now() - began) / 1_000, bugs: bugs.sort().join(', ') || 'none' };
};

try {
  const processes = join(scratch, 'processes');
  writeProject(processes, filesOf(join(ROOT, 'tests/services/roles')));
  symlinkSync(join(ROOT, 'node_modules'), join(processes, 'node_modules'));
  const containers = join(scratch, 'containers');
  await using _ = await buildRental(containers);
  for (const form of ['careless', 'job-table']) {
    const asProcesses = await measure(processes, '--infra', 'local', '--env', `FORM=${form}`);
    const inContainers = await measure(containers, '--env', `FORM=${form}`);
    if (inContainers.bugs !== asProcesses.bugs) {
      throw new Error(`${form}: ${asProcesses.bugs} as processes, but ${inContainers.bugs}`);
    }
    const ratio = inContainers.seconds / asProcesses.seconds;
    console.log(
      `${form}: ${asProcesses.seconds.toFixed(0)} s as processes, ${inContainers.seconds.toFixed(0)} s in containers (${ratio.toFixed(2)} times); bugs in both: ${asProcesses.bugs}`,
    );
  }
} finally {
  rmSync(scratch, { recursive: true, force: true });
}
