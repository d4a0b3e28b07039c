/** Reads `clients.yaml` as rows: one client on one setup, with its defaults or our settings. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { z } from 'zod';
import { CLIENTS, type ClientId, type Setup } from '../../src/model/clients/clients.ts';
import type { Settings } from '../../src/model/clients/remedy.ts';
import { digestOf, recipeSchema, sourcePath } from '../harness/build-worker.ts';
import { linesOf, onlyVariant } from './variants.ts';

/** How a client finds the primary. */
const modeSchema = z.enum(['address', 'sentinel', 'cluster']);
export type Mode = z.output<typeof modeSchema>;

const clientSchema = z.strictObject({
  id: z.enum(Object.keys(CLIENTS) as ClientId[]),
  version: z.string(),
  language: z.string(),
  /** Its program also runs as a worker beside the web service. */
  isQueue: z.boolean().default(false),
  worker: recipeSchema,
  notes: z.partialRecord(modeSchema, z.string()),
});
export type Client = z.output<typeof clientSchema>;

interface Servers {
  readonly setup: Setup;
  /** The value of `--on`. */
  readonly on: string;
  readonly mode: Mode;
}

const SERVERS: Record<'redis' | 'postgresql', readonly Servers[]> = {
  redis: [
    { setup: 'managed', on: 'managed', mode: 'address' },
    { setup: 'sentinel', on: 'sentinel', mode: 'sentinel' },
    { setup: 'cluster', on: 'cluster', mode: 'cluster' },
    { setup: 'single', on: 'single', mode: 'address' },
  ],
  postgresql: [
    { setup: 'postgresql', on: 'postgresql', mode: 'address' },
    { setup: 'single', on: 'postgresql-single', mode: 'address' },
  ],
};

export const FORMS = ['defaults', 'settings'] as const;
export type Form = (typeof FORMS)[number];

export interface Row extends Servers {
  /** Such as `ioredis.cluster.defaults`. */
  readonly name: string;
  readonly client: Client;
  readonly form: Form;
  /** The program's argument. */
  readonly variant: string;
  /** Changes with the packages, and with the code that this row runs. */
  readonly digest: string;
}

/** The two rows of one client on one setup. */
export interface Pair extends Servers {
  readonly client: Client;
  readonly settings: Required<Settings>;
  readonly rows: Readonly<Record<Form, Row>>;
}

const pairsOf = (client: Client): Pair[] => {
  const { id, version, language, worker, notes } = client;
  const [program = '', ...imports] = worker.sources.map((source) =>
    readFileSync(sourcePath(source), 'utf8'),
  );
  return SERVERS[CLIENTS[id].product].flatMap((servers) => {
    const note = notes[servers.mode];
    if (note === undefined) return [];
    const rowOf = (form: Form): Row => {
      const variant = `${servers.mode}-${form}`;
      const digest = digestOf([version, worker.with, onlyVariant(program, variant), imports]);
      return { ...servers, name: `${id}.${servers.setup}.${form}`, client, form, variant, digest };
    };
    const rows = { defaults: rowOf('defaults'), settings: rowOf('settings') };
    const lines = linesOf(program, rows.settings.variant);
    return { ...servers, client, rows, settings: { lines, language, note } };
  });
};

export const readPairs = (): Pair[] =>
  z
    .array(clientSchema)
    .parse(parse(readFileSync(join(import.meta.dirname, 'clients.yaml'), 'utf8')))
    .flatMap(pairsOf);

/** Without the decorations of Go and Maven, as in `v9.24.1` and `7.9.0.RELEASE`. */
export const plainVersion = ({ version }: Client): string => version.replace(/^v|\.RELEASE$/g, '');
