/**
 * The process of a contender. The conductor starts it. It ends on request, or when the conductor is gone. If nothing is left of a run in it, it
 * stays for another one.
 */

import type { CustomLockAssignment } from '../../model/custom-lock.ts';
import { pause } from '../../model/deadline.ts';
import { messageOf, RedlockChaosError } from '../../model/errors.ts';
import type { Lock } from '../../model/lock.ts';
import { steeringOf } from '../../model/lock-profile.ts';
import { randomFrom } from '../../model/random.ts';
import { askersOf } from '../../model/scenario.ts';
import { clockFrom, LONGEST_TIMER, type Millis, nanos } from '../../model/time.ts';
import { Ledger } from '../../servers/ledger.ts';
import { endFamily, ownFamily } from '../../servers/runtime/process-family.ts';
import { hasProcessorTime, ownWaitForCpu } from '../../servers/runtime/processor-time.ts';
import { EndedError } from '../custom/driver.ts';
import { runningProgramId } from '../custom/running-program.ts';
import { Asker } from './asker.ts';
import { behaviourOf } from './behaviour.ts';
import { Loop } from './loop.ts';
import { withOwnName } from './other-name.ts';
import { LOOK_EVERY, ProgramStops } from './program-stops.ts';
import type { Assignment, FromContender, ToContender } from './protocol.ts';
import type { Recorder } from './recorder.ts';
import { isClean, writeOutputTo } from './reuse.ts';
import { Run } from './run.ts';
import { runService } from './run-service.ts';

/** Resolves when the message is written. If this process ended earlier, a message in a full channel would be lost. */
const tell = (message: FromContender): Promise<void> =>
  new Promise((written) => {
    if (process.connected) process.send?.(message, undefined, undefined, () => written());
    else written();
  });

let hasUnreportedLines = false;

/** Lines that are written together wake the conductor once. */
const reportLines = (): void => {
  if (hasUnreportedLines) return;
  hasUnreportedLines = true;
  process.nextTick(() => {
    hasUnreportedLines = false;
    void tell({ type: 'wrote' });
  });
};

const CONNECT_AGAIN: Millis = 50;
/** A program that keeps ending while its server is down is started more slowly after that. The longer its lease, the longer such a fault lasts. */
const QUICK_STARTS = 10;
const STARTS_EACH_LEASE = 20;

let run = new Run();

