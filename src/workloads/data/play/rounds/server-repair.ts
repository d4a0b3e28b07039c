/**
 * Makes Redis whole again after a trial has replaced its primary. A further round needs that,
 * whether it is an experiment of the same trial or belongs to the next one.
 */

import { failingTopologyOf } from '../../../../history/failover/failing-server.ts';
import type { Millis } from '../../../../model/time.ts';
import type { TopologyKind } from '../../../../model/topology.ts';
import type { TrialsOptions } from '../../../../run/nemesis/trial-runner.ts';
import { SUCCESSION_INTERVAL } from '../../../../servers/server.ts';
import { isReplicaSet } from '../../../../testbed/stores-servers.ts';
import type { DataBed } from '../../service/calls/data-bed.ts';
import { UnprovedError } from './round.ts';

/** Sentinel takes about ten seconds to make a returning primary a replica. */
const REJOIN_LIMIT: Millis = 30_000;

export class ServerRepair {
  readonly #bed: DataBed;
  readonly #nemesis: Pick<TrialsOptions, 'begin' | 'healAll'>;
  /** How many kills of servers have been dealt with. */
  #repairedKills = 0;

  constructor(bed: DataBed, nemesis: Pick<TrialsOptions, 'begin' | 'healAll'>) {
    this.#bed = bed;
    this.#nemesis = nemesis;
  }

  /** @throws UnprovedError */
  async ensureWhole(): Promise<void> {
    const bed = this.#bed;
    if (!isReplicaSet(failingTopologyOf(this.#nemesis.begin) as TopologyKind)) return;
    const kills = bed.run.faults.all.filter(({ kind }) => kind === 'kill');
    const formerPrimaries = kills.slice(this.#repairedKills).flatMap(({ nodes }) => nodes);
    if (formerPrimaries.length === 0) return;
    if (!(await this.#nemesis.healAll())) {
      throw new UnprovedError('the faults of an earlier failover could not be healed');
    }
    const { succession } = bed.failingServer;
    for (const node of formerPrimaries) {
      const follows = async (): Promise<boolean> => (await succession?.follows(node)) ?? true;
      if (!(await bed.until(follows, REJOIN_LIMIT, SUCCESSION_INTERVAL))) {
        throw new UnprovedError(`${node} did not become a replica after the failover`);
      }
    }
    this.#repairedKills = kills.length;
  }
}
