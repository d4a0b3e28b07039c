/**
 * The two ways to make a call. `requestCaller` sends a `--request`, or runs a `--load` command
 * once. `loopCaller` lets a self-driven application do one round of its loop.
 */

import type { Pair } from '../../../model/app-request.ts';
import type { CallRequest } from '../../../model/data.ts';
import { TooLateError } from '../../../model/errors.ts';
import { openTogether } from '../../../model/open-together.ts';
import { duration } from '../../../model/phrases.ts';
import { startLimitOf } from '../../../model/service.ts';
import type { Trap } from '../../../model/trap.ts';
import { WEB_INSTANCES } from '../../../model/workers.ts';
import { lateStartError } from '../../../testbed/drivers/service-start.ts';
import type { Shell } from '../../../testbed/shell.ts';
import {
  Clients,
  type Homes,
  portOf,
  type SendOptions,
  type Sessions,
} from '../clients/clients.ts';
import { UNPREPARED } from '../clients/preparation.ts';
import type { CallReply } from '../clients/reply.ts';
import type { DataBed } from './data-bed.ts';
import { endOfStart, endOfWorkerStart, isServing } from './readiness.ts';

const ROUND = 'one round of its loop';

export interface Caller extends AsyncDisposable {
  /**
   * Resolves when the instance can make a call, or for a worker, take a job.
   * @throws InfrastructureError if it does not get that far
   */
  ready(copy: string): Promise<void>;
  /**
   * Says which request each side is to send from now on, and runs their preparations.
   * @throws PreparationError
   */
  prepare(pair: Pair, homes: Homes): Promise<Sessions>;
  /** Gives each side its request, with the results of an earlier preparation. */
  assign(pair: Pair, sessions: Sessions): void;
  /**
   * Resolves when the call has returned.
   * @throws PreparationError
   */
  call(copy: string, options: SendOptions): Promise<CallReply>;
  /**
   * The id of the query at which the instance is held between two rounds of its loop. That query
   * belongs to the next call. Undefined during a round, and always for a service.
   */
  restsAt(copy: string): number | undefined;
  /** Drops what was held for an instance. Call it between its death and its next start. */
  forget(copy: string): Promise<void>;
}

/**
 * A command runs outside the instance, as a client does. If it talks to the servers itself, it uses
 * the instance's addresses, so its queries are recorded as that instance's.
 */
export const requestCaller = (bed: DataBed): Promise<Caller> =>
  openTogether(async (open, close) => {
    const { testbed } = bed;
    const shells = new Map<string, Shell>();
    for (const copy of WEB_INSTANCES)
      shells.set(copy, open(await testbed.shellOf(copy, 'proxied')));
    const shellOf = (copy: string): Shell => shells.get(copy) as Shell;
    const { options, signal } = bed;
    const clients = new Clients({ options, shellOf, now: () => bed.now, signal });
    const limit = startLimitOf(options);
    /** For each instance, which of its processes was last seen to have started. */
    const readyLives = new Map<string, number>();
    const workerReady = async (worker: string): Promise<void> => {
      if (readyLives.get(worker) === bed.lifeOf(worker)) return;
      using _ = bed.showStart(worker);
      if (!(await bed.started(worker, endOfWorkerStart(bed, worker), limit))) {
        throw new TooLateError(
          `${bed.nameOf(worker)} was still busy with its start after ${duration(limit)}. If it needs longer, raise --start-timeout`,
        );
      }
      readyLives.set(worker, bed.lifeOf(worker));
    };
    return {
      async ready(copy) {
        if (bed.workerOf(copy)) return workerReady(copy);
        // There is no port if the user has not used `{listen}`.
        const port = portOf(shellOf(copy));
        // The history learns of a crash a moment later than the port does.
        const isSameProcess = (): boolean => readyLives.get(copy) === bed.lifeOf(copy);
        if (isSameProcess() && (!port || (await isServing(bed, copy, port))) && isSameProcess()) {
          return;
        }
        using _ = bed.showStart(copy);
        if (!(await bed.started(copy, () => isServing(bed, copy, port), limit))) {
          throw lateStartError({
            instance: bed.nameOf(copy),
            port,
            inContainer: testbed.containers?.of(copy)?.portInWords,
            limit,
            output: bed.outputOf(copy),
          });
        }
        await endOfStart(bed, copy, limit);
        readyLives.set(copy, bed.lifeOf(copy));
      },
      prepare: (pair, homes) => clients.prepare(pair, homes),
      assign: (pair, sessions) => clients.assign(pair, sessions),
      call: (copy, sending) => clients.send(copy, sending),
      restsAt: () => undefined,
      async forget() {},
      [Symbol.asyncDispose]: close,
    };
  });

/** The place at which an instance waits for its next round. */
interface LoopStop {
  readonly trap: Trap;
  /** The id of the query that the trap holds. Undefined until that has come. */
  query?: number | undefined;
}

/**
 * Each instance waits at `first`, the first query of its loop. A call sets the next trap, and then
 * lifts the current one. Open this before the instances start.
 */
export const loopCaller = async (
  bed: DataBed,
  first: CallRequest,
  limit = startLimitOf(bed.options),
): Promise<Caller> => {
  const stops = new Map<string, LoopStop>();
  /** Sets the trap for the next round, and returns the previous trap. */
  const setStop = async (copy: string): Promise<Trap | undefined> => {
    const earlier = stops.get(copy)?.trap;
    const stop: LoopStop = { trap: await bed.setTrap(copy, first) };
    stops.set(copy, stop);
    void stop.trap.sprung.then((request) => Object.assign(stop, { query: request?.id }));
    return earlier;
  };
  const restsAt = (copy: string): number | undefined => stops.get(copy)?.query;
  await Promise.all(WEB_INSTANCES.map(setStop));
  return {
    async ready(copy) {
      if (!(await bed.started(copy, () => restsAt(copy) !== undefined, limit))) {
        throw new TooLateError(
          `${copy} did not begin the next round of its loop within ${duration(limit)}`,
        );
      }
    },
    prepare: async () => ({ 1: UNPREPARED, 2: UNPREPARED }),
    assign() {},
    async call(copy, { signal }) {
      const earlier = await setStop(copy);
      await earlier?.lift();
      await bed.until(
        () => restsAt(copy) !== undefined || signal.aborted,
        Number.POSITIVE_INFINITY,
      );
      return { outcome: 'accepted', inShort: ROUND, inFull: ROUND, steps: [] };
    },
    restsAt,
    async forget(copy) {
      const earlier = await setStop(copy);
      // Closing drops the dead instance's query, which lifting alone would pass on to the server.
      await earlier?.close();
      await earlier?.lift();
    },
    async [Symbol.asyncDispose]() {
      await Promise.all([...stops.values()].map(({ trap }) => trap.lift()));
    },
  };
};
