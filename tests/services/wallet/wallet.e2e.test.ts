/** The starter `wallet` in real failovers and pauses. `bench/lesson` has all its defences. */
// @module-tag long
// @module-tag prepared
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'vitest';
import { RunningCommand } from '../../../src/cli/command.fixture.ts';
import { InconclusiveRun, WrongVerdict } from '../../../src/cli/expect-run.fixture.ts';
import { ownLock, ownLocks } from '../../../src/cli/own-locks.fixture.ts';
import { hasServersFor } from '../../../src/locks/built-in/has-servers.fixture.ts';
import type { JsonDocument } from '../../../src/report/formats/json.ts';

const FOLDERS = {
  STARTER: join(import.meta.dirname, '../../../starters/wallet'),
  PACKAGES: join(ownLocks(), 'wallet', 'node_modules'),
};
/** Takes only the packages from the check's cache, since its copy of the starter may be old. */
const WITH_STARTER = ['sh', '-c', 'cp "$STARTER"/* . && ln -s "$PACKAGES" . && exec "$@"', 'sh'];
const TEST = ['test', '--json', '--retries', '0', '--infra', 'local'];

const EXIT_CODES = { bug: 1, survives: 0 };

const expectAnswer = async (
  on: string,
  situation: string,
  defence: string,
  outcome: keyof typeof EXIT_CODES,
): Promise<void> => {
  const args = [...TEST, '--on', on, '--only', situation, '--env', `DEFENCE=${defence}`];
  using command = new RunningCommand(args, FOLDERS, {}, WITH_STARTER);
  const { code, stdout, stderr } = await command.finished;
  if (stdout === '') throw new Error(stderr);
  const { questions, answer, failure }: JsonDocument = JSON.parse(stdout);
  if (failure !== undefined) throw new Error(failure);

  const question = questions?.find(({ id }) => id === situation);
  const report = `exit code ${code}: ${answer?.headline}\n${situation}: ${question?.text}`;
  if (code === 3) throw new InconclusiveRun(report);
  if (code !== EXIT_CODES[outcome] || question?.outcome !== outcome) throw new WrongVerdict(report);
};

const { isBuilt } = ownLock('wallet');

it.runIf(isBuilt)('finds the bug of a balance that only a lock guards', () =>
  expectAnswer('sentinel', 'failover', 'lock', 'bug'),
);

it.runIf(isBuilt)('passes a balance with a version column', () =>
  expectAnswer('sentinel', 'failover', 'version', 'survives'),
);

// A cache from before the wallet ran on ZooKeeper lacks its client.
const hasZookeeperClient = existsSync(join(FOLDERS.PACKAGES, 'node-zookeeper-client'));

describe.each([
  { on: 'etcd', canRun: hasServersFor('etcd') },
  { on: 'zookeeper', canRun: hasServersFor('zookeeper') && hasZookeeperClient },
  { on: 'consul', canRun: hasServersFor('consul') },
])('on $on', ({ on, canRun }) => {
  it.runIf(isBuilt && canRun)('finds that a pause takes the lock', { tags: ['nightly'] }, () =>
    expectAnswer(on, 'holder-paused', 'lock', 'bug'),
  );

  it.runIf(isBuilt && canRun)('passes its token in a failover', { tags: ['nightly'] }, () =>
    expectAnswer(on, 'failover', 'token-fence', 'survives'),
  );
});

it.runIf(isBuilt)('finds that a restart frees an advisory lock', { tags: ['nightly'] }, () =>
  expectAnswer('postgresql', 'server-restart', 'lock', 'bug'),
);

it.runIf(isBuilt)('passes an advisory lock in the transaction', { tags: ['nightly'] }, () =>
  expectAnswer('postgresql', 'server-restart', 'xact-lock', 'survives'),
);
