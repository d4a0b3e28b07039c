/** What the provider can see of one Redis, and do to it. */

import type { Millis } from '../../../../model/time.ts';
import type { Address } from '../../../../model/topology.ts';
import type { Node } from '../../../cluster.ts';
import type { Member } from '../../../provider.ts';
import { type RedisServer, redisOf } from '../server.ts';
import { WATCH_CLIENT } from '../watch-client.ts';

/** Redis ends the pause by itself after this time, should the test fail to. */
const LONGEST_PAUSE: Millis = 20_000;

export interface MemberSettings {
  /** The link through which the other server reaches this one. */
  readonly replicationLink: Address;
  /**
   * Settings that the server gets whenever it begins to follow or to be followed, since a restart
   * forgets them. Our own servers have theirs in their command.
   */
  readonly forReplication?: Readonly<Record<string, string>>;
}

export class RedisMember implements Member {
  readonly node: Node;
  readonly #redis: RedisServer;
  readonly #settings: MemberSettings;

  constructor(node: Node, settings: MemberSettings) {
    this.node = node;
    this.#redis = redisOf(node);
    this.#settings = settings;
  }

  async state(): ReturnType<Member['state']> {
    const [role, , , link] = (await this.#redis.call('ROLE').catch(() => [])) as unknown[];
    if (role === undefined) return 'silent';
    if (role === 'master') return 'primary';
    return link === 'connected' ? 'replica' : 'syncing';
  }

  async lead(): Promise<void> {
    await this.prepareReplication();
    await this.#redis.call('REPLICAOF', 'NO', 'ONE');
  }

  async follow(primary: RedisMember): Promise<void> {
    const { host, port } = primary.#settings.replicationLink;
    await this.prepareReplication();
    await this.#redis.call('REPLICAOF', host, port);
  }

  async prepareReplication(): Promise<void> {
    for (const [name, value] of Object.entries(this.#settings.forReplication ?? {})) {
      await this.#redis.call('CONFIG', 'SET', name, value);
    }
  }

  async pauseWrites(): Promise<AsyncDisposable> {
    await this.#redis.call('CLIENT', 'PAUSE', LONGEST_PAUSE, 'WRITE');
    return {
      [Symbol.asyncDispose]: async () => {
        await this.#redis.call('CLIENT', 'UNPAUSE');
      },
    };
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
