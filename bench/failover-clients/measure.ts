/** Runs `test --only recovery` on the program of one row. */
import { join } from 'node:path';
import { recoveryTimeOf } from '../../src/judge/recovery/instance-figures.ts';
import { CLIENTS, type ClientProduct } from '../../src/model/clients/clients.ts';
import type { FailoverId } from '../../src/model/failovers.ts';
import { shellWords } from '../../src/model/shell-words.ts';
import type { RecoveryResult } from '../../src/model/stored/recovery-result.ts';
import type { Millis } from '../../src/model/time.ts';
import { type Miscount, miscountOf } from '../../src/model/work-count.ts';
import type { JsonDocument } from '../../src/report/formats/json.ts';
import { interruption } from '../harness/benchmark.ts';
import { invoke } from '../harness/product.ts';
import { conditionsSince, type Method, type RunConditions } from '../harness/results.ts';
import { programOf, type Row, resultOf, testsOf } from './rows.ts';
import { CREATE_TABLES } from './tables.ts';

/** How the instances of one row came through one failover. */
export interface Cell {
  readonly outcome: RecoveryResult['outcome'];
  /** The time of the slowest instance. Absent unless all have recovered. */
  readonly afterMillis?: Millis;
  readonly isSlow?: true;
  readonly hasCrashed?: true;
  /** The last errors of the instances that crashed. */
  readonly errors?: readonly string[];
  /** Confirmed work is missing, or more is stored than was sent. */
  readonly miscount?: Miscount;
  /** The test's own words. */
  readonly text: string;
}

/** A line of `results.jsonl`. */
export interface Result extends RunConditions, Pick<Method, 'options' | 'build'> {
  /** The row's name. */
  readonly subject: string;
  readonly digest: string;
  readonly cells: Partial<Record<FailoverId, Cell>>;
}

export const resultsOf = (row: Row, results: readonly Result[]): Result[] =>
  testsOf(row).flatMap((test) => resultOf(test, results) ?? []);

export const cellsOf = (row: Row, results: readonly Result[]): Result['cells'] =>
  Object.assign({}, ...resultsOf(row, results).map(({ cells }) => cells));

const countOf = ({ work }: RecoveryResult): Pick<Cell, 'miscount'> => {
  const miscount = miscountOf(work);
  return miscount ? { miscount } : {};
};

const recoveryOf = ({ outcome, isSlow, instances, text }: RecoveryResult): Cell => ({
  outcome,
  ...(outcome === 'recovered' && {
    afterMillis: recoveryTimeOf(instances),
  }),
  ...(isSlow && { isSlow }),
  ...(instances.some(({ crashes }) => crashes > 0) && {
    hasCrashed: true,
    errors: instances.flatMap(({ crashes, lastError }) => (crashes > 0 && lastError) || []),
  }),
  text,
});

export const cellOf = (recovery: RecoveryResult): Cell => ({
  ...recoveryOf(recovery),
  ...countOf(recovery),
});

const SETUP_COMMANDS: Partial<Record<ClientProduct, string[]>> = {
  postgresql: ['psql', '-c', CREATE_TABLES.join('; ')],
  mysql: ['node', join(import.meta.dirname, 'create-mysql-tables.ts')],
};

const argumentsOf = (row: Row): string[] => {
  const { client, on, variant } = row;
  const program = [programOf(row), variant];
  const setup = SETUP_COMMANDS[CLIENTS[client.id].product];
  const asRole = (role: string) => ['--process', `${role}=${shellWords([...program, role])}`];
  return [
    ...['--on', on, '--request', 'POST /orders'],
    ...(setup ? ['--setup', shellWords(setup)] : []),
    ...(client.isQueue ? ['web', 'worker'].flatMap(asRole) : ['--', ...program]),
  ];
};

/** @param folder keeps the runs and the output of each row */
export const measure = async (
  row: Row,
  method: Pick<Method, 'options' | 'build'>,
  folder: string,
): Promise<Result | { readonly error: string }> => {
  const start = performance.now();
  const { stdout, stderr } = await invoke({
    args: [
      'test',
      ...method.options,
      '--skip',
      'recovery/long-outage',
      '--json',
      ...argumentsOf(row),
    ],
    folder: join(folder, row.name),
    signal: interruption.signal,
  });
  const { runs = [], failure }: Partial<JsonDocument> = JSON.parse(stdout || '{}');
  const recoveries = runs.flatMap(({ recovery }) => recovery ?? []);
  if (failure !== undefined || recoveries.length === 0) {
    return { error: failure ?? stderr.trim().split('\n').slice(-3).join(' ') };
  }
  const cells = Object.fromEntries(
    recoveries.map((recovery) => [recovery.failover, cellOf(recovery)]),
  );
  return { subject: row.name, digest: row.digest, ...method, ...conditionsSince(start), cells };
};
