/**
 * Lets a fault meet the instances both at work and while they wait. Some clients hang only if their
 * connection ends during a blocking read, and others only if a command is in flight. So one instance
 * of each role is kept in its blocking read, and the other in a command of its work. If a request
 * takes a lock with a long lease, that command is its release, so that the lock may be left behind.
 */

import type { FailoverRecord } from '../../../history/failover/failover-record.ts';
import { usualPauseOf } from '../../../history/failover/recovery-limit.ts';
import { arePeers, hasCommandParts, routineOf } from '../../../history/failover/routine.ts';
import { sightingOfKey } from '../../../history/failover/sightings.ts';
import { isBlockingRead } from '../../../model/conversation.ts';
import { within } from '../../../model/deadline.ts';
import type { FailoverId } from '../../../model/failovers.ts';
import { grouped } from '../../../model/grouped.ts';
import { sum } from '../../../model/sum.ts';
import { type Millis, nanosToMillis } from '../../../model/time.ts';
import { BUSY_DELAY, STUCK_AFTER } from '../../../model/tolerances.ts';
import { TOPICS } from '../../../model/topic.ts';
import { keyFamilyOf, type ProxyControl, type Trap } from '../../../model/trap.ts';
import type { Roster } from './roster.ts';

/** A worker that waits for longer than this without a new blocking read is in its old one. */
const NEXT_READ_LIMIT: Millis = 1_500;
/** The blocking read is held meanwhile, so this must stay below the timeouts of most clients. */
const NEXT_COMMAND_LIMIT: Millis = 700;
/** A regular command comes at least every 5 s, and later on a busy machine. */
const FIRST_COMMAND_LIMIT: Millis = 10_000;
/**
 * The kinds of failover that drop a held command, each with its place in the order of the locks. A
 * fault can meet one hold in each instance, so further locks are left to further kinds.
 */
const TURNS_FOR_LOCKS: Readonly<Partial<Record<FailoverId, number>>> = {
  killed: 0,
  closed: 0,
  'slow-election': 1,
  twice: 2,
};

interface Target {
  readonly instance: string;
  readonly shape: string;
  readonly notOn?: readonly string[];
}

export interface MeetingOptions {
  readonly roster: Roster;
  readonly record: FailoverRecord;
  readonly proxy: Pick<ProxyControl, 'setTrap'>;
  readonly signal: AbortSignal;
}

export class Meeting implements AsyncDisposable {
  readonly #options: MeetingOptions;
  readonly #nodes: readonly string[];
  readonly #traps: Trap[] = [];

  /** @param nodes the servers that the fault will hit */
  constructor(options: MeetingOptions, nodes: readonly string[]) {
    this.#options = options;
    this.#nodes = nodes;
  }

