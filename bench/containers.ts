/**
 * Times `test` on an application of a web process and a worker, as processes and in the containers
 * of a compose file, and checks that both get the same findings. It needs a build, a Docker engine
 * with the images of `redlock-chaos images`, and the machine to itself.
 *
 *     npx tsx bench/containers.ts
 *
 * The application is the bicycle rental of tests/services/roles: once with its three bugs, and once
 * fixed. Its images are built before the clock starts.
 */
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { lookForCompose } from '../src/servers/runtime/stack/compose-program.ts';
import {
  COMPOSE_ENVIRONMENT,
  type Files,
  filesOf,
  openImages,
  rentalInContainers,
} from '../tests/services/compose/projects.fixture.ts';
import { env, invoke, ROOT } from './harness/product.ts';

const scratch = mkdtempSync(join(tmpdir(), 'bench-containers-'));

const projectOf = (name: string, files: Files): string => {
  const folder = join(scratch, name);
  mkdirSync(folder);
  for (const [file, text] of Object.entries(files)) writeFileSync(join(folder, file), text);
  return folder;
};

const measure = async (cwd: string, ...options: string[]) => {
  const began = performance.now();
  const { stdout, stderr, exitCode } = await invoke({
    folder: join(scratch, 'output'),
    cwd,
    signal: new AbortController().signal,
    args: ['test', ...options],
  });
  if (exitCode > 1) throw new Error(`the test ended with ${exitCode}:\n${stderr}${stdout}`);
  const bugs = [...stderr.matchAll(/^Bug after .*\((\S+)\)\.$/gm)].map(([, name]) => name);
  return { seconds: (performance.now() - began) / 1_000, bugs: bugs.sort().join(', ') || 'none' };
};

try {
  await using _ = await openImages();
  Object.assign(env, COMPOSE_ENVIRONMENT);
  const processes = projectOf('processes', filesOf(join(ROOT, 'tests/services/roles')));
  symlinkSync(join(ROOT, 'node_modules'), join(processes, 'node_modules'));
  const containers = projectOf('containers', rentalInContainers());
  const [compose = 'docker-compose', ...words] = lookForCompose() ?? [];
  execFileSync(compose, [...words, 'build'], { cwd: containers, env, stdio: 'ignore' });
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
