/** Reads `clients.yaml` as rows: one client on one setup, with its defaults or our settings. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { parse } from 'yaml';
import { z } from 'zod';
import type { ClientNeed } from '../../src/model/clients/client-needs.ts';
import {
  CLIENTS,
  type ClientId,
  type ClientProduct,
  type Setup,
} from '../../src/model/clients/clients.ts';
import { FORMS, type Settings } from '../../src/model/clients/remedy.ts';
import { FAILOVER_IDS, type FailoverId, isInterruption } from '../../src/model/failovers.ts';
import type { Millis } from '../../src/model/time.ts';
import type { TopologyKind } from '../../src/model/topology.ts';
import { buildWorker, digestOf, recipeSchema, sourcePath } from '../harness/build-worker.ts';
import { HARMS, type Harm } from './harms.ts';
import { CHECK_IDS, type CheckId } from './healthy/outcomes.ts';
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
  /** What the page calls it. Default: by its form. */
  label: z.string().optional(),
  failovers: failoversSchema,
  /** What it sets explicitly, so that it can help even where the benchmark's defaults recover. */
  meets: z.array(z.enum(['time-out', 'renew-pool', 'watch-subscription'])).default([]),
  /** For each check on a healthy server that they fail, a clause of the note's first sentence. */
  costs: z.partialRecord(z.enum([...CHECK_IDS, 'misuse']), z.string().min(1)).default({}),
  note: z.string(),
  /** For each harm that the settings can do to the data, the sentences that end the note. */
  harms: z.partialRecord(z.enum(HARMS), z.string().min(1)).default({}),
  /** By client: the oldest release on which the settings are measured, and so printed. */
  since: z.partialRecord(clientIdSchema, z.string()).default({}),
  /** The packages that those releases need in the place of the worker's `with`. */
  oldestWith: z.record(z.string(), z.string()).optional(),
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
  /** The project that pastes its lines for the checks on a healthy server. */
  healthy: z.strictObject({ source: z.string(), hasWorker: z.boolean().optional() }).optional(),
  stallSeconds: z.number().default(8),
  failovers: failoversSchema,
  modes: z.partialRecord(modeSchema, adviceSchema),
});
export type Client = z.output<typeof clientSchema>;

interface Servers {
  readonly setup: Setup;
  /** The value of `--on`. */
  readonly on: TopologyKind | 'mysql';
  readonly mode: Mode;
}

const SERVERS: Record<ClientProduct, readonly Servers[]> = {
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
  mysql: [
    { setup: 'mysql', on: 'mysql', mode: 'address' },
    { setup: 'single', on: 'mysql', mode: 'address' },
  ],
};

const ROW_FORMS = { code: 'settings', asyncio: 'asyncio', url: 'url', django: 'django' } as const;

/** These leave a connection open, so they are the kinds in which the settings have to act. */
export const KINDS_ON_OLDEST: readonly FailoverId[] = ['demoted', 'frozen'];

/** The version of a client's own package, and the further packages with their versions. */
export interface Pins {
  readonly version: string;
  readonly with: Readonly<Record<string, string>>;
}

export interface Row extends Servers {
  /** Such as `ioredis.cluster.defaults`, or `ioredis.cluster.defaults@5.4.2` for older packages. */
  readonly name: string;
  readonly client: Client;
  /** The end of its name, such as `defaults`, `settings` or `url`. */
  readonly form: string;
  /** Undefined if it plays all kinds. */
  readonly failovers: readonly FailoverId[] | undefined;
  /** The program's argument. */
  readonly variant: string;
  readonly pins: Pins;
  /** Changes with the packages, and with the code that this row runs. */
  readonly digest: string;
}

