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
import { linesOf, onlyVariant, parametersOf, withoutVariants } from './variants.ts';

/** How a client finds the primary. */
const modeSchema = z.enum(['address', 'sentinel', 'cluster']);
export type Mode = z.output<typeof modeSchema>;

const clientIdSchema = z.enum(Object.keys(CLIENTS) as ClientId[]);

/** The only kinds that are played. Default: those of `--only recovery`. */
const failoversSchema = z.array(z.enum(FAILOVER_IDS)).optional();

const proposalSchema = z.strictObject({
  form: z.enum(FORMS).default('code'),
  /** Ends the names of its rows and of its variant. Default: by its form. */
  row: z.string().optional(),
  /** What the page calls it. Default: by its form. */
  label: z.string().optional(),
  failovers: failoversSchema,
  /** A report prints these lines apart from the others, and names them as TCP keepalives. */
  isKeepalive: z.literal(true).optional(),
  /** The packages that it needs in the place of the worker's `with`. */
  with: z.record(z.string(), z.string()).optional(),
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
  /** Its defaults also play `vanished`, as do the settings that have no `failovers` of their own. */
  vanishes: z.boolean().default(false),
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
export const KINDS_ON_OLDEST: readonly FailoverId[] = ['demoted', 'frozen', 'vanished'];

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
  /** Undefined if it plays those of `--only recovery`. */
  readonly failovers: readonly FailoverId[] | undefined;
  /** It also plays `vanished`, in a test of its own. */
  readonly vanishes: boolean;
  /** The program's argument. */
  readonly variant: string;
  readonly pins: Pins;
  /** The variants that are measured only with other packages, and may not compile with these. */
  readonly foreignVariants: readonly string[];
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
  readonly isKeepalive: boolean;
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
export const programOf = ({ client: { worker }, pins, foreignVariants }: Row): string => {
  const source = readFileSync(sourcePath(worker.sources[0]), 'utf8');
  const text = withoutVariants(source, foreignVariants);
  return buildWorker({ ...worker, with: pins.with }, pins.version, text).path;
};

/** Undefined if it plays all kinds that its servers have. */
const kindsOf = ({ failovers, setup }: Row): FailoverId[] | undefined =>
  failovers?.filter((id) => isInterruption(id) === (setup === 'single'));

/** A single server is never demoted, so settings for that kind are only checked for harm there. */
const playsFailovers = (row: Row): boolean => kindsOf(row)?.length !== 0;

/** `--only recovery` lets no host vanish, so that kind has a test and a stored result of its own. */
export const testsOf = (row: Row): Row[] => {
  const vanishing: Row = { ...row, name: `${row.name}.vanished`, failovers: ['vanished'] };
  return [row, ...(row.vanishes ? [vanishing] : [])].filter(playsFailovers);
};

export const recoveryRowsOf = (pairs: readonly Pair[]): Row[] =>
  [...pairs.flatMap(rowsOf), ...pairs.flatMap(oldestRowsOf)].flatMap(testsOf);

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
  return {
    version,
    with: { ...(entry.oldestWith ?? entry.with ?? client.worker.with), ...others },
  };
};

const newestPinsOf = ({ version, worker }: Client, entry?: ProposalEntry): Pins => ({
  version,
  with: entry?.with ?? worker.with,
});

const rowFormOf = ({ row, form }: ProposalEntry): string => row ?? ROW_FORMS[form];

const foreignVariantsOf = (client: Client, pins: Pins, clients: readonly Client[]): string[] =>
  Object.entries(client.modes).flatMap(([mode, entries]) =>
    entries.flatMap((entry) => {
      const own = [newestPinsOf(client, entry), oldestPinsOf(client, entry, clients)];
      return own.some((one) => isDeepStrictEqual(one, pins)) ? [] : `${mode}-${rowFormOf(entry)}`;
    }),
  );

type Kinds = Pick<Row, 'failovers' | 'vanishes'>;

const kindsAmong = (failovers: readonly FailoverId[]): Kinds => ({
  failovers: failovers.filter((id) => id !== 'vanished'),
  vanishes: failovers.includes('vanished'),
});

/** Keepalives act only if a host vanishes. For other settings, `frozen` stands for that kind. */
const kindsOnOldestOf = ({ isKeepalive }: ProposalEntry, { failovers, mode }: Row): Kinds => {
  if (isKeepalive) return kindsAmong(['vanished']);
  const kinds: FailoverId[] = mode === 'address' ? ['demoted', 'frozen'] : ['frozen'];
  return kindsAmong(kinds.filter((kind) => failovers?.includes(kind) ?? true));
};

const noteOf = ({ costs, note, harms }: ProposalEntry): string => {
  const clauses = [...new Set(Object.values(costs))].join(', and ');
  const cost = clauses && `${clauses[0]?.toUpperCase()}${clauses.slice(1)}.`;
  return [cost, note, ...Object.values(harms)].filter(Boolean).join(' ');
};

const pairsOf = (client: Client, clients: readonly Client[]): Pair[] => {
  const { id, language, worker, modes } = client;
  const [program = '', ...imports] = worker.sources.map((source) =>
    readFileSync(sourcePath(source), 'utf8'),
  );
  return SERVERS[CLIENTS[id].product].flatMap((servers): Pair[] => {
    const advice = modes[servers.mode];
    if (advice === undefined) return [];
    const rowOf = (form: string, kinds: Kinds, pins: Pins, suffix = ''): Row => {
      const variant = `${servers.mode}-${form}`;
      const digest = digestOf([pins.version, pins.with, onlyVariant(program, variant), imports]);
      const name = `${id}.${servers.setup}.${form}${suffix}`;
      const foreignVariants = foreignVariantsOf(client, pins, clients);
      return { ...servers, ...kinds, name, client, form, variant, pins, foreignVariants, digest };
    };
    const usualKinds: Kinds = {
      failovers: client.failovers,
      vanishes: client.vanishes && servers.mode === 'address',
    };
    const defaults = rowOf('defaults', usualKinds, newestPinsOf(client));
    const oldestOf = (entry: ProposalEntry, row: Row): Proposal['oldest'] => {
      const pins = oldestPinsOf(client, entry, clients);
      if (isDeepStrictEqual(pins, row.pins)) return { row, defaults };
      const suffix = `@${Object.values(entry.since).join('+')}`;
      const kinds = kindsOnOldestOf(entry, row);
      return {
        row: rowOf(row.form, kinds, pins, suffix),
        defaults: rowOf('defaults', kinds, pins, suffix),
      };
    };
    const proposals = advice.map((entry): Proposal => {
      const { form, harms, costs, since, meets, failovers, isKeepalive = false } = entry;
      const kinds = failovers ? kindsAmong(failovers) : usualKinds;
      const row = rowOf(rowFormOf(entry), kinds, newestPinsOf(client, entry));
      const source =
        form === 'url'
          ? { lines: [parametersOf(program, row.variant)], language: 'text' }
          : { lines: linesOf(program, row.variant), language };
      return {
        row,
        label: entry.label,
        oldest: oldestOf(entry, row),
        settings: { ...source, form, since, note: noteOf(entry) },
        isKeepalive,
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
    .parse(parse(readFileSync(join(import.meta.dirname, 'clients.yaml'), 'utf8'), { merge: true }));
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
