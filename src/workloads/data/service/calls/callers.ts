/**
 * The two ways to make a call. `requestCaller` sends a `--request`, or runs a `--load` command
 * once. `loopCaller` lets a self-driven application do one round of its loop.
 */

import type { Exchange } from '../../../../history/traffic.ts';
import type { Pair, RequestIdentity } from '../../../../model/app-request.ts';
import { NotReadyError, TooLateError } from '../../../../model/errors.ts';
import { openTogether } from '../../../../model/open-together.ts';
import { duration } from '../../../../model/phrases.ts';
import { startLimitOf } from '../../../../model/service.ts';
import type { CallQuery } from '../../../../model/stored/call-query.ts';
import { sum } from '../../../../model/sum.ts';
import { type Millis, nanosToMillis } from '../../../../model/time.ts';
import type { Trap } from '../../../../model/trap.ts';
import { WEB_INSTANCES } from '../../../../model/workers.ts';
import { lateStartError } from '../../../../testbed/drivers/slow-start.ts';
import type { Shell } from '../../../../testbed/shell.ts';
import {
  Clients,
  type Homes,
  portOf,
  type SendOptions,
  type Sessions,
} from '../clients/clients.ts';
import { UNPREPARED } from '../clients/preparation.ts';
import type { CallReply } from '../clients/reply.ts';
import { type DataBed, POLL_INTERVAL } from './data-bed.ts';
import { untilAvailable } from './late-start.ts';
import { endOfStart, endOfWorkerStart, ServingCheck, WrongPortWatch } from './readiness.ts';

const ROUND = 'one round of its loop';

export interface Caller extends AsyncDisposable {
  /**
   * Resolves when the instance can make a call, or for a worker, take a job.
   * @throws InfrastructureError if it does not get that far
   */
  ready(instance: string): Promise<void>;
  /**
   * Says which request each side is to send from now on, and runs their preparations.
   * @throws PreparationError
   */
  prepare(pair: Pair, homes: Homes): Promise<Sessions>;
  /** Gives each side its request, with the results of an earlier preparation. */
  assign(pair: Pair, sessions: Sessions): void;
  /** @param index the position of the `--request` */
  identityOf(index: number): RequestIdentity | undefined;
  /**
   * Resolves when the call has returned.
   * @throws PreparationError
   */
  call(instance: string, options: SendOptions): Promise<CallReply>;
  /**
   * The id of the query at which the instance is held between two rounds of its loop. That query
   * belongs to the next call. Undefined during a round, and always for a service.
   */
  restsAt(instance: string): number | undefined;
  /** The port on which the instance takes requests. It is 0 if it has none. */
  portOf(instance: string): number;
  /** Drops what was held for an instance. Call it between its death and its next start. */
  forget(instance: string): Promise<void>;
}

/**
 * A command runs outside the instance, as a client does. If it talks to the servers itself, it uses
 * the instance's addresses, so its queries are recorded as that instance's.
 */
export const requestCaller = (bed: DataBed): Promise<Caller> =>
  openTogether(async (open, close) => {
    const { testbed } = bed;
    const shells = new Map<string, Shell>();
    for (const instance of WEB_INSTANCES)
      shells.set(instance, open(await testbed.shellOf(instance, 'proxied')));
    const shellOf = (instance: string): Shell => shells.get(instance) as Shell;
    const { options, signal } = bed;
    const clients = new Clients({ options, shellOf, now: () => bed.now, signal });
    const limit = startLimitOf(options);
    /** For each instance, how often it had ended (`lifeOf`) when it was last seen to be ready. */
    const readyLives = new Map<string, number>();
    const serving = new ServingCheck(bed);
    const portWatch = new WrongPortWatch(bed);
    let hasPrepared = false;
    const workerReady = async (worker: string): Promise<void> => {
      if (readyLives.get(worker) === bed.lifeOf(worker)) return;
      using _ = bed.showStart(worker);
      if (!(await bed.started(worker, endOfWorkerStart(bed, worker), limit))) {
        throw new NotReadyError(
          `${bed.nameOf(worker)} was still busy with its start after ${duration(limit)}. If it needs longer, raise --start-timeout`,
        );
      }
      readyLives.set(worker, bed.lifeOf(worker));
    };
    return {
      async ready(instance) {
        if (bed.workerOf(instance)) return workerReady(instance);
        // There is no port if the user has not used `{listen}`.
        const port = portOf(shellOf(instance));
        // This is checked both before and after the port is tried, since the history learns of a
        // crash a moment late.
        const isSameProcess = (): boolean => readyLives.get(instance) === bed.lifeOf(instance);
        if (
          isSameProcess() &&
          (!port || (await serving.isStillServing(instance, port))) &&
          isSameProcess()
        ) {
          return;
        }
        using _ = bed.showStart(instance);
        const isServing = async (): Promise<boolean> => {
          if (await serving.isServing(instance, port)) return true;
          await portWatch.look(instance, port);
          return false;
        };
        if (!(await bed.started(instance, isServing, limit))) {
          throw lateStartError({
            instance: bed.nameOf(instance),
            port,
            group: testbed.contenders.groups.get(instance),
            inContainer: testbed.containers?.of(instance)?.portInWords,
            limit,
            output: bed.outputOf(instance),
          });
        }
        await endOfStart(bed, instance, limit);
        readyLives.set(instance, bed.lifeOf(instance));
      },
      async prepare(pair, homes) {
        const attempt = () =>
          clients.prepare(pair, homes).finally(() => serving.doubt(...WEB_INSTANCES));
        // Only the first preparation can meet instances that are still starting.
        const isPatient = !hasPrepared && bed.hasWorkedBefore;
        hasPrepared = true;
        return await (isPatient ? untilAvailable(bed, attempt, () => false) : attempt());
      },
      assign: (pair, sessions) => clients.assign(pair, sessions),
      identityOf: (index) => clients.identityOf(index),
      call: (instance, sending) =>
        clients.send(instance, sending).finally(() => serving.doubt(instance)),
      restsAt: () => undefined,
      portOf: (instance) => portOf(shellOf(instance)),
      async forget() {},
      [Symbol.asyncDispose]: close,
    };
  });

