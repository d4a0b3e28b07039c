/**
 * The settings that make a client work again after a failover. `npm run bench:failover-clients`
 * writes measured.json, so a report can name only what that benchmark has seen.
 */

import type { FailoverId } from '../failovers.ts';
import type { ClientNeed } from './client-needs.ts';
import type { ClientId, Setup } from './clients.ts';
import measured from './measured.json' with { type: 'json' };

/**
 * Where settings go: into the code that creates the client, into code that creates its variant for
 * Python's asyncio, into its URL, or into Django's settings.
 */
export const FORMS = ['code', 'asyncio', 'url', 'django'] as const;
export type Form = (typeof FORMS)[number];

export interface Settings {
  /** Source code of at most 68 characters a line, or the parameters of a URL. */
  readonly lines: readonly string[];
  /** Its name after a Markdown fence, such as `js`. */
  readonly language: string;
  /** What the settings cost, in full sentences. */
  readonly note?: string;
  /** The default is `code`. */
  readonly form?: Form;
  /** By client: the oldest release on which these settings were measured. */
  readonly since?: Partial<Record<ClientId, string>>;
}

/**
 * Why measured settings are not printed:
 * - `version`: the project has an older release than they were measured on.
 * - `client`: nothing shows that the project has the library that they configure.
 * - `shared-url`: they belong in a URL that something else may read, to which they would do harm.
 */
export const MISFITS = ['version', 'client', 'shared-url'] as const;
export type Misfit = (typeof MISFITS)[number];

export interface SettingsRemedy extends Settings {
  readonly kind: 'settings';
  readonly version: string;
}

/**
 * - `settings`: these lines were seen to recover, with the data right.
 * - `unfit`: the benchmark has such lines, but not for this project.
 * - `defaults-recover`: the defaults recovered, on a newer release than that of the project.
 * - `none-helps`: neither the defaults nor the benchmark's settings recovered.
 */
export type Remedy =
  | SettingsRemedy
  | ({ readonly kind: 'unfit'; readonly reason: Misfit } & Pick<Settings, 'since'>)
  | { readonly kind: 'defaults-recover'; readonly version: string }
  | { readonly kind: 'none-helps'; readonly version: string }
  | { readonly kind: 'unmeasured' };

export interface MeasuredSettings extends Required<Settings> {
  /** The failovers from which they have recovered, with the data right. */
  readonly recovers: readonly FailoverId[];
  /**
   * What these settings make the client do, such as pinging a subscription. It is stated by hand,
   * since a program of the benchmark can recover without ever needing that.
   */
  readonly meets: readonly ClientNeed[];
  /** They set TCP keepalives, which a report offers apart from all other settings. */
  readonly isKeepalive?: true;
}

export type MeasuredKind = Exclude<Remedy['kind'], 'unfit'>;

/** One entry of measured.json. */
export interface MeasuredClient {
  readonly client: ClientId;
  readonly setup: Setup;
  readonly version: string;
  /** The safest of each form comes first. */
  readonly settings: readonly MeasuredSettings[];
  readonly failovers: Partial<Record<FailoverId, MeasuredKind>>;
}

export interface RemedyQuestion {
  readonly client: ClientId;
  /** A topology, which the benchmark may not have measured. */
  readonly setup: string;
  readonly failover: FailoverId;
  readonly need: ClientNeed;
}

const ENTRIES = measured as readonly MeasuredClient[];

const entryFor = ({ client, setup }: RemedyQuestion): MeasuredClient | undefined =>
  ENTRIES.find((entry) => entry.client === client && entry.setup === setup);

const remedyOf = (
  { version }: MeasuredClient,
  { lines, language, form, since, note }: MeasuredSettings,
): SettingsRemedy => ({ kind: 'settings', version, lines, language, form, since, note });

/** Most programs of the benchmark have neither a subscription nor a large pool. */
const SELDOM_MEASURED: readonly ClientNeed[] = ['watch-subscription', 'renew-pool'];

/** All settings but keepalives that would help, in any form. The safest of each form comes first. */
export const settingsFor = (question: RemedyQuestion): SettingsRemedy[] => {
  const { failover, need } = question;
  const entry = entryFor(question);
  if (entry === undefined) return [];
  // Where our defaults were not stuck, the user's client differs by its age or its options, so only
  // an explicit setting can help.
  const mustMeetNeed = SELDOM_MEASURED.includes(need) || entry.failovers[failover] !== 'settings';
  return entry.settings
    .filter(({ recovers, isKeepalive }) => recovers.includes(failover) && !isKeepalive)
    .filter(({ meets }) => !mustMeetNeed || meets.includes(need))
    .map((settings) => remedyOf(entry, settings));
};

/**
 * The keepalives with which the client has recovered from a vanished host. A single server cannot
 * vanish, and its client connects as it does to any one address.
 */
export const keepalivesFor = ({
  client,
  setup,
}: Pick<RemedyQuestion, 'client' | 'setup'>): SettingsRemedy[] => {
  const setups = setup === 'single' ? ['managed', 'postgresql', 'mysql'] : [setup];
  return ENTRIES.filter((entry) => entry.client === client && setups.includes(entry.setup)).flatMap(
    (entry) =>
      entry.settings
        .filter(({ recovers, isKeepalive }) => isKeepalive && recovers.includes('vanished'))
        .map((settings) => remedyOf(entry, settings)),
  );
};

/** What the benchmark can say where it has no settings. */
export const remedyWithoutSettings = (question: RemedyQuestion): Remedy => {
  const entry = entryFor(question);
  const kind = entry?.failovers[question.failover];
  // A program of the benchmark can recover on other connections while one of its queries hangs for
  // ever, so its recovery does not show that the defaults have a timeout.
  const isKnown =
    kind === 'none-helps' || (kind === 'defaults-recover' && question.need !== 'time-out');
  return entry && isKnown && !SELDOM_MEASURED.includes(question.need)
    ? { kind, version: entry.version }
    : { kind: 'unmeasured' };
};
