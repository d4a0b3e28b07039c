/**
 * The settings that make a client work again after a failover. `npm run bench:failover-clients`
 * writes measured.json, so a report can name only what that benchmark has seen.
 */

import type { FailoverId } from '../failovers.ts';
import type { ClientNeed } from './client-needs.ts';
import type { ClientId, Setup } from './clients.ts';
import measured from './measured.json' with { type: 'json' };

/** Where settings go: into the code that creates the client, its URL, or Django's settings. */
export const FORMS = ['code', 'url', 'django'] as const;
export type Form = (typeof FORMS)[number];

export interface Settings {
  /** Source code of at most 68 characters a line, or the parameters of a URL. */
  readonly lines: readonly string[];
  /** Its name after a Markdown fence, such as `js`. */
  readonly language: string;
  /** What the settings cost, in full sentences. */
  readonly note?: string;
  /** Absent in the reports of earlier versions, whose settings were all code. */
  readonly form?: Form;
  /** By client: its oldest release that has these settings, where we have looked that up. */
  readonly since?: Partial<Record<ClientId, string>>;
}

/**
 * - `settings`: these lines were seen to recover, with the data right.
 * - `none-helps`: neither the defaults nor the benchmark's settings recovered.
 */
export type Remedy =
  | ({ readonly kind: 'settings'; readonly version: string } & Settings)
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
}

/** One entry of measured.json. */
export interface MeasuredClient {
  readonly client: ClientId;
  readonly setup: Setup;
  readonly version: string;
  /** The safest of each form comes first. */
  readonly settings: readonly MeasuredSettings[];
  readonly failovers: Partial<Record<FailoverId, Remedy['kind']>>;
}

export interface RemedyQuestion {
  readonly client: ClientId;
  /** A topology, which the benchmark may not have measured. */
  readonly setup: string;
  readonly failover: FailoverId;
  readonly need: ClientNeed;
  /** The forms that the project can use, the best first. */
  readonly forms: readonly Form[];
}

export const remedyFor = ({ client, setup, failover, need, forms }: RemedyQuestion): Remedy => {
  const entry = (measured as readonly MeasuredClient[]).find(
    (candidate) => candidate.client === client && candidate.setup === setup,
  );
  if (entry === undefined) return { kind: 'unmeasured' };
  const kind = entry.failovers[failover] ?? 'unmeasured';
  const { version } = entry;
  // Most programs of the benchmark have no subscription. And where our defaults were not stuck,
  // the user's client differs by its age or its options, so only an explicit setting can help.
  const mustMeetNeed = need === 'watch-subscription' || kind !== 'settings';
  const fitting = entry.settings.filter(
    ({ recovers, meets }) => recovers.includes(failover) && (!mustMeetNeed || meets.includes(need)),
  );
  const [best] = forms.flatMap((form) => fitting.filter((settings) => settings.form === form));
  if (best) {
    const { recovers: _recovers, meets: _meets, ...settings } = best;
    return { kind: 'settings', version, ...settings };
  }
  const isUnmeasured =
    kind === 'unmeasured' || kind === 'settings' || need === 'watch-subscription';
  return isUnmeasured ? { kind: 'unmeasured' } : { kind, version };
};
