/**
 * Runs a contender from its assignment until its end. It works in one of three ways:
 *
 * - The user's program is a service: the contender keeps it running, and may send it load.
 * - The user's program does its own work under the lock: the contender only starts it.
 * - Otherwise the contender takes the lock itself, in the loop of loop.ts.
 */

import type { CustomLockAssignment } from '../../model/custom-lock.ts';
import { pause } from '../../model/deadline.ts';
import { messageOf, UsageError } from '../../model/errors.ts';
import type { Lock } from '../../model/lock.ts';
import { steeringOf } from '../../model/lock-profile.ts';
import { randomFrom } from '../../model/random.ts';
import { askersOf } from '../../model/scenario.ts';
import { type Clock, clockFrom, LONGEST_TIMER, type Millis } from '../../model/time.ts';
import { Ledger } from '../../servers/ledger.ts';
import { hasProcessorTime } from '../../servers/runtime/processor-time.ts';
import type { EndedError } from '../drivers/driver.ts';
import { Asker } from './asker.ts';
import { behaviourOf } from './behaviour.ts';
import { keepRunning } from './keep-running.ts';
import { Loop } from './loop.ts';
import { withOwnName } from './other-name.ts';
import { LOOK_EVERY, ProgramStops, RARE_LOOK, type Stop } from './program-stops.ts';
import type { Assignment } from './protocol.ts';
import type { Ticks } from './recorder.ts';
import type { Run } from './run.ts';
import { runService } from './run-service.ts';

const RECONNECT_INTERVAL: Millis = 50;
/** Each attempt starts the user's program again, which costs much more than a connection. */
const RESTART_INTERVAL: Millis = 1_000;
/**
 * After this many incarnations, a custom lock starts at most STARTS_EACH_LEASE times during one
 * lease. A program may keep ending while its server is down, and must not use up its incarnations.
 * The pause depends on the lease, since the length of a fault does too.
 */
const QUICK_STARTS = 10;
const STARTS_EACH_LEASE = 20;

/**
 * Resolves when it has written its last line, and closed its connections.
 * @throws EndedError if its program ends by itself
 */
export const runContender = async (original: Assignment, run: Run): Promise<void> => {
  // A scenario may have this contender lock another name than the others do.
  const assignment = withOwnName(original);
  const { name, workload, customLock } = assignment;
  const clock = { ...clockFrom(assignment.origin), wall: run.wall };
  const askerNamed = (asker: string): Asker => new Asker(asker, assignment, clock, run);
  const first = askerNamed(name);
  run.askers = [first, ...askersOf(workload, name).slice(1).map(askerNamed)];
  using stops = preparePauseRecording(assignment, run, clock);
  const ready = (): void => {
    run.record({ type: 'started', pid: process.pid });
    void run.tell({ type: 'ready' });
  };
  const done = (): Promise<void> => {
    stops?.[Symbol.dispose]();
    return run.tell({ type: 'done', count: run.end({ type: 'stopped', pid: process.pid }) });
  };
  const { host } = run;
  if (host && customLock?.source.kind === 'program' && customLock.source.service) {
    // When the test sends all requests itself, the service only has to be kept running.
    const serve = customLock.onlyKeepsRunning ? keepRunning : runService;
    await serve(assignment, customLock, {
      host,
      gates: first.gates,
      whenUnpaused: run.suspension.over,
      ready,
      rerun: (code) => run.record({ type: 'rerun', ...(code !== undefined && { code }) }),
      onJob: (job, state) =>
        run.record(state === 'confirmed' ? { type: 'submit', job } : { type: 'offer', job, state }),
      onLaunch: () => run.record({ type: 'launch' }),
      onDiscovery: () => run.record({ type: 'discovery' }),
      started: run.started,
      stop: run.stop.signal,
    });
    return done();
  }
  // A lock that takes `orders` acquires and releases when our loop tells it to.
  const doesOwnWork = customLock && steeringOf(customLock.traits) !== 'orders';
  if (doesOwnWork) {
    // Usually recording begins with the conductor's `go` message, but this program may start before
    // that message.
    run.watchPauses();
    ready();
    await first.gates.pass('acquire');
    await runOwnWork(assignment, customLock, run);
    return done();
  }
  await runLoops(assignment, run, { clock, first, ready, done });
};

interface Lifecycle {
  readonly clock: Clock;
  /** The asker that has the contender's name. */
  readonly first: Asker;
  /** Reports that the run may begin. */
  readonly ready: () => void;
  /** Writes the last line, and reports the end. */
  readonly done: () => Promise<void>;
}

/** Connects to the lock, and runs the loop of each asker until the contender must stop. */
const runLoops = async (
  assignment: Assignment,
  run: Run,
  { clock, first, ready, done }: Lifecycle,
): Promise<void> => {
  const { name, workload, customLock } = assignment;
  await using ledger = new Ledger(assignment.ledger);
  run.death.signal.addEventListener('abort', () => void ledger[Symbol.asyncDispose]());
  await ledger.connected();
  // A `late` contender connects only when the scenario first lets it acquire.
  const { late } = behaviourOf(workload, name);
  if (late) {
    ready();
    await first.gates.pass('acquire');
    run.record({ type: 'launch' });
  }
  if (customLock && assignment.incarnation > QUICK_STARTS) {
    await pause(workload.ttl / STARTS_EACH_LEASE, run.stop.signal).catch(() => {});
  }
  const connect = (): Promise<Lock> => connectLock(assignment, run, clock);
  // Only a late or restarted contender retries, since a fault may be in its way. At the start of a
  // run, all servers are reachable.
  await using lock =
    late || assignment.incarnation > 1
      ? await connectWithRetries(connect, first, run)
      : await connect();
  if (lock) {
    // Each further asker has a lock object of its own, on the same client.
    for (const [index, asker] of run.askers.entries()) {
      asker.lock = index === 0 ? lock : lock.siblings?.[index - 1];
    }
    if (!late) ready();
    await run.started;
    await Promise.all(
      run.askers.map((asker) => loopOf(asker, assignment, run, { clock, ledger }).run()),
    );
  }
  await done();
};

