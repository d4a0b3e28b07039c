/** The faults of the trial `lost-write`, in the order in which it injects them. */

import { checkFault } from '../../../faults/catalogue.ts';
import type { AimableFault } from '../../../faults/fault.ts';
import { silenceJobFetches } from '../../../faults/interrupt-connections.ts';
import { KILL_PRIMARY } from '../../../faults/server-failures/steps.ts';
import { TooLateError } from '../../../model/errors.ts';
import { replicationCutOf } from '../../../model/lost-writes.ts';
import type { Millis } from '../../../model/time.ts';
import type { Poller } from '../../../model/trap.ts';
import type { TrialsOptions } from '../../../run/nemesis/trial-runner.ts';
import { SUCCESSION_INTERVAL, type Succession } from '../../../servers/server.ts';
import type { DataBed } from '../calls/data-bed.ts';
import { UnprovedError } from '../trials/round.ts';

/** On a busy machine, a sentinel may do nothing for 30 s (TILT), and an election may be repeated. */
const PROMOTION_LIMIT: Millis = 90_000;

export class LaggingFailover {
  /** The primaries that have been killed. */
  readonly formerPrimaries: string[] = [];
  /** The replicas that have taken over from them. */
  readonly successors: string[] = [];
  readonly #bed: DataBed;
  readonly #nemesis: Pick<TrialsOptions, 'inject' | 'heal'>;
  readonly #step: string;

  constructor(bed: DataBed, nemesis: Pick<TrialsOptions, 'inject' | 'heal'>, step: string) {
    this.#bed = bed;
    this.#nemesis = nemesis;
    this.#step = step;
  }

  async #inject(name: string, fault: AimableFault): Promise<void> {
    const step = `${this.#step}-${name}`;
    if (!(await this.#nemesis.inject(step, fault))) {
      throw new UnprovedError(`the fault of ${step} could not be proved`);
    }
  }

  async #heal(name: string): Promise<void> {
    const step = `${this.#step}-${name}`;
    if (!(await this.#nemesis.heal(step))) {
      throw new UnprovedError(`the fault of ${step} could not be healed`);
    }
  }

  cutReplication(laggingReplica: string | undefined): Promise<void> {
    return this.#inject('cut', checkFault(replicationCutOf(laggingReplica)));
  }

  keepJobsWaiting(pollers: readonly Poller[]): Promise<void> {
    return this.#inject('hold', silenceJobFetches(pollers));
  }

  /**
   * Kills the primary, and resolves when its replica has taken over. On Redis Cluster it does so for
   * each shard of these nodes in turn, since an election needs the votes of the other primaries.
   */
  async replacePrimariesOf(nodes: readonly string[]): Promise<void> {
    const { shards, succession } = this.#bed.failingServer;
    const written = shards?.filter((shard) => shard.nodes.some((node) => nodes.includes(node)));
    const successions = written?.length ? written.map((shard) => shard.succession) : [succession];
    for (const ofShard of successions) await this.#replacePrimary(ofShard as Succession);
    // The server's death would have closed the silent connections at once. But a worker that came
    // back then could still fetch the job from a shard whose turn has not come.
    await this.#heal('hold');
  }

  async #replacePrimary(succession: Succession): Promise<void> {
    const primary = await succession.primary();
    if (primary === undefined) throw new UnprovedError('the servers had no primary');
    await this.#inject(`kill-${primary}`, checkFault({ ...KILL_PRIMARY, nodes: primary }));
    this.formerPrimaries.push(primary);

    let successor: string | undefined;
    const isReplaced = async (): Promise<boolean> => {
      successor = await succession.primary(primary);
      if (successor === undefined || successor === primary) return false;
      return (await succession.isSettledOn?.(successor)) ?? true;
    };
    if (!(await this.#bed.until(isReplaced, PROMOTION_LIMIT, SUCCESSION_INTERVAL))) {
      throw new TooLateError(`no replica took over from ${primary}`);
    }
    this.successors.push(successor as string);
  }

  /** The servers make each a replica, without which a request that sends WAIT cannot succeed. */
  async restartFormerPrimaries(): Promise<void> {
    for (const primary of this.formerPrimaries) await this.#heal(`kill-${primary}`);
  }
}
