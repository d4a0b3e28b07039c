/** Reads `clients.yaml` as rows: one client on one setup, with its defaults or our settings. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { z } from 'zod';
import type { ClientNeed } from '../../src/model/clients/client-needs.ts';
import { CLIENTS, type ClientId, type Setup } from '../../src/model/clients/clients.ts';
import { FORMS, type Settings } from '../../src/model/clients/remedy.ts';
import { FAILOVER_IDS, type FailoverId, isInterruption } from '../../src/model/failovers.ts';
import type { Millis } from '../../src/model/time.ts';
import type { TopologyKind } from '../../src/model/topology.ts';
import { digestOf, recipeSchema, sourcePath } from '../harness/build-worker.ts';
import { HARMS, type Harm } from './harms.ts';
import { linesOf, onlyVariant, parametersOf } from './variants.ts';

/** How a client finds the primary. */
const modeSchema = z.enum(['address', 'sentinel', 'cluster']);
export type Mode = z.output<typeof modeSchema>;

const clientIdSchema = z.enum(Object.keys(CLIENTS) as ClientId[]);

/** The only kinds that are played. Default: all. */
const failoversSchema = z.array(z.enum(FAILOVER_IDS)).optional();

const proposalSchema = z.strictObject({
  form: z.enum(FORMS).default('code'),
  /** Ends the names of its rows and of its variant. Default: by its form. */
  row: z.string().optional(),
  failovers: failoversSchema,
  /** What it sets explicitly, so that it can help even where the benchmark's defaults recover. */
  meets: z.array(z.enum(['time-out', 'watch-subscription'])).default([]),
  note: z.string(),
  /** For each harm that the settings can do to the data, the sentences that end the note. */
  harms: z.partialRecord(z.enum(HARMS), z.string().min(1)).default({}),
  /** By client: its oldest release that has all these settings. */
  since: z.partialRecord(clientIdSchema, z.string()).default({}),
});

const adviceSchema = z.union([
  z.literal('no-settings').transform(() => []),
  proposalSchema.transform((proposal) => [proposal]),
  z.array(proposalSchema),
]);

const clientSchema = z.strictObject({
  id: clientIdSchema,
  version: z.string(),
  language: z.string(),
  /** Its program also runs as a worker beside the web service. */
  isQueue: z.boolean().default(false),
  worker: recipeSchema,
  stallSeconds: z.number().default(8),
  failovers: failoversSchema,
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

const ROW_FORMS = { code: 'settings', url: 'url', django: 'django' } as const;

export interface Row extends Servers {
  /** Such as `ioredis.cluster.defaults`. */
  readonly name: string;
  readonly client: Client;
  /** The end of its name, such as `defaults`, `settings` or `url`. */
  readonly form: string;
  /** Undefined if it plays all kinds. */
  readonly failovers: readonly FailoverId[] | undefined;
  /** The program's argument. */
  readonly variant: string;
  /** Changes with the packages, and with the code that this row runs. */
  readonly digest: string;
}

/** Our settings for one mode of a client, with the row that measures them. */
export interface Proposal {
  readonly row: Row;
  readonly settings: Required<Settings>;
  readonly meets: readonly ClientNeed[];
  /** The harms to the data that its note admits. */
  readonly declaredHarms: readonly Harm[];
}

/** One client on one setup, with its defaults and with our settings. */
export interface Pair extends Servers {
  readonly client: Client;
  readonly defaults: Row;
  /** The safest comes first. Empty where the defaults recover from every failover. */
  readonly proposals: readonly Proposal[];
}

export const rowsOf = ({ defaults, proposals }: Pair): Row[] => [
  defaults,
  ...proposals.map(({ row }) => row),
];

/** The value of `--only`. */
export const onlyOf = ({ failovers, setup }: Row): string =>
  failovers
    ?.filter((id) => isInterruption(id) === (setup === 'single'))
    .map((id) => `recovery/${id}`)
    .join(',') ?? 'recovery';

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
    const rowOf = (form: string, failovers = client.failovers): Row => {
      const variant = `${servers.mode}-${form}`;
      const digest = digestOf([version, worker.with, onlyVariant(program, variant), imports]);
      const name = `${id}.${servers.setup}.${form}`;
      return { ...servers, name, client, form, failovers, variant, digest };
    };
    const proposals = advice.map((proposal): Proposal => {
      const { form, note, harms, since, meets } = proposal;
      const row = rowOf(proposal.row ?? ROW_FORMS[form], proposal.failovers);
      const source =
        form === 'url'
          ? { lines: [parametersOf(program, row.variant)], language: 'text' }
          : { lines: linesOf(program, row.variant), language };
      const settings = { ...source, form, since, note: [note, ...Object.values(harms)].join(' ') };
      return { row, settings, meets, declaredHarms: HARMS.filter((harm) => harm in harms) };
    });
    return [{ ...servers, client, defaults: rowOf('defaults'), proposals }];
  });
};

export const readPairs = (): Pair[] =>
  z
    .array(clientSchema)
    .parse(parse(readFileSync(join(import.meta.dirname, 'clients.yaml'), 'utf8')))
    .flatMap(pairsOf);

/** Without the decorations of Go and Maven, as in `v9.24.1` and `7.9.0.RELEASE`. */
export const plainVersion = ({ version }: Client): string => version.replace(/^v|\.RELEASE$/g, '');

/** The newest result of the row. One that was measured with other code or packages is void. */
export const resultOf = <Stored extends { subject: string; digest: string }>(
  row: Row,
  results: readonly Stored[],
): Stored | undefined =>
  results.findLast(({ subject, digest }) => subject === row.name && digest === row.digest);

/** What the tables call a proposal. */
export const labelOf = ({ settings: { form, lines } }: Proposal): string =>
  ({ code: 'our settings', url: `\`${lines[0]}\``, django: "in Django's settings" })[form];