  /**
   * Holds commands back in the proxy until this is disposed of. A client cannot tell that from a
   * server that is about to fail.
   * @param answersWaiters the server will answer a blocking read itself, so it must have that read
   */
  async arrange(answersWaiters: boolean): Promise<void> {
    const { roster, record } = this.#options;
    if (!hasCommandParts(record.subject)) return;
    const roles = grouped(roster.alive, (name) =>
      roster.alive.find((other) => arePeers(name, other, record.subject)),
    );
    const pairs = [...roles.values()].map((peers) => ({
      waiter: peers.findLast((name) => this.#blockingReadsOf(name).length > 0),
      peers,
    }));
    const waits = pairs.flatMap(({ waiter }) => (waiter ? this.#blockingReadsOf(waiter) : []));
    if (answersWaiters) return this.#awaitWaiters(waits);
    await this.#hold(waits, NEXT_READ_LIMIT);
    const releases = this.#releasesOfLongLeases();
    await this.#hold(releases, this.#timeForReleases(releases));
    const workers = pairs
      .filter(({ peers }) => !releases.some(({ instance }) => peers.includes(instance)))
      .flatMap(({ waiter, peers }) => peers.find((name) => name !== waiter) ?? []);
    const commands = workers.flatMap((name) => this.#commandOfWork(name) ?? []);
    // While nothing is held, no timeout runs, so the first command may take as long as it needs.
    const isHolding = waits.length + releases.length > 0;
    await this.#hold(commands, NEXT_COMMAND_LIMIT, isHolding ? 0 : FIRST_COMMAND_LIMIT);
  }

  /**
   * A lease that ends within the wait could show nothing, and would only make the run longer. Nor
   * could a key that no other request asks for.
   */
  #releasesOfLongLeases(): Target[] {
    const { begin, locks, calm } = this.#options.record;
    const { failover, recoverWithin = STUCK_AFTER } = begin;
    const turn = failover && TURNS_FOR_LOCKS[failover];
    if (turn === undefined) return [];
    const instances = [...new Set(calm.loads.map(({ instance }) => instance))];
    const longLocks = locks.all.filter(
      ({ lease, release, isShared }) =>
        isShared && lease > recoverWithin && this.#nodes.includes(release.node),
    );
    return instances.flatMap((instance, index) => {
      const { release } = longLocks[turn * instances.length + index] ?? {};
      if (!release) return [];
      // The same command may also delete other keys, such as those of a cache.
      const notOn = calm.traffic
        .sentBy(instance, calm.from, calm.to)
        .filter((one) => one.shape === release.shape)
        .filter((one) => sightingOfKey(one).id !== sightingOfKey(release).id)
        .map(keyFamilyOf);
      return { instance, shape: release.shape, notOn: [...new Set(notOn)] };
    });
  }

  /** Each release comes within one round of the requests, but a held one delays that round. */
  #timeForReleases(releases: readonly Target[]): Millis {
    const rounds = releases.map(({ instance }) => usualPauseOf(instance, this.#options.record));
    return sum(rounds.map((round) => nanosToMillis(2 * round + BUSY_DELAY)));
  }

  #blockingReadsOf(instance: string): Target[] {
    const { record } = this.#options;
    const reads = [
      ...record.commandsOf(instance, record.calm.from, record.lastAt),
      ...record.listening.blockingReadsOf(instance),
    ].filter((command) => isBlockingRead(command) && this.#nodes.includes(command.node));
    return [...new Set(reads.map(({ shape }) => shape))].map((shape) => ({ instance, shape }));
  }

  /** Its most frequent regular command, and a write if it has one. */
  #commandOfWork(instance: string): Target | undefined {
    const { record } = this.#options;
    const { calm } = record;
    const { parts, roleParts } = routineOf(instance, calm);
    const regular = new Set([...parts, ...roleParts].map(({ group }) => group));
    const commands = record
      .commandsOf(instance, calm.from, calm.to)
      .filter((command) => regular.has(sightingOfKey(command).group) && !command.listens);
    const writes = commands.filter(({ traits }) => traits.use !== 'read');
    const byShape = grouped(writes.length > 0 ? writes : commands, ({ shape }) => shape);
    const [mostFrequent] = [...byShape].sort(([, one], [, other]) => other.length - one.length);
    return mostFrequent && { instance, shape: mostFrequent[0] };
  }

  /** @param firstLimit how long it waits for the first command, before `limit` begins */
  async #hold(targets: readonly Target[], limit: Millis, firstLimit: Millis = 0): Promise<void> {
    const { proxy, signal } = this.#options;
    const spec = { nodes: this.#nodes, topics: TOPICS, count: 1 };
    const traps = await Promise.all(
      targets.map(({ instance: contender, ...command }) =>
        proxy.setTrap({ ...spec, contender, ...command, holds: 'request', scope: 'connection' }),
      ),
    );
    this.#traps.push(...traps);
    const sprung = traps.map((trap) => trap.sprung);
    const waitFor = (commands: Promise<unknown>, time: Millis) =>
      within(time, 'the commands', commands, signal).catch(() => signal.throwIfAborted());
    if (traps.length > 0) await waitFor(Promise.race(sprung), firstLimit);
    await waitFor(Promise.all(sprung), limit);
  }

  async #awaitWaiters(waits: readonly Target[]): Promise<void> {
    const { roster, record } = this.#options;
    const isWaiting = ({ instance, shape }: Target): boolean =>
      record.listening.blockingReadsOf(instance).some((read) => read.shape === shape);
    await roster.until(() => waits.every(isWaiting), NEXT_READ_LIMIT);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#traps.map((trap) => trap.lift()));
  }
}
