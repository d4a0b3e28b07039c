/**
 * The two ways in which a test of the data makes an instance of the application do one unit of
 * work, which is a *call*. `loadCaller` runs the user's `--load` command once, such as a `curl`.
 * `loopCaller` is for an application that works by itself in a loop, and lets it do one round.
 *
 * In the names here, a *copy* is an instance, such as `c1`. The `bed` has the servers and the
 * running instances of one run.
 */

import type { CallRequest } from '../../model/data.ts';
import { abortedAfter, pause } from '../../model/deadline.ts';
import { JOB } from '../../model/delivery.ts';
import { InfrastructureError, TooLateError } from '../../model/errors.ts';
import { openTogether } from '../../model/open-together.ts';
import { duration } from '../../model/phrases.ts';
import { LISTEN, SERVICE_START_LIMIT } from '../../model/service.ts';
import type { Millis } from '../../model/time.ts';
import type { Trap } from '../../model/trap.ts';
import { acceptsConnections } from '../../servers/kinds/other/knock.ts';
import { newJobNumber } from '../../testbed/drivers/service-process.ts';
import type { Shell } from '../../testbed/shell.ts';
import { COPIES, type DataBed } from './data-bed.ts';
import { readExit } from './invariants.ts';

/** An instance without a port counts as started when it has used almost no CPU for this long. */
const IDLE_TIME: Millis = 300;

export interface Caller extends AsyncDisposable {
  /**
   * Resolves when the instance can make a call.
   * @throws InfrastructureError if it does not get that far
   */
  ready(copy: string): Promise<void>;
  /** Resolves when the call has returned, with its outcome in words. The signal abandons it. */
  call(copy: string, signal: AbortSignal): Promise<string>;
  /**
   * The id of the request at which the instance is held between two rounds of its loop. That
   * request belongs to the next call. Undefined during a round, and always with `--load`.
   */
  restsAt(copy: string): number | undefined;
  /** Drops what was held for an instance. Call it between its death and its next start. */
  forget(copy: string): Promise<void>;
}

/**
 * The command runs outside the instance, as a client does. If it talks to the servers itself, it
 * uses the instance's addresses, so its requests are recorded as that instance's.
 */
export const loadCaller = (bed: DataBed, load: string): Promise<Caller> =>
  openTogether(async (open, close) => {
    const { testbed } = bed;
    const shells = new Map<string, Shell>();
    // `tapped`: the shell reaches the servers through the proxy that records the instance's
    // requests.
    for (const copy of COPIES) shells.set(copy, open(await testbed.shellOf(copy, 'tapped')));
    const shellOf = (copy: string): Shell => shells.get(copy) as Shell;
    const listens = async (port: number): Promise<boolean> =>
      (
        await Promise.all(
          ['127.0.0.1', '::1'].map((host) =>
            acceptsConnections({ host, port }, abortedAfter(1_000)),
          ),
        )
      ).includes(true);
    const isIdle = async (copy: string): Promise<boolean> => {
      // `contenders` controls the processes of the instances.
      const before = testbed.contenders.cpu(copy);
      await pause(IDLE_TIME, bed.signal);
      return (
        testbed.contenders.cpu(copy) - before < IDLE_TIME / 10 &&
        !testbed.contenders.isRunnable(copy)
      );
    };
    return {
      async ready(copy) {
        // `LISTEN` is the placeholder `{listen}`. This gives no port if the user has not used it.
        const port = Number(shellOf(copy).fill(LISTEN));
        const isReady = () => (port ? listens(port) : isIdle(copy));
        if (await bed.started(copy, isReady, SERVICE_START_LIMIT)) return;
        throw new InfrastructureError(
          `${copy} did not ${port ? `listen on ${LISTEN}` : 'finish starting'} within ${duration(SERVICE_START_LIMIT)}`,
        );
      },
      // Each call gets a new number in place of `{job}`. Its outcome is its exit code and last
      // output.
      call: async (copy, signal) =>
        readExit(await shellOf(copy).run(load.replaceAll(JOB, newJobNumber()), signal)).output,
      restsAt: () => undefined,
      async forget() {},
      [Symbol.asyncDispose]: close,
    };
  });

/** The place at which an instance waits for its next round. */
interface LoopStop {
  readonly trap: Trap;
  /** The id of the request that the trap holds. Undefined until that has come. */
  request?: number | undefined;
}

/**
 * Each instance waits at `first`, the first request of its loop. A *trap*, which is a rule in the
 * test's proxy, holds that request back. A call sets the next trap, and then lifts the current one.
 * Open this before the instances start.
 */
export const loopCaller = async (
  bed: DataBed,
  first: CallRequest,
  limit = SERVICE_START_LIMIT,
): Promise<Caller> => {
  const stops = new Map<string, LoopStop>();
  /** Sets the trap for the next round, and returns the previous trap. */
  const setStop = async (copy: string): Promise<Trap | undefined> => {
    const earlier = stops.get(copy)?.trap;
    const stop: LoopStop = { trap: await bed.setTrap(copy, first) };
    stops.set(copy, stop);
    // `sprung` resolves when the trap has caught its request.
    void stop.trap.sprung.then((request) => Object.assign(stop, { request: request?.id }));
    return earlier;
  };
  const restsAt = (copy: string): number | undefined => stops.get(copy)?.request;
  await Promise.all(COPIES.map(setStop));
  return {
    async ready(copy) {
      if (!(await bed.started(copy, () => restsAt(copy) !== undefined, limit))) {
        throw new TooLateError(
          `${copy} did not begin the next round of its loop within ${duration(limit)}`,
        );
      }
    },
    async call(copy, signal) {
      const earlier = await setStop(copy);
      await earlier?.lift();
      await bed.until(
        () => restsAt(copy) !== undefined || signal.aborted,
        Number.POSITIVE_INFINITY,
      );
      return 'one round of its loop';
    },
    restsAt,
    async forget(copy) {
      const earlier = await setStop(copy);
      // Closing drops the dead instance's request, which lifting alone would pass on to the server.
      await earlier?.close();
      await earlier?.lift();
    },
    async [Symbol.asyncDispose]() {
      await Promise.all([...stops.values()].map(({ trap }) => trap.lift()));
    },
  };
};
