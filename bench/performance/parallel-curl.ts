/**
 * Looks for a race as a developer would without redlock-chaos: it sends the same request to two
 * instances with two `curl` commands at once, and checks the data with a query. The service is the
 * box office of bench/classic-bugs/data.
 */
import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { promisify } from 'node:util';
import pg from 'pg';
import { startServers } from '../../src/index.ts';
import { freePorts } from '../../src/servers/runtime/docker/port-access.ts';
import { BOX_OFFICE, INVARIANTS } from '../classic-bugs/data/rows.ts';
import { env } from '../harness/product.ts';

const ROUNDS = 200;

const RESET = 'TRUNCATE tickets, redemptions; UPDATE shows SET seats = 500, token = 0';

export interface CurlResult {
  readonly rounds: number;
  /** How many of the rounds left the data wrong. */
  readonly wrongRounds: number;
  /** Milliseconds from the start of the servers to the end of the first wrong round. */
  readonly firstAfter?: number;
  /** Milliseconds for the servers and all rounds. */
  readonly took: number;
}

const run = promisify(execFile);

const stop = async (instance: ChildProcess): Promise<void> => {
  if (instance.kill('SIGKILL')) await once(instance, 'exit');
};

/** Resolves when the instance has answered a request. */
const startInstance = async (form: string, variables: NodeJS.ProcessEnv) => {
  const [port] = await freePorts(1);
  const url = `http://127.0.0.1:${port}/buy`;
  const instance = spawn(process.execPath, [BOX_OFFICE, form], {
    env: { ...variables, PORT: String(port) },
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  await run('curl', [
    '-s',
    '--retry',
    '20',
    '--retry-connrefused',
    '--retry-delay',
    '1',
    url,
  ]).catch(async (error: unknown) => {
    await stop(instance);
    throw error;
  });
  return { url, [Symbol.asyncDispose]: () => stop(instance) };
};

export const raceWithCurl = async (form: string, signal: AbortSignal): Promise<CurlResult> => {
  const start = performance.now();
  const elapsed = (): number => Math.round(performance.now() - start);
  process.env.PATH = env.PATH;
  await using redis = await startServers('single', { infra: 'local', signal });
  await using postgres = await startServers('postgresql-single', { infra: 'local', signal });
  const variables = { ...env, ...redis.env, ...postgres.env };
  await run(process.execPath, [BOX_OFFICE, 'migrate'], { env: variables });
  await using first = await startInstance(form, variables);
  await using second = await startInstance(form, variables);
  const database = new pg.Client(postgres.options);
  await database.connect();
  await using _ = { [Symbol.asyncDispose]: () => database.end() };

  const check = `SELECT ${INVARIANTS.map((query) => `(${query})`).join(' AND ')} AS is_right`;
  const bothAtOnce = `curl -s -X POST ${first.url} & curl -s -X POST ${second.url} & wait`;
  const wrongAfter: number[] = [];
  for (let round = 0; round < ROUNDS; round += 1) {
    await database.query(RESET);
    await run('sh', ['-c', bothAtOnce], { signal });
    const { rows } = await database.query(check);
    if (!rows[0].is_right) wrongAfter.push(elapsed());
  }
  const [firstAfter] = wrongAfter;
  return {
    rounds: ROUNDS,
    wrongRounds: wrongAfter.length,
    ...(firstAfter && { firstAfter }),
    took: elapsed(),
  };
};
