/** The starter `wallet` in a real failover under Sentinel. `bench/lesson` has all its defences. */
// @module-tag long
// @module-tag prepared
import { join } from 'node:path';
import { it } from 'vitest';
import { RunningCommand } from '../../../src/cli/command.fixture.ts';
import { InconclusiveRun, WrongVerdict } from '../../../src/cli/expect-run.fixture.ts';
import { ownLock, ownLocks } from '../../../src/cli/own-locks.fixture.ts';
import type { JsonDocument } from '../../../src/report/formats/json.ts';

const FOLDERS = {
  STARTER: join(import.meta.dirname, '../../../starters/wallet'),
  PACKAGES: join(ownLocks(), 'wallet', 'node_modules'),
};
/** Takes only the packages from the check's cache, since its copy of the starter may be old. */
const WITH_STARTER = ['sh', '-c', 'cp "$STARTER"/* . && ln -s "$PACKAGES" . && exec "$@"', 'sh'];
const TEST = ['test', '--json', '--retries', '0', '--infra', 'local', '--only', 'failover'];

const expectAnswer = async (defence: string, outcome: string, exitCode: number): Promise<void> => {
  const args = [...TEST, '--env', `DEFENCE=${defence}`];
  using command = new RunningCommand(args, FOLDERS, {}, WITH_STARTER);
  const { code, stdout, stderr } = await command.finished;
  if (stdout === '') throw new Error(stderr);
  const { questions, answer, failure }: JsonDocument = JSON.parse(stdout);
  if (failure !== undefined) throw new Error(failure);

  const failover = questions?.find(({ id }) => id === 'failover');
  const report = `exit code ${code}: ${answer?.headline}\nfailover: ${failover?.text}`;
  if (code === 3) throw new InconclusiveRun(report);
  if (code !== exitCode || failover?.outcome !== outcome) throw new WrongVerdict(report);
};

const { isBuilt } = ownLock('wallet');

it.runIf(isBuilt)('finds the bug of a balance that only a lock guards', { tags: ['quick'] }, () =>
  expectAnswer('lock', 'bug', 1),
);

it.runIf(isBuilt)('passes a balance with a version column', () =>
  expectAnswer('version', 'survives', 0),
);
