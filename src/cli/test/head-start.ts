/**
 * Begins work on the forecast of a measurement, while that goes on. The work counts only if the
 * result equals the forecast. Otherwise it begins anew.
 */

import { isDeepStrictEqual } from 'node:util';

export interface Start {
  /** Aborts if the forecast was wrong. */
  readonly signal: AbortSignal;
  /** Resolves when the measurement has ended. Until then the work must report nothing. */
  readonly counts: Promise<boolean>;
}

/**
 * Only the first forecast is used.
 * @throws the error of the measurement, or of the work that counts
 */
export const withHeadStart = async <Value>(
  measure: (onForecast: (forecast: Value) => void) => Promise<Value>,
  work: (value: Value, start: Start) => Promise<void>,
): Promise<void> => {
  const wrong = new AbortController();
  let early: { readonly counts: Promise<boolean>; readonly ended: Promise<void> } | undefined;
  const measured: Promise<Value> = Promise.resolve().then(() =>
    measure((forecast) => {
      if (early) return;
      const counts = measured.then(
        (value) => isDeepStrictEqual(value, forecast),
        () => false,
      );
      early = { counts, ended: work(forecast, { signal: wrong.signal, counts }) };
      early.ended.catch(() => {});
    }),
  );
  await measured.catch(() => {});
  if (await early?.counts) return early?.ended;
  wrong.abort(new Error('the preflight has refuted its forecast'));
  await early?.ended.catch(() => {});
  await work(await measured, {
    signal: new AbortController().signal,
    counts: Promise.resolve(true),
  });
};
