/** What the provider of a managed Redis can see of one server, and do to it. */

import { until } from '../../../../model/deadline.ts';
import type { Millis } from '../../../../model/time.ts';
import type { Address } from '../../../../model/topology.ts';
import type { Node } from '../../../cluster.ts';
import { type RedisServer, redisOf } from '../server.ts';
import { WATCH_CLIENT } from '../watch-client.ts';

const ANSWER_LIMIT: Millis = 200;
const CATCH_UP_LIMIT: Millis = 3_000;
/** Redis ends the pause by itself after this time, should the test fail to. */
const LONGEST_PAUSE: Millis = 20_000;

type ReplicationState = 'primary' | 'replica' | 'syncing' | 'silent';

export interface MemberSettings {
  /** The link through which the other server reaches this one. */
  readonly replicationLink: Address;
  /**
   * Settings that the server gets whenever it begins to follow or to be followed, since a restart
   * forgets them. Our own servers have theirs in their command.
   */
  readonly forReplication?: Readonly<Record<string, string>>;
}

export class Member {
  readonly name: string;
  readonly #node: Node;
  readonly #redis: RedisServer;
  readonly #settings: MemberSettings;

  constructor(node: Node, settings: MemberSettings) {
    this.name = node.name;
    this.#node = node;
    this.#redis = redisOf(node);
    this.#settings = settings;
  }

  /**
   * Whether its process is dead or frozen. Silence alone does not count, since a busy machine causes
   * that too. The PING only saves a question to the Docker engine, which is slow.
   */
  async isDown(): Promise<boolean> {
    return !(await this.#redis.answers(ANSWER_LIMIT)) && !(await this.#node.runs());
  }

  async state(): Promise<ReplicationState> {
    const [role, , , link] = (await this.#redis.call('ROLE').catch(() => [])) as unknown[];
    if (role === undefined) return 'silent';
    if (role === 'master') return 'primary';
    return link === 'connected' ? 'replica' : 'syncing';
  }

  async lead(): Promise<void> {
    await this.prepareReplication();
    await this.#redis.call('REPLICAOF', 'NO', 'ONE');
  }

  async follow(primary: Member): Promise<void> {
    const { host, port } = primary.#settings.replicationLink;
    await this.prepareReplication();
    await this.#redis.call('REPLICAOF', host, port);
  }

  async prepareReplication(): Promise<void> {
    for (const [name, value] of Object.entries(this.#settings.forReplication ?? {})) {
      await this.#redis.call('CONFIG', 'SET', name, value);
    }
  }

  /** Writes wait until the result is disposed of. */
  async pauseWrites(): Promise<AsyncDisposable> {
    await this.#redis.call('CLIENT', 'PAUSE', LONGEST_PAUSE, 'WRITE');
    return {
      [Symbol.asyncDispose]: async () => {
        await this.#redis.call('CLIENT', 'UNPAUSE');
      },
    };
  }

  /** It gives up quietly, since a scenario may have cut replication in order to lose writes. */
  async catchUpWith(primary: Member): Promise<void> {
    const position = await primary.#redis.replication.position();
    const hasAll = async () => (await this.#redis.replication.hasReached(position)) || undefined;
    await until(CATCH_UP_LIMIT, `${this.name} catching up`, hasAll).catch(() => {});
  }

  /** Spares replication (the flags M and S), and the connections that watch keys for the test. */
  async closeClients(): Promise<void> {
    const list = String(await this.#redis.call('CLIENT', 'LIST'));
    const ids = [...list.matchAll(/^id=(\d+).*? name=(\S*).*? flags=(\S+)/gm)].flatMap(
      ([, id = '', name, flags = '']) => (name === WATCH_CLIENT || /[MS]/.test(flags) ? [] : id),
    );
    await Promise.all(
      ids.map((id) => this.#redis.call('CLIENT', 'KILL', 'ID', id, 'SKIPME', 'yes')),
    );
  }
}
