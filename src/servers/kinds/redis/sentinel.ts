/** Asks one sentinel. */
import { until } from '../../../model/deadline.ts';
import { messageOf } from '../../../model/errors.ts';
import type { Millis } from '../../../model/time.ts';
import type { RedisConnection } from './connection.ts';

/**
 * Once its primary is down, a sentinel trusts only a fresh INFO of a replica. It has one within
 * this time, and no event announces that.
 */
const INFO_REFRESH: Millis = 1_500;

/** Turns Sentinel's flat lists of names and values into objects. */
const rows = (reply: unknown): Readonly<Record<string, string>>[] =>
  (reply as string[][]).map((flat) =>
    Object.fromEntries(
      flat.flatMap((name, index) => (index % 2 === 0 ? [[name, flat[index + 1] ?? '']] : [])),
    ),
  );

/**
 * Sentinels work with short periods until the cluster is ready, then with the defaults
 * (milliseconds; Redis 7 and later).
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

export class Sentinel {
  readonly name: string;
  readonly #connection: RedisConnection;
  /** Its name for the primary and the replicas. */
  readonly #group: string;
  #shortened = false;

  constructor(name: string, connection: RedisConnection, group: string) {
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
   * Whether it sees all replicas in sync and all other sentinels alive. The counts of Sentinel
   * (num-slaves, CKQUORUM) prove nothing: they include configured servers that do not run.
   */
  async seesEveryone(replicas: number, peers: number): Promise<boolean> {
    const [primary, seenReplicas, seenPeers] = await Promise.all([
      this.#ask('master', this.#group),
      this.#ask('replicas', this.#group),
      this.#ask('sentinels', this.#group),
    ]);
    const healthyReplicas = rows(seenReplicas).filter(
      (row) => row['flags'] === 'slave' && row['master-link-status'] === 'ok',
    );
    const healthyPeers = rows(seenPeers).filter((row) => row['flags'] === 'sentinel');
    return (
      rows([primary])[0]?.['flags'] === 'master' &&
      healthyReplicas.length === replicas &&
      healthyPeers.length === peers
    );
  }

  /**
   * Checks the servers more often, so that the cluster is ready sooner. Older versions do not
   * support it.
   */
  async shortenPeriods(): Promise<void> {
    this.#shortened = await this.#ask('DEBUG', ...SHORT_PERIODS).then(
      () => true,
      () => false,
    );
  }

  /**
   * Restores the default periods, or sets those of the scenario, and the down-after time for the
   * run.
   */
  async restorePeriods(
    periods: Readonly<Record<string, Millis>>,
    downAfter: Millis,
  ): Promise<void> {
    const changedPeriods = Object.entries(periods).flat().map(String);
    if (this.#shortened || changedPeriods.length > 0) {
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
    const row = [...rows([primary]), ...rows(replicas)].find(({ ip }) => ip === node);
    return row === undefined ? undefined : Number(row['last-ok-ping-reply']);
  }

  /**
   * Whether it is in TILT mode: its timer was late by more than two seconds, so it takes no action
   * for thirty.
   */
  async isInTilt(): Promise<boolean> {
    return /^sentinel_tilt:1/m.test(String(await this.#connection.call('INFO', 'sentinel')));
  }

  /**
   * Requests a failover, unless the sentinels have begun one.
   * @throws if no replica is fit
   */
  async failOver(): Promise<void> {
    await until(INFO_REFRESH, 'a replica that Sentinel can promote', () =>
      this.#ask('FAILOVER', this.#group).catch((error: unknown) => {
        if (messageOf(error).includes('INPROG')) return 'begun';
        if (messageOf(error).includes('NOGOODSLAVE')) return undefined;
        throw error;
      }),
    );
  }
}