const runContender = async (assignment: Assignment): Promise<void> => {
  const { name, incarnation, resource, key, workload, servers } = assignment;
  const clock = clockFrom(assignment.origin);
  const first = new Asker(name, assignment, clock, reportLines);
  const siblings = askersOf(workload, name).slice(1);
  run.askers = [first, ...siblings.map((sibling) => new Asker(sibling, assignment, clock, reportLines))];
  const { gates } = first;
  const ready = (): void => {
    run.record({ type: 'started', pid: process.pid });
    void tell({ type: 'ready' });
  };
  using stops =
    assignment.customLock?.source.kind === 'program' && hasProcessorTime()
      ? new ProgramStops({ clock, record: (gap) => run.record({ type: 'gap', ...gap, program: true }) })
      : undefined;
  // Watching takes CPU time, and pauses before the workload do not matter.
  run.watchPauses = () => {
    // Only a scenario that directs a program needs to know exactly when a stop began.
    const { traits, mayBackOff } = assignment.customLock ?? {};
    const rareTicks = stops && (traits?.service || mayBackOff) ? { interval: LOOK_EVERY, waited: ownWaitForCpu } : undefined;
    for (const { recorder } of run.askers) recorder.watchGaps(rareTicks);
    stops?.start();
  };
  const done = (): Promise<void> => {
    stops?.[Symbol.dispose]();
    const count = run.end({ type: 'stopped', pid: process.pid });
    return tell({ type: 'done', count });
  };
  if (assignment.customLock?.source.kind === 'program' && assignment.customLock.source.service) {
    const rerun = (code: number | undefined): void => void run.record({ type: 'rerun', ...(code !== undefined && { code }) });
    const submitted = (job: string): void => void run.record({ type: 'submit', job });
    const onDiscovery = (): void => run.record({ type: 'discovery' });
    await runService(assignment, assignment.customLock, {
      gates,
      ready,
      rerun,
      submitted,
      onDiscovery,
      started: run.started,
      stop: run.stop.signal,
    });
    return done();
  }
  if (assignment.customLock && steeringOf(assignment.customLock.traits) !== 'orders') {
    run.watchPauses(); // its work does not wait for `go`
    ready();
    await gates.pass('acquire');
    await runOwnWork(assignment, assignment.customLock);
    return done();
  }
  await using ledger = new Ledger(assignment.ledger);
  await ledger.connected();
  const behaviour = behaviourOf(workload, name);
  if (behaviour.late) {
    ready();
    await gates.pass('acquire');
  }
  const connect = async (): Promise<Lock> => {
    const { customLock, lock, lockOptions: options } = assignment;
    // Loaded only when needed.
    if (customLock) return (await import('../custom/connect.ts')).connectCustomLock(assignment, customLock, clock);
    const { LOCKS } = await import('../built-in/catalogue.ts');
    const definition = LOCKS.find((one) => one.name === lock);
    if (!definition) throw new Error(`no such lock: ${lock}`);
    return definition.connect({
      servers,
      ttl: workload.ttl,
      clock,
      options,
      contract: workload.contract,
      shared: workload.roles?.[name]?.shared === true,
    });
  };
  if (assignment.customLock && incarnation > QUICK_STARTS) await pause(workload.ttl / STARTS_EACH_LEASE, run.stop.signal).catch(() => {});
  // At the start of a run all servers are reachable. Later, faults may prevent a connection.
  await using lock = behaviour.late || incarnation > 1 ? await connectWithRetries(connect, first.recorder) : await connect();
  if (lock) {
    for (const [index, asker] of run.askers.entries()) asker.lock = index === 0 ? lock : lock.siblings?.[index - 1];
    if (!behaviour.late) ready();
    await run.started;
    const runLoop = ({ name, lock, gates, recorder }: Asker): Promise<void> => {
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
        random: randomFrom(assignment.seed, name, incarnation),
        gates,
        recovery: run.recovery,
        recorder,
        stop: run.stop.signal,
      }).run();
    };
    await Promise.all(run.askers.map(runLoop));
  }
  await done();
};

/** Runs a program that takes locks for its own work, until the contender must stop. */
const runOwnWork = async (assignment: Assignment, customLock: CustomLockAssignment): Promise<void> => {
  if (run.stop.signal.aborted) return;
  await using work = await (await import('../custom/connect.ts')).startWork(assignment, customLock);
  await Promise.race([work.ended, pause(LONGEST_TIMER, run.stop.signal).catch(() => {})]);
};

/** Tries to connect until it succeeds; undefined if the contender must stop before. */
const connectWithRetries = async (connect: () => Promise<Lock>, lines: Recorder): Promise<Lock | undefined> => {
  let reported: string | undefined;
  while (!run.stop.signal.aborted) {
    try {
      return await connect();
    } catch (error) {
      const message = messageOf(error);
      if (message !== reported) lines.record({ type: 'error', message });
      reported = message;
      await pause(CONNECT_AGAIN, run.stop.signal).catch(() => {});
    }
  }
  return undefined;
};

const describe = async (file: string): Promise<void> => {
  try {
    const { on } = await (await import('../custom/module-driver.ts')).loadModule(file);
    await tell({ type: 'described', ...(on && { on }) });
  } catch (error) {
    await tell({ type: 'failed', message: error instanceof RedlockChaosError ? error.sentence : messageOf(error), count: 0 });
  }
  process.exit();
};

