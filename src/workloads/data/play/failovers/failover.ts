/**
 * Carries out the steps of a script that surround a failover, and keeps what they have seen.
 * `FailoverStep` in steps.ts says what each does.
 */

import { checkFault } from '../../../../faults/catalogue.ts';
import { silenceJobFetches } from '../../../../faults/interrupt-connections.ts';
import { lastingWrites } from '../../../../history/call-effects.ts';
import { doesWorkOf } from '../../../../history/call-queries.ts';
import { isGrant } from '../../../../history/lock-uses.ts';
import type { Exchange } from '../../../../history/traffic.ts';
import type { FollowUp } from '../../../../model/app-request.ts';
import { replicationCutOf } from '../../../../model/lost-writes.ts';
import { timeIn } from '../../../../model/service.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import type { CallQuery } from '../../../../model/stored/call-query.ts';
import type { BackgroundLock } from '../../../../model/stored/interrupted-writes.ts';
import type { KeyChange } from '../../../../model/table-changes.ts';
import type { Millis, Nanos } from '../../../../model/time.ts';
import { keyFamilyOf, type Trap } from '../../../../model/trap.ts';
import { VICTIM } from '../../../../model/trial.ts';
import { LONGEST_PERIOD } from '../../learn/requests/watch-tasks.ts';
import { type AppCall, quietTimeOf } from '../../service/calls/calls.ts';
import type { DataBed } from '../../service/calls/data-bed.ts';
import { awaitLateWork } from '../../service/calls/late-work.ts';
import { nodesServing } from '../../service/calls/serving-nodes.ts';
import type { FailoverActions } from '../rounds/interpreter.ts';
import type { Round } from '../rounds/round.ts';
import type { FailoverStep, Hold, ScriptStep } from '../rounds/steps.ts';
import {
  Client,
  type FollowUps,
  hasArrived,
  hasChangedData,
  REPLY_LIMIT,
  type Try,
} from './client.ts';
import { type Forgotten, replicatedIn, replicatedWritesOf } from './forgotten.ts';
import { familiesChangedBy } from './forgotten-keys.ts';
import { type Replacement, replacePrimariesOf } from './primaries.ts';
import { enqueuesJob, pollersAmong } from './workers.ts';

/** Sentinel needs about ten seconds to make a restarted primary a replica. */
const ERRORS_AFTER_FAILOVER: Millis = 40_000;
const ERRORS_AFTER_CLOSE: Millis = 10_000;
/** Most queues try a failed job again within this time, which spares the trial a real failover. */
const JOB_AFTER_CLOSE: Millis = 35_000;
/** The first requests after a failover may each meet a dead connection of the pool. */
const MOST_REQUESTS = 10;
const REQUEST_PAUSE: Millis = 300;
/** The second write may have to wait for a row that the held one's transaction has locked. */
const TWIN_REPLY_LIMIT: Millis = 1_000;
/** A longer wait could outlast the timeout of the attempt that is held meanwhile. */
const WAIT_FOR_PEER: Millis = 800;
const LOOK_INTERVAL: Millis = 200;

/** The examiner of a trial implements this, so that the steps can wait for its data. */
export interface Audit {
  /** Gives the work that is owed so far its time. Resolves to whether a follow-up could show more. */
  awaitWork(): Promise<boolean>;
  /** Default: a try counts once it has arrived. */
  isToBeJudged?(attempt: Try): Promise<boolean>;
}

interface FailoverContext {
  readonly bed: DataBed;
  readonly round: Round;
  /** The profile of the trial's request. */
  readonly request: CallProfile;
  /** The families of keys whose loss has done harm in a rehearsal. */
  readonly suspects?: readonly string[] | undefined;
  readonly audit?: Audit;
}

type Steps = { readonly [Step in FailoverStep as Step['do']]: (step: Step) => Promise<unknown> };

export class Failover implements FailoverActions {
  readonly client: Client;
  replacements: readonly Replacement[] = [];
  /** Undefined until a replica has taken over. */
  promotedAt: Nanos | undefined;
  /** When the test has deleted a lock's key, in place of a failover. */
  deletedAt: Nanos | undefined;
  /** Undefined unless the request was sent while the replica lagged. */
  forgotten: Forgotten | undefined;
  followUps: FollowUps | undefined;
  /** The client had its reply before the fault, so the interrupted write is that of a job. */
  isInJob = false;
  election: { readonly hasAnyAsked: boolean; readonly grant: Exchange | undefined } | undefined;
  /** The held query, as another instance has sent it meanwhile. */
  twin: Exchange | undefined;
  readonly #context: FailoverContext;
  #readKeys: () => Promise<KeyChange[]> = async () => [];
  #isFollowUpWanted = true;

