/**
 * The admin link to one node of a Redis Cluster. In addition to what any Redis can be asked, it
 * reads the node's identity, the cluster's masters, and whether the cluster is ready.
 */
import type { ObservedKey } from '../../../model/stored/conductor-lines.ts';
import { RedisServer } from '../redis/server.ts';

export interface Membership {
  readonly id: string;
  /** The `host:port` that is announced to clients. */
  readonly announced: string;
}

export class ClusterServer extends RedisServer {
  /** Reads a key. Without READONLY, a replica would redirect the query to its master. */
  override async observe(key: string): Promise<ObservedKey> {
    await this.call('READONLY');
    return super.observe(key);
  }

  override async lockEntries(): Promise<ReadonlyMap<string, string>> {
    await this.call('READONLY');
    return super.lockEntries();
  }

  async membership(): Promise<Membership> {
    // The node's own line reads `<id> <host:port>@<bus port> myself,master ...`.
    const [, id = '', announced = ''] =
      /^(\S+) (\S+)@\S+ myself/m.exec(String(await this.call('CLUSTER', 'NODES'))) ?? [];
    return { id, announced };
  }

  /** The ids of all masters, as this node knows them. */
  async masters(): Promise<readonly string[]> {
    const ranges = (await this.call('CLUSTER', 'SLOTS')) as [
      from: number,
      to: number,
      master: [host: string, port: number, id: string],
    ][];
    return ranges.map(([, , [, , id]]) => id);
  }

  /** Whether every slot has a master. Otherwise this node answers CLUSTERDOWN. */
  async isClusterUp(): Promise<boolean> {
    return String(await this.call('CLUSTER', 'INFO')).includes('cluster_state:ok');
  }

  /** Whether the cluster is up, and replication is running. */
  async isReady(): Promise<boolean> {
    const [isUp, replication] = await Promise.all([this.isClusterUp(), this.info('replication')]);
    return isUp && /state=online|master_link_status:up/.test(replication);
  }
}