/** Ends this process with all that its program has left behind. */
const killGroup = (): void => {
  endFamily({ group: process.pid });
  process.kill(-process.pid, 'SIGKILL');
};

/** Reports that the custom lock's program has ended. The conductor starts a new incarnation, as a supervisor would. */
const reportEnd = ({ message, wasAcquiring, lastLines }: EndedError): Promise<void> => {
  const count = run.end({ type: 'error', message });
  run.finish(); // the loops of its other askers
  return tell({ type: 'ended', message, wasAcquiring, lastLines, count });
};

const fail = (error: unknown): void => {
  const message = messageOf(error);
  let count = 0;
  try {
    count = run.end({ type: 'error', message });
  } finally {
    process.exitCode = 1;
    void tell({ type: 'failed', message, count }).then(() => process.exit());
  }
};

/** Blocks the event loop, as a garbage collection or a large JSON document would. */
const keepBusy = (duration: Millis): void => {
  const { now } = clockFrom('0');
  for (const end = now() + nanos(duration); now() < end; );
};

/** The wall clock, as lock libraries see it. */
const wall = (): Millis => clockFrom('0').wall();

/** An uncaught error of a custom lock's library would end the user's process too. Only a custom lock has `traits`. */
const thrown = (error: unknown): void => {
  if (run.traits) void reportEnd(new EndedError(`it threw: ${messageOf(error)}`, false)).then(killGroup);
  else fail(error);
};

/** Runs one incarnation. Then this process waits for another assignment, or ends. */
const serve = async (assignment: Assignment): Promise<void> => {
  let hasDied = false;
  const family = assignment.customLock && ownFamily();
  await runContender(assignment).catch((error: unknown) => {
    if (!(error instanceof EndedError)) throw error;
    hasDied = true;
    return reportEnd(error);
  });
  for (const asker of run.askers) asker[Symbol.dispose]();
  if (assignment.mayStay && (await isClean(assignment))) {
    if (family) endFamily(family); // its daemons
    return tell({ type: 'idle' });
  }
  process.exitCode = 0;
  if (hasDied || assignment.customLock?.source.kind === 'program') killGroup();
  process.disconnect();
};

process.on('uncaughtException', thrown);
process.on('unhandledRejection', thrown);
process.on('disconnect', () => {
  // The conductor is gone: end this process and all its child processes.
  if (process.exitCode === undefined) killGroup();
  process.exit();
});
process.on('message', (message: ToContender) => {
  switch (message.type) {
    case 'assignment':
      return void serve(withOwnName(message)).catch(fail);
    case 'log':
      // The first message of another run. A `stop` for the last one may still have come after `idle`.
      run = new Run();
      return writeOutputTo(message.file);
    case 'load':
      return void import('../custom/connect.ts').then(() => tell({ type: 'loaded' }));
    case 'go':
      run.watchPauses();
      return run.start();
    case 'gate':
      if (message.closed) run.asker(message.asker)?.gates.close(message.gate, message.atMost);
      else run.asker(message.asker)?.gates.open(message.gate);
      return void tell({ type: 'gate-set', id: message.id });
    case 'cancel':
      return void tell({ type: 'cancelled', id: message.id, found: run.asker(message.asker)?.cancel(message.operation) ?? false });
    case 'recover':
      return run.beginRecovery();
    case 'block':
      return keepBusy(message.for);
    case 'wall':
      return void tell({ type: 'wall', id: message.id, wall: wall() });
    case 'traits':
      return void tell({ type: 'traits', id: message.id, traits: run.traits ?? { word: '', asks: false, extends: false } });
    case 'program':
      return void tell({ type: 'program', id: message.id, pid: runningProgramId() });
    case 'look':
      return void Promise.all(run.askers.map(({ recorder }) => recorder.recordIfInside?.())).then(() =>
        tell({ type: 'looked', id: message.id }),
      );
    case 'describe':
      return void describe(message.file);
    case 'stop':
      return run.finish();
  }
});
