/**
 * What this machine lacks. The default check skips the tests that need it, and the full check
 * fails.
 */

import { measureLoad } from '../../src/cli/scheduling/machine-load.ts';
import { messageOf } from '../../src/model/errors.ts';
import { MYSQL_SERVERS } from '../../src/servers/kinds/mysql/real-mysql.fixture.ts';
import { KINDS } from '../../src/servers/kinds.ts';
import { checkLocalMode, lookForProgram } from '../../src/servers/runtime/programs.ts';

/** For Kubernetes, `tests/other-servers`, `--stack` and MySQL itself. */
const ONLY_IN_FULL = [
  'kube-apiserver',
  'mongod',
  'mariadbd',
  'nats-server',
  'docker-compose',
  ...MYSQL_SERVERS,
];

export const missingServers = (full: boolean): readonly string[] =>
  [...new Set([...KINDS.map(({ image }) => image.program), ...ONLY_IN_FULL])].filter(
    (name) => (full || !ONLY_IN_FULL.includes(name)) && !lookForProgram(name),
  );

/** Why no end-to-end test can run here; undefined if they can. */
export const obstacleToRuns = (): Promise<string | undefined> =>
  checkLocalMode().then(() => undefined, messageOf);

/** Every engine gets a copy of these images, so tests build the large ones themselves. */
export const imagesFor = (full: boolean): readonly string[] => [
  'redis',
  'toxiproxy',
  ...(full ? ['etcd', 'postgres', 'pgbouncer'] : []),
];

/** One measurement is so short that it may fall between two commands of a busy test. */
const MEASUREMENTS = 3;

export const isIdle = async (): Promise<boolean> => {
  const { signal } = new AbortController();
  for (let count = 0; count < MEASUREMENTS; count += 1) {
    if ((await measureLoad(signal)) !== 'idle') return false;
  }
  return true;
};
