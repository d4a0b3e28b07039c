/** Wraps the `SENTINEL` commands that the test sends to one Redis sentinel. */

import { succeeds, until } from '../../../model/deadline.ts';
import { messageOf } from '../../../model/errors.ts';
import type { Millis } from '../../../model/time.ts';
import { pairsOf } from '../../pairs-of.ts';
import type { RedisConnection } from './connection.ts';

/**
 * How long `failOver` retries. Once its primary is down, a sentinel promotes only a replica from
 * which it has a fresh INFO. That INFO arrives within this time, and no event announces it.
 */
const INFO_REFRESH_LIMIT: Millis = 1_500;

/** Turns Sentinel's flat lists of names and values into objects. */
const recordsOf = (reply: unknown): Readonly<Record<string, string>>[] =>
  (reply as string[][]).map((flat) => Object.fromEntries(pairsOf(flat)));

/**
 * The sentinel's timers in milliseconds. It works with these short periods until the cluster is
 * ready, and then with the defaults. Only Redis 7 and later can change them.
 */
const SHORT_PERIODS = [
  'PING-PERIOD',
  '100',
  'INFO-PERIOD',
  '100',
  'PUBLISH-PERIOD',
  '200',
] as const;
const DEFAULT_PERIODS = [
  'PING-PERIOD',
  '1000',
  'INFO-PERIOD',
  '10000',
  'PUBLISH-PERIOD',
  '2000',
] as const;

/** A sentinel whose timer is late by this much enters TILT mode. The default is two seconds. */
const PATIENT_TILT_TRIGGER: Millis = 60_000;
/** After a split vote, the next election begins after twice this time. */
const SHORT_FAILOVER_TIMEOUT: Millis = 5_000;

export interface SentinelTimers {
  /** These override the default periods. */
  readonly periods: Readonly<Record<string, Millis>>;
  /** The time after which a silent primary counts as down. */
  readonly downAfter: Millis;
  /** The scenario has chosen when a failover comes, so a busy machine must not put that off. */
  readonly isPunctual: boolean;
}

export class Sentinel {
  readonly name: string;
  readonly #connection: RedisConnection;
  /** The sentinel's name for the primary and its replicas. */
  readonly #group: string;
  readonly #timers: SentinelTimers;
  #hasShortPeriods = false;

  constructor(name: string, connection: RedisConnection, group: string, timers: SentinelTimers) {
    this.#timers = timers;
    this.name = name;
    this.#connection = connection;
    this.#group = group;
  }

  #ask(...words: readonly string[]): Promise<unknown> {
    return this.#connection.call('SENTINEL', ...words);
  }

  /** The primary's host name, as this sentinel knows it. */
  async primary(): Promise<string | undefined> {
    const reply = (await this.#ask('get-master-addr-by-name', this.#group)) as
      | [string, string]
      | null;
    return reply?.[0];
  }

  /**
   * Whether it sees all replicas in sync and all other sentinels alive. A healthy server has only
   * its role in `flags`, without an addition such as `s_down`. Sentinel's own counts (num-slaves,
   * CKQUORUM) prove nothing: they include configured servers that do not run.
   */
  async seesEveryone(replicas: number, peers: number): Promise<boolean> {
    const [primary, seenReplicas, seenPeers] = await Promise.all([
      this.#ask('master', this.#group),
      this.#ask('replicas', this.#group),
      this.#ask('sentinels', this.#group),
    ]);
    const healthyReplicas = recordsOf(seenReplicas).filter(
      (row) => row['flags'] === 'slave' && row['master-link-status'] === 'ok',
    );
    const healthyPeers = recordsOf(seenPeers).filter((row) => row['flags'] === 'sentinel');
    return (
      recordsOf([primary])[0]?.['flags'] === 'master' &&
      healthyReplicas.length === replicas &&
      healthyPeers.length === peers
    );
  }

  /**
   * Makes the sentinel check the servers more often, so that the cluster is ready sooner. It does
   * nothing on versions that do not support that.
   */
  async shortenPeriods(): Promise<void> {
    this.#hasShortPeriods = await succeeds(this.#ask('DEBUG', ...SHORT_PERIODS));
  }

  /** Sets the timers for the run. A sentinel forgets them when it restarts. */
  async setTimers(): Promise<void> {
    const { periods, downAfter, isPunctual } = this.#timers;
    if (isPunctual) {
      await this.#ask('SET', this.#group, 'failover-timeout', String(SHORT_FAILOVER_TIMEOUT));
    }
    // A sentinel that has refused the short periods is too old for DEBUG.
    if (isPunctual && this.#hasShortPeriods) {
      await this.#ask('DEBUG', 'TILT-TRIGGER', String(PATIENT_TILT_TRIGGER));
    }
    const changedPeriods = Object.entries(periods).flat().map(String);
    if (this.#hasShortPeriods || changedPeriods.length > 0) {
      await this.#ask('DEBUG', ...DEFAULT_PERIODS, ...changedPeriods);
    }
    await this.#ask('SET', this.#group, 'down-after-milliseconds', String(downAfter));
  }

  /**
   * The time since the last valid answer of a node; undefined if the sentinel does not know the
   * node.
   */
  async silenceOf(node: string): Promise<Millis | undefined> {
    const [primary, replicas] = await Promise.all([
      this.#ask('master', this.#group),
      this.#ask('replicas', this.#group),
    ]);
    const row = [...recordsOf([primary]), ...recordsOf(replicas)].find(({ ip }) => ip === node);
    return row === undefined ? undefined : Number(row['last-ok-ping-reply']);
  }

  /**
   * Whether the sentinel is in TILT mode: its timer was late by more than two seconds, so it takes
   * no action for thirty seconds.
   */
  async isInTilt(): Promise<boolean> {
    return /^sentinel_tilt:1/m.test(String(await this.#connection.call('INFO', 'sentinel')));
  }

  /**
   * Requests a failover, unless the sentinels have begun one.
   * @throws if no replica can be promoted
   */
  async failOver(): Promise<void> {
    // `until` tries again after undefined, which here means that no replica can be promoted yet.
    await until(INFO_REFRESH_LIMIT, 'a replica that Sentinel can promote', () =>
      this.#ask('FAILOVER', this.#group).catch((error: unknown) => {
        if (messageOf(error).includes('INPROG')) return 'begun';
        if (messageOf(error).includes('NOGOODSLAVE')) return undefined;
        throw error;
      }),
    );
  }
}
