/** From `init` to the answer, in projects that install a real library. */
// @module-tag nightly
// @module-tag outside
// @sample redlock 5
import { execSync, spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';
import type { JsonDocument } from '../../../report/formats/json.ts';
import { BIN } from '../../command.fixture.ts';
import { expectRuns } from '../../expect-run.fixture.ts';
import { useWorkingFolder } from '../../working-folder.fixture.ts';
import { type Files, packageJson, writeProject } from '../folder.fixture.ts';

useWorkingFolder();

const redlockChaos = (...words: string[]) =>
  spawnSync(process.execPath, [BIN, ...words], { encoding: 'utf8', maxBuffer: 2 ** 26 });

const answerOf = (...words: string[]): JsonDocument => {
  const { stdout, stderr } = redlockChaos('run', ...words, '--infra', 'local', '--json');
  expect(stdout, stderr).not.toBe('');
  return JSON.parse(stdout);
};

const REDSYNC = 'github.com/go-redsync/redsync/v4';

it.each<[string, Files, string]>([
  [
    'redlock 5 in a service',
    { 'package.json': packageJson({ start: 'node server.js' }) },
    'npm install --no-audit --no-fund redlock@5.0.0-beta.2 ioredis@5',
  ],
  [
    'redsync, which must be built',
    {
      'shop.go': `package shop\n\nimport _ "${REDSYNC}/redis/goredis/v9"\nimport _ "${REDSYNC}"\n`,
    },
    `go mod init shop && go get ${REDSYNC}@v4.13.0 && go build -mod=mod .`,
  ],
])('tests %s on five nodes, and counts one if it gets only one', (_, files, install) => {
  writeProject(files);
  execSync(install, { stdio: 'pipe' });
  expect(redlockChaos('init').status).toBe(0);

  const onFive = answerOf('baseline', '--retries', '0');
  expectRuns(onFive.runs, [{ verdict: 'holds', redlockNodes: 5 }]);

  const onOne = answerOf('baseline', '--retries', '0', '--on', 'single');
  expectRuns(onOne.runs, [{ verdict: 'holds', redlockNodes: 1 }]);
});
