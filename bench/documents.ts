/**
 * Times the races of one request on MongoDB with 10,000 documents, and with ten times as many. It
 * needs a build, `mongod`, and the machine to itself.
 *
 *     node bench/documents.ts
 *
 * The request changes one document of that collection, and has a race. The time is that of the whole
 * command.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { invoke } from './harness/product.ts';

const DOCUMENTS = 10_000;
const WALLET = fileURLToPath(new URL('../tests/services/mongodb/wallet.mjs', import.meta.url));
const SERVERS = {
  'replica set': ['--on', 'mongodb'],
  standalone: [
    ...['--server', 'mongod --bind_ip {host} --port {port} --dbpath {folder} --nounixsocket'],
    ...['--env', 'MONGODB_URL=mongodb://{server}/app'],
  ],
};
const scratch = mkdtempSync(join(tmpdir(), 'bench-documents-'));

const secondsFor = async (servers: readonly string[], documents: number): Promise<number> => {
  const began = performance.now();
  const { stdout, stderr, exitCode } = await invoke({
    folder: mkdtempSync(join(scratch, 'test-')),
    signal: new AbortController().signal,
    args: [
      ...['test', '--races-only', '--infra', 'local', ...servers, '--request', 'POST /pay'],
      ...['--setup', `node '${WALLET}' seed ${documents}`, '--', 'node', WALLET],
    ],
  });
  if (exitCode !== 1) throw new Error(`the test ended with ${exitCode}:\n${stderr}${stdout}`);
  return (performance.now() - began) / 1_000;
};

try {
  for (const [name, servers] of Object.entries(SERVERS)) {
    const few = await secondsFor(servers, DOCUMENTS);
    const many = await secondsFor(servers, 10 * DOCUMENTS);
    console.log(
      `${name}: ${few.toFixed(1)} and ${many.toFixed(1)} s (${(many / few).toFixed(1)} times)`,
    );
  }
} finally {
  rmSync(scratch, { recursive: true, force: true });
}
