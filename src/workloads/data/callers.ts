/**
 * The two ways to have a copy make one call: run `--load` once, or let a self-driven copy go
 * through one round of its loop.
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

/** A copy without a port counts as started when it has used no processor for this long. */
const IDLE: Millis = 300;

export interface Caller extends AsyncDisposable {
  /**
   * Resolves when the copy can make a call.
   * @throws InfrastructureError
   */
  ready(copy: string): Promise<void>;
  /** Resolves when the call has returned, with its outcome in words. The signal abandons it. */
  call(copy: string, signal: AbortSignal): Promise<string>;
  /** The request at which the copy rests. It belongs to the next call. */
  restsAt(copy: string): number | undefined;
  /** Call it between the death of a copy and its next start. */
  forget(copy: string): Promise<void>;
}

/**
 * The command runs outside the copy, as a client does, and reaches the servers as the copy does.
 */
export const loadCaller = (bed: DataBed, load: string): Promise<Caller> =>
  openTogether(async (open, close) => {
    const { testbed } = bed;
    const shells = new Map<string, Shell>();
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
      const before = testbed.contenders.cpu(copy);
      await pause(IDLE, bed.signal);
      return (
        testbed.contenders.cpu(copy) - before < IDLE / 10 && !testbed.contenders.isRunnable(copy)
      );
    };
    return {
      async ready(copy) {
        const port = Number(shellOf(copy).fill(LISTEN));
        if (
          await bed.started(copy, () => (port ? listens(port) : isIdle(copy)), SERVICE_START_LIMIT)
        ) {
          return;
        }
        throw new InfrastructureError(
          `${copy} did not ${port ? `listen on ${LISTEN}` : 'finish starting'} within ${duration(SERVICE_START_LIMIT)}`,
        );
      },
      call: async (copy, signal) =>
        readExit(await shellOf(copy).run(load.replaceAll(JOB, newJobNumber()), signal)).output,
      restsAt: () => undefined,
      async forget() {},
      [Symbol.asyncDispose]: close,
    };
  });

/**
 * Each copy rests at the first request of its loop, which a trap holds. Open it before the copies
 * start.
 */
export const loopCaller = async (
  bed: DataBed,
  first: CallRequest,
  limit = SERVICE_START_LIMIT,
): Promise<Caller> => {
  const stops = new Map<string, { readonly trap: Trap; request?: number | undefined }>();
  const setStop = async (copy: string): Promise<Trap | undefined> => {
    const earlier = stops.get(copy)?.trap;
    const stop: { trap: Trap; request?: number | undefined } = {
      trap: await bed.setTrap(copy, first),
    };
    stops.set(copy, stop);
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
      await (await setStop(copy))?.lift();
      await bed.until(
        () => restsAt(copy) !== undefined || signal.aborted,
        Number.POSITIVE_INFINITY,
      );
      return 'one round of its loop';
    },
    restsAt,
    async forget(copy) {
      const earlier = await setStop(copy);
      await earlier?.close();
      await earlier?.lift();
    },
    [Symbol.asyncDispose]: async () =>
      void (await Promise.all([...stops.values()].map(({ trap }) => trap.lift()))),
  };
};
