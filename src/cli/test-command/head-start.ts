/**
 * Lets work begin before the measurement that it depends on has ended. `test` uses it for the
 * preflight. Early on, the preflight can forecast its result, but it must still wait out a lease to
 * be sure. The scenarios begin on that forecast, and count only if the result equals it. Otherwise
 * they are aborted, and begin anew.
 */

import { once } from 'node:events';
import { isDeepStrictEqual } from 'node:util';

export interface Start {
  /** Aborts if the forecast was wrong. */
  readonly signal: AbortSignal;
  /** Resolves when the measurement has ended, to whether this work counts. */
  readonly forecastConfirmed: Promise<boolean>;
  /**
   * The work must print and record everything through this. It calls `publish` once the forecast is
   * confirmed, and never if the forecast was wrong.
   */
  readonly report: (publish: () => void) => Promise<void>;
}

const startOf = (signal: AbortSignal, forecastConfirmed: Promise<boolean>): Start => ({
  signal,
  forecastConfirmed,
  async report(publish) {
    if (await forecastConfirmed) publish();
  },
});

interface EarlyWork<Value> {
  readonly forecast: Value;
  readonly isConfirmed: Promise<boolean>;
  readonly ended: Promise<void>;
  /** Aborts the work, and resolves when it has ended. */
  readonly drop: () => Promise<void>;
}

/**
 * Calls `work` for each new forecast, and for the result unless the last forecast was right. Each
 * call begins only when the previous one has ended.
 * @throws the error of the measurement, or of the work that counts
 */
export const withHeadStart = async <Value>(
  measure: (onForecast: (forecast: Value) => void) => Promise<Value>,
  work: (value: Value, start: Start) => Promise<void>,
): Promise<void> => {
  const beginOn = (forecast: Value, previous: EarlyWork<Value> | undefined): EarlyWork<Value> => {
    const refutation = new AbortController();
    const isConfirmed = Promise.race([
      measured.then(
        (value) => !refutation.signal.aborted && isDeepStrictEqual(value, forecast),
        () => false,
      ),
      once(refutation.signal, 'abort').then(() => false),
    ]);
    const begin = () => work(forecast, startOf(refutation.signal, isConfirmed));
    const ended = previous ? previous.drop().then(begin) : begin();
    // Its error is thrown below, if the work counts.
    const settled = ended.catch(() => {});
    const drop = (): Promise<void> => {
      refutation.abort(new Error('the preflight has refuted its forecast'));
      return settled;
    };
    return { forecast, isConfirmed, ended, drop };
  };
  let earlyWork: EarlyWork<Value> | undefined;
  // `measure` starts a tick later, so that `measured` is assigned before a forecast can come.
  const measured: Promise<Value> = Promise.resolve().then(() =>
    measure((forecast) => {
      if (!isDeepStrictEqual(forecast, earlyWork?.forecast))
        earlyWork = beginOn(forecast, earlyWork);
    }),
  );
  // An error of the measurement is thrown in the last line, after the early work has stopped.
  await measured.catch(() => {});
  if (await earlyWork?.isConfirmed) return earlyWork?.ended;
  await earlyWork?.drop();
  const neverAborted = new AbortController().signal;
  await work(await measured, startOf(neverAborted, Promise.resolve(true)));
};
