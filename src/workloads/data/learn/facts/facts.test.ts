/** Properties of the facts, on generated schemas and generated lists of writes. */

import { createHash } from 'node:crypto';
import { describe, expect } from 'vitest';
import { itForSeeds } from '../../../../model/seeds.fixture.ts';
import type { TableRow } from '../../../../model/table-changes.ts';
import { agreementOf, differingFacts, listOfFacts } from './facts.ts';
import { rowChangesOf } from './row-changes.ts';

const NOW = Date.UTC(2030, 0, 1);
const PERIOD = { from: NOW, to: NOW + 60_000 };
const COLUMNS = ['count', 'token', 'seen_at', 'due_at', 'cart', 'devices', 'owner_id'] as const;
const OLD_ROWS = 3;
const SEEDS = { quick: 6, full: 40 };

type Column = (typeof COLUMNS)[number];

/** Without a column, it inserts a row. */
interface Write {
  readonly table: number;
  readonly row: number;
  readonly column?: Column;
}

const diceOf = (seed: string) => {
  let thrown = 0;
  return (sides: number): number => {
    thrown += 1;
    return createHash('md5').update(`${seed} ${thrown}`).digest().readUInt32BE() % sides;
  };
};

/** No two of its writes go to the same cell, so none can hide the loss of another. */
const programOf = (seed: number) => {
  const roll = diceOf(`${seed}`);
  const schema = [0, 1, 2].map(() => ({
    hasUuids: roll(2) === 0,
    columns: COLUMNS.filter((column) => column === 'token' || roll(3) > 0),
  }));
  const writes = schema.flatMap(({ columns }, table) =>
    [0, 1, 2].flatMap((row): Write[] =>
      [{ table, row }, ...columns.map((column) => ({ table, row, column }))].filter(
        () => roll(6) === 0,
      ),
    ),
  );
  return { schema, writes: [{ table: 0, row: 0 }, ...writes] };
};

type Start = 'the setup' | 'a preparation' | 'fresh servers';

/** Plays the writes, with the ids, times and tokens that `naming` gives. */
const play = ({ schema, writes }: ReturnType<typeof programOf>, start: Start, naming: number) => {
  let roll = diceOf(start === 'the setup' ? 'setup' : `old ${naming}`);
  const token = () => `${roll(2 ** 31).toString(36)}-${roll(2 ** 31).toString(36)}`;
  const time = (days = 0) => new Date(NOW + days * 86_400_000 + 1 + roll(50_000)).toISOString();
  const lastIds = schema.map(() => (start === 'a preparation' ? 20 * naming : 0));
  const tables: TableRow[][] = schema.map(() => []);
  const valueIn = (column: Column, row: number, old?: string | null): string | null =>
    ({
      count: () => `${Number(old ?? 0) + 1}`,
      token,
      seen_at: time,
      due_at: () => time(old ? 60 : 30),
      cart: () =>
        JSON.stringify({
          at: time(),
          lines: [...JSON.parse(old ?? '{"lines":[]}').lines, { id: token() }],
        }),
      devices: () => JSON.stringify({ ...JSON.parse(old ?? '{}'), [token()]: { at: time() } }),
      owner_id: () => (old ? tables[0]?.[OLD_ROWS] : tables[0]?.[row])?.['id'] ?? '0',
    })[column]();
  const insert = (table: number, row: number, gap = 0) => {
    const { hasUuids, columns } = schema[table] as (typeof schema)[number];
    lastIds[table] = Number(lastIds[table]) + 1 + gap;
    const values = Object.fromEntries(columns.map((column) => [column, valueIn(column, row)]));
    tables[table]?.push({
      id: hasUuids ? token() : `${lastIds[table]}`,
      name: `row ${row}`,
      ...values,
    });
  };
  for (const table of schema.keys()) for (const row of [0, 1, 2]) insert(table, row);
  const before = tables.map((rows) => [...rows]);
  roll = diceOf(`new ${naming}`);
  // On fresh servers every repeat draws the same ids, and only a trial leaves gaps.
  const gap = start === 'fresh servers' && naming < 6 ? 0 : 7 * naming;
  for (const { table, row, column } of writes) {
    const rows = tables[table] as TableRow[];
    if (column) rows[row] = { ...rows[row], [column]: valueIn(column, row, rows[row]?.[column]) };
    else insert(table, row, gap + (naming < 6 ? 0 : roll(3)));
  }
  const changesFrom = (old: TableRow[][], latest: TableRow[][]) =>
    rowChangesOf(
      latest.map((rows, at) => ({
        table: `t${at}`,
        key: ['id'],
        references: { owner_id: 't0' },
        added: rows.filter((row) => !old[at]?.includes(row)).sort(() => roll(3) - 1),
        removed: old[at]?.filter((row) => !rows.includes(row)) ?? [],
      })),
    );
  const prepared = start === 'a preparation' ? changesFrom([], before) : [];
  return { changes: changesFrom(before, tables), prepared };
};

describe.each<Start>(['the setup', 'a preparation', 'fresh servers'])(
  'on rows from %s',
  (start) => {
    const caseOf = (seed: number) => {
      const program = programOf(seed);
      const repeats = [0, 1, 2, 3, 4, 5].map((naming) => play(program, start, naming));
      const { factsOf } = agreementOf([repeats], PERIOD);
      const sample = factsOf(play(program, start, 0), PERIOD);
      const differencesWith = (writes: Write[], naming = 6) =>
        listOfFacts(
          differingFacts(sample, factsOf(play({ ...program, writes }, start, naming), PERIOD)),
        );
      return { seed, writes: program.writes, differencesWith };
    };

    itForSeeds('renaming the generated values never makes a difference', SEEDS, (seeds) => {
      for (const { seed, writes, differencesWith } of seeds.map(caseOf)) {
        for (const naming of [6, 7, 8])
          expect(differencesWith(writes, naming), `seed ${seed}`).toEqual([]);
      }
    });

    itForSeeds('losing one write always does', SEEDS, (seeds) => {
      for (const { seed, writes, differencesWith } of seeds.map(caseOf)) {
        const unseen = writes.filter(
          (lost) => differencesWith(writes.filter((write) => write !== lost)).length === 0,
        );
        expect(unseen, `seed ${seed}`).toEqual([]);
      }
    });
  },
);
