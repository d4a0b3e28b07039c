/**
 * `npm run bench:services`: gives each service of this folder the README's command, as its team
 * would. It keeps each answer, and says whether its exit code is the one that `answers.yaml` asks for.
 */
import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Command } from 'commander';
import { parse } from 'yaml';
import { z } from 'zod';
import { wholeNumber } from '../../src/model/options/parsers.ts';
import { choose, each, exitOnError, interruption, type SharedFlags } from '../harness/benchmark.ts';
import { CACHE, digestOf, once } from '../harness/build-worker.ts';
import { identifyBuild, invoke, ROOT } from '../harness/product.ts';
import { conditionsSince, storeResult } from '../harness/results.ts';

const SUITE = 'services';

const serviceSchema = z.object({ name: z.string(), bug: z.string().nullable() });
type Service = z.output<typeof serviceSchema>;

/** By the file that lists a service's dependencies. */
const INSTALLERS = {
  'package-lock.json': 'npm ci --silent',
  'requirements.txt': 'python3 -m venv .venv && .venv/bin/pip install -q -r requirements.txt',
  'go.mod': 'go build -buildvcs=false -o app .',
};

/** @returns the folder of the installed copy */
const install = ({ name }: Service): string => {
  const folder = join(CACHE, SUITE, name);
  cpSync(join(import.meta.dirname, name), folder, { recursive: true });
  for (const [file, command] of Object.entries(INSTALLERS)) {
    if (!existsSync(join(folder, file))) continue;
    // A Go service is compiled from its sources, so it is built each time.
    const digest =
      file === 'go.mod' ? String(Date.now()) : readFileSync(join(folder, file), 'utf8');
    once(join(folder, '.installed'), digestOf(digest), () => {
      execFileSync('sh', ['-c', command], { cwd: folder, stdio: ['ignore', 2, 2] });
    });
  }
  return folder;
};

/** An instance that stays stuck ends the test with 2, and wrong data with 1. */
const isRightExitCode = ({ bug }: Service, exitCode: number): boolean =>
  bug === null ? exitCode === 0 : exitCode === 1 || exitCode === 2;

const main = async (
  names: readonly string[],
  flags: Pick<SharedFlags, 'parallel' | 'infra' | 'buildOnly'>,
): Promise<void> => {
  const all = z
    .array(serviceSchema)
    .parse(parse(readFileSync(join(import.meta.dirname, 'answers.yaml'), 'utf8')));
  const services = choose(all, names, ({ name }) => [name, name.slice(0, 2)]);
  const folders = new Map(services.map((service) => [service, install(service)]));
  if (flags.buildOnly) return;
  const build = identifyBuild();
  const results = join(import.meta.dirname, 'results.jsonl');
  await each(services, flags.parallel, async (service) => {
    const start = performance.now();
    const folder = join(ROOT, '.redlock-chaos', 'bench', SUITE, service.name);
    const { stdout, exitCode } = await invoke({
      args: ['run', '--scenario', 'failover', '--infra', flags.infra],
      folder,
      cwd: folders.get(service) ?? folder,
      signal: interruption.signal,
    });
    writeFileSync(join(folder, 'answer.txt'), stdout);
    const result = { subject: service.name, build, ...conditionsSince(start), exitCode };
    storeResult(results, result);
    const isRight = isRightExitCode(service, exitCode);
    if (!isRight) process.exitCode = 1;
    console.log(
      `${service.name}, ${Math.round(result.took / 1_000)} s: exit code ${exitCode}, which is ${isRight ? 'right' : 'WRONG'}. Read ${join(folder, 'answer.txt')}`,
    );
  });
};

await exitOnError(
  new Command(`npm run bench:${SUITE} --`)
    .argument('[names...]', 'services such as 01-bookings, or their numbers; default: all')
    .option('--parallel <n>', 'commands at once', wholeNumber('--parallel'), 2)
    .option('--infra <where>', 'where the servers run', 'local')
    .option('--build-only', 'install the services, and end')
    .action(main)
    .parseAsync(),
);