/** Our settings for one mode of a client, with the row that measures them. */
export interface Proposal {
  readonly row: Row;
  /** Tells it from other settings of the same form. */
  readonly label: string | undefined;
  /** The same lines, and the defaults, on the oldest releases that the report names. */
  readonly oldest: { readonly row: Row; readonly defaults: Row };
  readonly settings: Required<Settings>;
  /** The checks on a healthy server whose failure the first sentence of its note states. */
  readonly declaredCosts: readonly CheckId[];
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

/** A failover shows more than an interruption does, so a single server has no such rows. */
export const oldestRowsOf = ({ setup, proposals }: Pair): Row[] =>
  proposals.flatMap(({ row, oldest }) =>
    setup === 'single' || oldest.row === row ? [] : oldest.row,
  );

/** Builds the program of a row, unless that has been done. Returns its path. */
export const programOf = ({ client, pins }: Row): string =>
  buildWorker({ ...client.worker, with: pins.with }, pins.version).path;

/** Undefined if it plays all kinds that its servers have. */
const kindsOf = ({ failovers, setup }: Row): FailoverId[] | undefined =>
  failovers?.filter((id) => isInterruption(id) === (setup === 'single'));

/** A single server is never demoted, so settings for that kind are only checked for harm there. */
export const playsFailovers = (row: Row): boolean => kindsOf(row)?.length !== 0;

export const recoveryRowsOf = (pairs: readonly Pair[]): Row[] =>
  [...pairs.flatMap(rowsOf), ...pairs.flatMap(oldestRowsOf)].filter(playsFailovers);

/** The value of `--only`. */
export const onlyOf = (row: Row): string =>
  kindsOf(row)
    ?.map((id) => `recovery/${id}`)
    .join(',') ?? 'recovery';

/** A stall needs no replica, so one server stands for all setups that have a single address. */
export const hasDataCheck = ({ mode, setup }: Servers): boolean =>
  mode !== 'address' || setup === 'single';

export const stallOf = ({ stallSeconds }: Client): Millis => stallSeconds * 1_000;

type ProposalEntry = z.output<typeof proposalSchema>;

/** Writes a plain version as the client's registry does, as in `v9.18.0`. */
const likeVersionOf = (client: Client, version: string): string =>
  client.version.replace(plainVersion(client), version);

const oldestPinsOf = (client: Client, entry: ProposalEntry, clients: readonly Client[]): Pins => {
  const named = clients.flatMap((other) => {
    const version = entry.since[other.id];
    return version === undefined ? [] : [[other.worker.package, likeVersionOf(other, version)]];
  });
  const { [client.worker.package]: version = client.version, ...others } =
    Object.fromEntries(named);
  return { version, with: { ...(entry.oldestWith ?? client.worker.with), ...others } };
};

const noteOf = ({ costs, note, harms }: ProposalEntry): string => {
  const clauses = [...new Set(Object.values(costs))].join(', and ');
  const cost = clauses && `${clauses[0]?.toUpperCase()}${clauses.slice(1)}.`;
  return [cost, note, ...Object.values(harms)].filter(Boolean).join(' ');
};

const pairsOf = (client: Client, clients: readonly Client[]): Pair[] => {
  const { id, language, worker, modes } = client;
  const newest: Pins = { version: client.version, with: worker.with };
  const [program = '', ...imports] = worker.sources.map((source) =>
    readFileSync(sourcePath(source), 'utf8'),
  );
  return SERVERS[CLIENTS[id].product].flatMap((servers): Pair[] => {
    const advice = modes[servers.mode];
    if (advice === undefined) return [];
    const rowOf = (form: string, failovers = client.failovers, pins = newest, suffix = ''): Row => {
      const variant = `${servers.mode}-${form}`;
      const digest = digestOf([pins.version, pins.with, onlyVariant(program, variant), imports]);
      const name = `${id}.${servers.setup}.${form}${suffix}`;
      return { ...servers, name, client, form, failovers, variant, pins, digest };
    };
    const defaults = rowOf('defaults');
    const oldestOf = (entry: ProposalEntry, row: Row): Proposal['oldest'] => {
      const pins = oldestPinsOf(client, entry, clients);
      if (isDeepStrictEqual(pins, newest)) return { row, defaults };
      const suffix = `@${Object.values(entry.since).join('+')}`;
      const kinds = KINDS_ON_OLDEST.filter(
        (kind) =>
          (row.failovers?.includes(kind) ?? true) &&
          (kind !== 'demoted' || servers.mode === 'address'),
      );
      return {
        row: rowOf(row.form, kinds, pins, suffix),
        defaults: rowOf('defaults', kinds, pins, suffix),
      };
    };
    const proposals = advice.map((entry): Proposal => {
      const { form, harms, costs, since, meets } = entry;
      const row = rowOf(entry.row ?? ROW_FORMS[form], entry.failovers);
      const source =
        form === 'url'
          ? { lines: [parametersOf(program, row.variant)], language: 'text' }
          : { lines: linesOf(program, row.variant), language };
      return {
        row,
        label: entry.label,
        oldest: oldestOf(entry, row),
        settings: { ...source, form, since, note: noteOf(entry) },
        meets,
        declaredHarms: HARMS.filter((harm) => harm in harms),
        declaredCosts: CHECK_IDS.filter((check) => check in costs),
      };
    });
    return [{ ...servers, client, defaults, proposals }];
  });
};

export const readPairs = (): Pair[] => {
  const clients = z
    .array(clientSchema)
    .parse(parse(readFileSync(join(import.meta.dirname, 'clients.yaml'), 'utf8')));
  return clients.flatMap((client) => pairsOf(client, clients));
};

/** Without the decorations of Go and Maven, as in `v9.24.1` and `7.9.0.RELEASE`. */
export const plainVersion = ({ version }: Client): string => version.replace(/^v|\.RELEASE$/g, '');

/** The newest result of the row. One that was measured with other code or packages is void. */
export const resultOf = <Stored extends { subject: string; digest: string }>(
  row: Row,
  results: readonly Stored[],
): Stored | undefined =>
  results.findLast(({ subject, digest }) => subject === row.name && digest === row.digest);

/** What the tables call a proposal. */
export const labelOf = ({ label, settings: { form, lines } }: Proposal): string =>
  label ??
  {
    code: 'our settings',
    asyncio: 'with asyncio',
    url: `\`${lines[0]}\``,
    django: "in Django's settings",
  }[form];

/** What the tables put after a client's name. */
export const PLACES: Record<Mode, string> = {
  address: '',
  sentinel: ' on Sentinel',
  cluster: ' on Cluster',
};

/** Such as "Celery, in Django's settings", for a table that lists only settings. */
export const remedyNameOf = (proposal: Proposal): string => {
  const { client, mode } = proposal.row;
  const isUsual = proposal.settings.form === 'code' && proposal.label === undefined;
  const form = isUsual ? '' : `, ${labelOf(proposal)}`;
  return `${CLIENTS[client.id].title}${PLACES[mode]}${form}`;
};
