/**
 * The settings that make a client work again after a failover. `npm run bench:failover-clients`
 * writes measured.json, so a report can name only what that benchmark has seen.
 */

import type { FailoverId } from '../failovers.ts';
import type { ClientId, Setup } from './clients.ts';
import measured from './measured.json' with { type: 'json' };

export interface Settings {
  /** Source code, of at most 68 characters a line. */
  readonly lines: readonly string[];
  /** Its name after a Markdown fence, such as `js`. */
  readonly language: string;
  /** What the settings cost, in full sentences. */
  readonly note?: string;
}

/**
 * - `settings`: the defaults were stuck, slow or crashed, and these lines were seen to recover.
 * - `none-helps`: neither the defaults nor the benchmark's settings recovered.
 */
export type Remedy =
  | ({ readonly kind: 'settings'; readonly version: string } & Settings)
  | { readonly kind: 'defaults-recover'; readonly version: string }
  | { readonly kind: 'none-helps'; readonly version: string }
  | { readonly kind: 'unmeasured' };

/** One entry of measured.json. */
export interface MeasuredClient {
  readonly client: ClientId;
  readonly setup: Setup;
  readonly version: string;
  /** Absent if the defaults have recovered from every failover. */
  readonly settings?: Settings;
  readonly failovers: Partial<Record<FailoverId, Remedy['kind']>>;
}

/** @param setup a topology, which the benchmark may not have measured */
export const remedyFor = (client: ClientId, setup: string, failover: FailoverId): Remedy => {
  const entry = (measured as readonly MeasuredClient[]).find(
    (candidate) => candidate.client === client && candidate.setup === setup,
  );
  const kind = entry?.failovers[failover] ?? 'unmeasured';
  if (entry === undefined || kind === 'unmeasured') return { kind: 'unmeasured' };
  const { version, settings } = entry;
  if (kind !== 'settings') return { kind, version };
  return settings ? { kind, version, ...settings } : { kind: 'unmeasured' };
};