/**
 * A callback for the moment when all instances are ready. It gets their processor time, plus the
 * time that their queries have taken. That decides whether later starts must take turns.
 */
export type OnReady = (busyTime: Millis) => void;

/** An application that checks its schema at each start may cost its database more than itself. */
const timeInServer = ({ at, reply, listens, traits, omitted = 0 }: Exchange): Millis =>
  reply && !listens && !traits.takesLock ? (1 + omitted) * nanosToMillis(reply.at - at) : 0;

/** Starts all instances, and resolves when they are ready. */
export const startInstances = async (
  bed: DataBed,
  caller: Caller,
  onReady?: OnReady,
): Promise<void> => {
  // An application with roles may migrate its database when web starts, so one instance of web
  // starts alone.
  const firstGroupSize = bed.roles.length > 0 && !bed.isSelfDriven ? 1 : 0;
  const { instances, testbed } = bed;
  for (const group of [instances.slice(0, firstGroupSize), instances.slice(firstGroupSize)]) {
    // Opening its gate starts an instance.
    await Promise.all(
      group.map((instance) => testbed.contenders.gate(instance, 'acquire', 'open')),
    );
    await Promise.all(group.map((instance) => caller.ready(instance)));
  }
  const costOf = (instance: string): Millis =>
    testbed.contenders.cpu(instance) + sum(bed.sentBy(instance, 0).map(timeInServer));
  onReady?.(sum(instances.map(costOf)));
};

/** The place at which an instance waits for its next round. */
interface LoopStop {
  readonly trap: Trap;
  /** The id of the query that the trap holds. Undefined until that has come. */
  queryId?: number | undefined;
}

/**
 * Each instance waits at the first query of its loop. A call sets the next trap, and then lifts the
 * current one. Open this before the instances start.
 */
export const loopCaller = async (
  bed: DataBed,
  firstQuery: CallQuery,
  limit = startLimitOf(bed.options),
): Promise<Caller> => {
  const stops = new Map<string, LoopStop>();
  /** Sets the trap for the next round, and returns the previous trap. */
  const setStop = async (instance: string): Promise<Trap | undefined> => {
    const previousTrap = stops.get(instance)?.trap;
    const stop: LoopStop = { trap: await bed.setTrap(instance, firstQuery) };
    stops.set(instance, stop);
    void stop.trap.sprung.then((query) => Object.assign(stop, { queryId: query?.id }));
    return previousTrap;
  };
  const restsAt = (instance: string): number | undefined => stops.get(instance)?.queryId;
  await Promise.all(WEB_INSTANCES.map(setStop));
  return {
    async ready(instance) {
      if (!(await bed.started(instance, () => restsAt(instance) !== undefined, limit))) {
        throw new TooLateError(
          `${instance} did not begin the next round of its loop within ${duration(limit)}`,
        );
      }
    },
    prepare: async () => ({ 1: UNPREPARED, 2: UNPREPARED }),
    assign() {},
    identityOf: () => undefined,
    async call(instance, { signal }) {
      const previousTrap = await setStop(instance);
      await previousTrap?.lift();
      await bed.news.until(
        () => restsAt(instance) !== undefined || signal.aborted,
        Number.POSITIVE_INFINITY,
        POLL_INTERVAL,
      );
      return { outcome: 'accepted', inShort: ROUND, inFull: ROUND, steps: [] };
    },
    restsAt,
    portOf: () => 0,
    async forget(instance) {
      const previousTrap = await setStop(instance);
      // Closing drops the dead instance's query, which lifting alone would pass on to the server.
      await previousTrap?.close();
      await previousTrap?.lift();
    },
    async [Symbol.asyncDispose]() {
      await Promise.all([...stops.values()].map(({ trap }) => trap.lift()));
    },
  };
};