/**
 * Prepares the recording of times in which the contender or its program could not run. That takes
 * CPU time, and pauses before the work do not matter, so it begins only with `run.watchPauses`.
 */
const preparePauseRecording = (
  { customLock }: Assignment,
  run: Run,
  clock: Clock,
): ProgramStops | undefined => {
  if (customLock?.ignoresPauses) return undefined;
  const { host, suspension } = run;
  const { every } = suspension;
  const record = (stop: Stop): void => run.record({ type: 'gap', ...stop, program: true });
  const leader = (): number | undefined => host?.family.program?.leader.pid;
  // A large application has dozens of instances at once, and no lease of theirs is judged.
  const lookEvery = customLock?.onlyKeepsRunning ? RARE_LOOK : LOOK_EVERY;
  const options = { clock, every, record, leader, lookEvery };
  const stops = host && hasProcessorTime() ? new ProgramStops(options) : undefined;
  // A `host` means that this process is the supervisor. The lock runs in the user's program, so
  // none of the supervisor's CPU time counts as the lock's.
  const ticks: Partial<Ticks> = {
    every,
    ...(host && { used: () => 0 }),
  };
  run.watchPauses = () => {
    for (const { recorder } of run.askers) recorder.watchGaps(ticks);
    stops?.start();
  };
  return stops;
};

/** Each kind of lock is loaded only when it is needed. */
const connectLock = async (assignment: Assignment, { host }: Run, clock: Clock): Promise<Lock> => {
  const { name, customLock, lock, lockOptions: options, servers, workload } = assignment;
  if (customLock) {
    return (await import('../drivers/connect.ts')).connectCustomLock(
      { ...assignment, host },
      customLock,
      clock,
    );
  }
  const { LOCKS } = await import('../../locks/built-in/catalogue.ts');
  const definition = LOCKS.find((candidate) => candidate.name === lock);
  if (!definition) throw new Error(`no such lock: ${lock}`);
  const { ttl, contract, roles } = workload;
  return definition.connect({
    servers,
    ttl,
    clock,
    options,
    contract,
    shared: roles?.[name]?.shared === true,
  });
};

/** Tries to connect until it succeeds; undefined if the contender must stop before. */
const connectWithRetries = async (
  connect: () => Promise<Lock>,
  { recorder }: Asker,
  { stop, host }: Run,
): Promise<Lock | undefined> => {
  let reported: string | undefined;
  while (!stop.signal.aborted) {
    try {
      return await connect();
    } catch (error) {
      const message = messageOf(error);
      if (message !== reported) recorder.record({ type: 'error', message });
      reported = message;
      await pause(host ? RESTART_INTERVAL : RECONNECT_INTERVAL, stop.signal).catch(() => {});
    }
  }
  return undefined;
};

const loopOf = (
  { name, lock, gates, recorder }: Asker,
  { incarnation, key, resource, workload, seed }: Assignment,
  { recovery, stop, suspension }: Run,
  { clock, ledger }: { readonly clock: Clock; readonly ledger: Ledger },
): Loop => {
  if (!lock) throw new Error(`this lock has no asker ${name}`);
  return new Loop({
    who: `${name}#${incarnation}`,
    key,
    resource,
    ttl: workload.ttl,
    clock,
    lock,
    ledger,
    behaviour: behaviourOf(workload, name),
    fenced: workload.fenced ?? false,
    random: randomFrom(seed, name, incarnation),
    gates,
    recovery,
    recorder,
    whenUnpaused: suspension.over,
    stop: stop.signal,
  });
};

/** Runs a program that takes locks for its own work, until the contender must stop. */
const runOwnWork = async (
  assignment: Assignment,
  customLock: CustomLockAssignment,
  { host, stop }: Run,
): Promise<void> => {
  if (stop.signal.aborted) return;
  await using work = await (await import('../drivers/connect.ts')).startWork(
    { ...assignment, host },
    customLock,
  );
  await Promise.race([work.ended, pause(LONGEST_TIMER, stop.signal).catch(() => {})]);
};

/**
 * Reports that the custom lock's program has ended. The conductor decides whether to start a new
 * incarnation.
 */
export const reportEnd = (
  { message, wasAcquiring, lastLines, code }: EndedError,
  run: Run,
): Promise<void> => {
  const count = run.end({ type: 'error', message, programEnd: code === undefined ? {} : { code } });
  run.finish(); // ends the loops of its other askers
  return run.tell({ type: 'ended', message, wasAcquiring, lastLines, count });
};

/** Reports an error that ends the contender, even if the history cannot be written. */
export const reportFailure = (
  error: unknown,
  run: Run,
  isOfProgram = error instanceof UsageError,
): Promise<void> => {
  const message = messageOf(error);
  let count = 0;
  try {
    count = run.end({ type: 'error', message });
  } catch {
    // The disk may be full. The message below still carries the error.
  }
  return run.tell({ type: 'failed', message, count, isOfProgram });
};
