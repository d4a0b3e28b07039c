/** Reads `clients.yaml` as rows: one client on one setup, with its defaults or our settings. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { z } from 'zod';
import { CLIENTS, type ClientId, type Setup } from '../../src/model/clients/clients.ts';
import type { Settings } from '../../src/model/clients/remedy.ts';
import type { Millis } from '../../src/model/time.ts';
import type { TopologyKind } from '../../src/model/topology.ts';
import { digestOf, recipeSchema, sourcePath } from '../harness/build-worker.ts';
import { HARMS, type Harm } from './harms.ts';
import { linesOf, onlyVariant } from './variants.ts';

/** How a client finds the primary. */
const modeSchema = z.enum(['address', 'sentinel', 'cluster']);
export type Mode = z.output<typeof modeSchema>;

const adviceSchema = z.union([
  z.literal('no-settings'),
  z.strictObject({
    note: z.string(),
    /** For each harm that the settings can do to the data, the sentences that end the note. */
    harms: z.partialRecord(z.enum(HARMS), z.string().min(1)).default({}),
  }),
]);

const clientSchema = z.strictObject({
  id: z.enum(Object.keys(CLIENTS) as ClientId[]),
  version: z.string(),
  language: z.string(),
  /** Its program also runs as a worker beside the web service. */
  isQueue: z.boolean().default(false),
  worker: recipeSchema,
  stallSeconds: z.number().default(8),
  modes: z.partialRecord(modeSchema, adviceSchema),
});
export type Client = z.output<typeof clientSchema>;

interface Servers {
  readonly setup: Setup;
  /** The value of `--on`. */
  readonly on: TopologyKind;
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

type Form = 'defaults' | 'settings';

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

/** Our settings for one mode of a client, with the row that measures them. */
interface Proposal {
  readonly row: Row;
  readonly settings: Required<Settings>;
  /** The harms to the data that its note admits. */
  readonly declaredHarms: readonly Harm[];
}

/** One client on one setup, with its defaults and with our settings. */
export interface Pair extends Servers {
  readonly client: Client;
  readonly defaults: Row;
  /** Absent where the defaults recover from every failover. */
  readonly proposal?: Proposal;
}

export const rowsOf = ({ defaults, proposal }: Pair): Row[] =>
  proposal ? [defaults, proposal.row] : [defaults];

/** A stall needs no replica, so one server stands for all setups that have a single address. */
export const hasDataCheck = ({ mode, setup }: Servers): boolean =>
  mode !== 'address' || setup === 'single';

export const stallOf = ({ stallSeconds }: Client): Millis => stallSeconds * 1_000;

const pairsOf = (client: Client): Pair[] => {
  const { id, version, language, worker, modes } = client;
  const [program = '', ...imports] = worker.sources.map((source) =>
    readFileSync(sourcePath(source), 'utf8'),
  );
  return SERVERS[CLIENTS[id].product].flatMap((servers): Pair[] => {
    const advice = modes[servers.mode];
    if (advice === undefined) return [];
    const rowOf = (form: Form): Row => {
      const variant = `${servers.mode}-${form}`;
      const digest = digestOf([version, worker.with, onlyVariant(program, variant), imports]);
      return { ...servers, name: `${id}.${servers.setup}.${form}`, client, form, variant, digest };
    };
    const pair = { ...servers, client, defaults: rowOf('defaults') };
    if (advice === 'no-settings') return [pair];
    const row = rowOf('settings');
    const note = [advice.note, ...Object.values(advice.harms)].join(' ');
    const settings = { lines: linesOf(program, row.variant), language, note };
    const declaredHarms = HARMS.filter((harm) => harm in advice.harms);
    return [{ ...pair, proposal: { row, settings, declaredHarms } }];
  });
};

export const readPairs = (): Pair[] =>
  z
    .array(clientSchema)
    .parse(parse(readFileSync(join(import.meta.dirname, 'clients.yaml'), 'utf8')))
    .flatMap(pairsOf);

/** Without the decorations of Go and Maven, as in `v9.24.1` and `7.9.0.RELEASE`. */
export const plainVersion = ({ version }: Client): string => version.replace(/^v|\.RELEASE$/g, '');