  constructor(context: FailoverContext) {
    this.#context = context;
    this.client = new Client(context.bed, context.round, context.request);
  }

  readonly #steps: Steps = {
    'watch-locks': () => this.client.keys.watch(),
    'cut-replication': ({ replica }) => this.#cutReplication(replica),
    'hold-jobs': () => this.#holdJobs(),
    'await-confirmation': ({ job }) => this.#awaitConfirmation(job),
    'break-connection': () => this.#breakConnection(),
    'fail-over': ({ of, isLossless }) => this.#failOver(of, isLossless),
    'restart-primaries': () => this.#restartPrimaries(),
    'await-work': () => this.#awaitWork(),
    'follow-up': ({ as }) => this.#followUp(as),
    'try-locks': () => this.#tryLocks(),
    'await-task': ({ at }) => this.#awaitTask(at),
    'hold-task': ({ hold, needsWork }) => this.#holdTask(hold, needsWork),
    'forget-lock': ({ lock, hold }) => this.#forgetLock(lock, hold),
    'await-election': ({ lock }) => this.#awaitElection(lock),
    'await-twin': (step) => this.#awaitTwin(step),
  };

  has(step: ScriptStep): step is FailoverStep {
    return step.do in this.#steps;
  }

  async play(step: FailoverStep): Promise<boolean> {
    return (await this.#steps[step.do](step as never)) !== false;
  }

  #holdJobs(): Promise<void> {
    const { bed, round, request } = this.#context;
    return round.injectFault('hold', silenceJobFetches(pollersAmong(bed, request)));
  }

  async #restartPrimaries(): Promise<void> {
    for (const { former } of this.replacements)
      await this.#context.round.healFault(`kill-${former}`);
  }

  async #cutReplication(replica: string | undefined): Promise<void> {
    const { bed, round } = this.#context;
    this.#readKeys = await bed.stores.watchKeys();
    await round.injectFault('cut', checkFault(replicationCutOf(replica)));
  }

  async #awaitConfirmation(job: 'held' | 'done' | undefined): Promise<void> {
    const { bed, round, request, suspects = [] } = this.#context;
    const call = round.latest;
    const writesSoFar = (): Exchange[] => replicatedWritesOf(call, replicatedIn(bed));
    const isConfirmed = (): boolean => call.returned()?.reply.outcome === 'accepted';
    const hasReturned = (): boolean => call.returned() !== undefined;
    // The relay of an outbox enqueues after the reply.
    const hasEnqueued = (): boolean =>
      (!isConfirmed() || writesSoFar().length > 0) &&
      bed.since(call.queries().at(-1)?.at ?? 0) > quietTimeOf({ gap: 0 });
    const isInTime = await bed.until(hasReturned, REPLY_LIMIT + 2 * (request.duration ?? 0));
    if (isInTime && job) await bed.until(hasEnqueued, bed.invariants.settle + quietTimeOf(request));
    if (isInTime && job === 'done') await round.finish();
    await bed.testbed.proxy.catchUp();

    const writes = writesSoFar();
    const families = familiesChangedBy(writes, await this.#readKeys());
    const deciding = families.filter(({ name }) => suspects.includes(name));
    this.forgotten = {
      writes,
      families,
      blamed: deciding.length > 0 ? deciding : families,
      isConfirmed: isConfirmed(),
      job: job === 'held' ? this.#fateOfJob(call, writes) : undefined,
    };
  }

  #fateOfJob(call: AppCall, writes: readonly Exchange[]): Forgotten['job'] {
    const { bed, request } = this.#context;
    if (writes.length === 0) return 'not-enqueued';
    if (!enqueuesJob(bed, writes, request)) return undefined;
    return doesWorkOf(request.first, call.signatures()) ? 'escaped' : 'forgotten';
  }

  #noteWhoseWriteIsHeld(): void {
    const { bed, round } = this.#context;
    const isOfWorker = bed.workerOf(round.heldQuery?.by ?? VICTIM) !== undefined;
    if (this.promotedAt === undefined)
      this.isInJob = isOfWorker || Boolean(round.latest.returned());
  }

  async #breakConnection(): Promise<void> {
    this.#noteWhoseWriteIsHeld();
    await this.#context.round.drop();
    await this.#context.round.release();
  }

  async #failOver(node: string | undefined, isLossless: boolean): Promise<void> {
    const { bed, round } = this.#context;
    if (round.heldQuery) this.#noteWhoseWriteIsHeld();
    const written = this.forgotten?.writes ?? [round.heldQuery as Exchange];
    const nodes =
      node === undefined ? written.map((one) => one.node) : nodesServing({ node }, bed.run.begin);
    this.replacements = await replacePrimariesOf(nodes, { bed, round, isLossless });
    // The server's death would have closed the silent connections at once. But a worker that came
    // back then could still fetch the job from a shard whose turn has not come.
    await round.healFault('hold');
    this.promotedAt = bed.now;
  }

  /**
   * A closed connection only finds the moments that matter, so it gets a short wait. The real
   * failover that follows a failure waits for the whole deadline.
   * @returns how long it has waited in vain
   */
  readonly awaitLate = async (isDone: () => Promise<boolean>): Promise<Millis | undefined> => {
    const { bed } = this.#context;
    if (this.promotedAt !== undefined) return awaitLateWork(bed, { isAsync: true, isDone });
    const deadline = timeIn('--job-deadline', bed.options.jobDeadline) ?? JOB_AFTER_CLOSE;
    const forJob = this.isInJob ? Math.min(JOB_AFTER_CLOSE, deadline) : 0;
    const limit = Math.max(bed.invariants.settle, forJob);
    return (await bed.until(isDone, limit, LOOK_INTERVAL)) ? undefined : limit;
  };

  async #awaitWork(): Promise<void> {
    if (!this.#isFollowUpWanted || !(await this.client.awaitReply())) return;
    await this.client.finish();
    this.#isFollowUpWanted = (await this.#context.audit?.awaitWork()) ?? true;
  }

  #send(followUp: FollowUp): Promise<FollowUps> {
    return this.client.followUp(followUp, {
      limit: this.promotedAt === undefined ? ERRORS_AFTER_CLOSE : ERRORS_AFTER_FAILOVER,
      forgotten: this.forgotten,
      isToBeJudged: async (attempt) =>
        this.#context.audit?.isToBeJudged?.(attempt) ?? hasArrived(attempt),
      awaitLate: this.awaitLate,
    });
  }

  async #followUp(followUp: FollowUp): Promise<void> {
    const { queries } = this.#context.round.latest;
    // A request that a lagging replica has stopped before its work leaves nothing to repeat.
    const isVain =
      this.forgotten?.isConfirmed === false && (followUp === 'new' || !hasChangedData(queries()));
    // No client repeats a request that has been confirmed before the fault.
    if (this.isInJob || isVain) this.#isFollowUpWanted = false;
    if (!this.#isFollowUpWanted) return;
    this.followUps = await this.#send(followUp);
    const hasFailed = !this.followUps.hasEnded && !this.forgotten;
    this.#isFollowUpWanted = !this.client.block && !hasFailed;
  }

  async #tryLocks(): Promise<void> {
    const isLocked = this.#isFollowUpWanted && (await this.client.keys.lastingLocks()).length > 0;
    if (isLocked) await this.#send('new');
  }

  readonly #giveWork = async (): Promise<void> => {
    const { bed, round } = this.#context;
    for (let tries = 0; tries < MOST_REQUESTS; tries += 1) {
      await round.start({ instance: VICTIM, side: 1 });
      const { latest } = round;
      const hasWritten = (): boolean => lastingWrites(latest.queries()).length > 0;
      await bed.news.until(() => latest.returned() !== undefined, REPLY_LIMIT);
      // A second request beside one that may have worked would look like repeated work.
      const reply = latest.returned()?.reply;
      if (!reply || reply.outcome === 'accepted' || hasWritten()) return;
      await round.wait(REQUEST_PAUSE);
    }
  };

  async #holdTask(hold: Hold, needsWork: boolean): Promise<boolean> {
    const { round } = this.#context;
    // Each round sends its poll, so that is held only when there is work to find.
    if (needsWork && hold.at.isShared) await this.#giveWork();
    const giveWork = needsWork && !hold.at.isShared ? this.#giveWork : undefined;
    return await round.holdTask(hold, LONGEST_PERIOD, giveWork);
  }

  /** Resolves to the first query since `from` that fits, or to undefined after the limit. */
  async #awaitQuery(fits: (query: Exchange) => boolean, from: Nanos, limit: Millis) {
    const { bed } = this.#context;
    const find = () => bed.instances.flatMap((one) => bed.sentBy(one, from)).find(fits);
    await bed.until(() => find() !== undefined, limit);
    return find();
  }

  async #awaitTask(at: CallQuery): Promise<void> {
    const { bed, round } = this.#context;
    await this.#awaitQuery(({ shape }) => shape === at.shape, bed.now, LONGEST_PERIOD);
    await round.wait(quietTimeOf({ gap: 0 }));
  }

  /** Instances on one schedule ask together, and the loser would then stay away for a whole round. */
  async #forgetLock({ node, shape, key }: BackgroundLock, hold: Hold): Promise<boolean> {
    const { bed, round, request } = this.#context;
    const notOn = request.requests.flatMap(({ touches = [] }) =>
      touches.filter((one) => one !== key),
    );
    const attempt = { node, shape, count: 1, writes: true, notOn } as const;
    const traps = await Promise.all(bed.instances.map((one) => bed.setTrap(one, attempt)));
    const waiting: Trap[] = [];
    for (const trap of traps) void trap.sprung.then((query) => query && waiting.push(trap));
    await this.#giveWork();
    await bed.news.until(() => waiting.length > 0, LONGEST_PERIOD);
    await bed.news.until(() => waiting.length > 1, WAIT_FOR_PEER);
    const [first] = waiting;
    const isHeld = await round.holdTask(hold, LONGEST_PERIOD, async () => first?.lift());
    this.deletedAt = bed.now;
    await bed.stores.removeKeys((one) => keyFamilyOf({ keys: [one] }) === key);
    await Promise.all(traps.map((trap) => (trap === first ? undefined : trap.lift())));
    return isHeld;
  }

  async #awaitElection({ shape, key = '', lease = 0 }: BackgroundLock): Promise<void> {
    const { bed, round } = this.#context;
    const killedAt = bed.run.faults.all.findLast(({ kind }) => kind === 'kill')?.injectAt ?? 0;
    // An attempt that has waited for the deletion is older than that.
    const lostAt = this.deletedAt === undefined ? killedAt : round.latest.from;
    const isAttempt = (query: Exchange): boolean =>
      query.shape === shape &&
      keyFamilyOf(query) === key &&
      (this.deletedAt === undefined || query.by !== round.heldQuery?.by) &&
      this.replacements.every(({ former }) => former !== query.node);
    const isNewGrant = (query: Exchange): boolean => isAttempt(query) && isGrant(query);
    const grant = await this.#awaitQuery(isNewGrant, lostAt, Math.max(LONGEST_PERIOD, lease));
    this.election = { grant, hasAnyAsked: Boolean(await this.#awaitQuery(isAttempt, lostAt, 0)) };
  }

  async #awaitTwin({ at, period, length }: FailoverStep & { do: 'await-twin' }): Promise<void> {
    const { bed, round } = this.#context;
    const held = round.heldQuery as Exchange;
    // Two holders on one schedule send their writes together, so the twin may have come first.
    const from = held.shape === at.shape ? held.at : round.latest.from;
    const isTwin = ({ shape, by }: Exchange): boolean => shape === held.shape && by !== held.by;
    const beginsRound = (query: Exchange): boolean =>
      query.shape === at.shape && query.by !== held.by && query.at > held.at;
    const roundTime = bed.invariants.settle + 2 * length;
    await this.#awaitQuery((one) => isTwin(one) || beginsRound(one), from, roundTime + 2 * period);
    const twin = await this.#awaitQuery(isTwin, from, roundTime);
    // A longer hold could outlast a timeout of the task, which would then give its work up.
    if (twin) await bed.until(() => twin.reply !== undefined, TWIN_REPLY_LIMIT);
    await round.release();
    await bed.until(() => !bed.isPending(held), bed.invariants.settle);
    if (twin) await round.wait(roundTime);
    this.twin = twin;
  }
}
