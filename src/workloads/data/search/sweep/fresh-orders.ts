/**
 * Plays the orders of the serial check for a service whose data cannot be restored. Each order then
 * needs servers and instances of its own, which start while the run of the trial waits.
 */

import { TooLateError } from '../../../../model/errors.ts';
import type { StoryRunner } from '../../../../search/story-runner.ts';
import { SerialChecks } from '../../judge/serial/serial-checks.ts';
import type { DataService } from '../../service/data-service.ts';
import { ON_FRESH_SERVERS } from '../plan/plan-data.ts';
import { LiveRun } from './live-run.ts';

export interface FreshRuns {
  /** With the profile of its calls. */
  readonly service: DataService;
  readonly runner: StoryRunner;
  readonly seed: string;
}

/** @param freshRuns is called whenever a run is needed */
export const serialChecksOf = (
  { source: { service: options = {} } }: DataService,
  freshRuns: () => FreshRuns | Promise<FreshRuns>,
): SerialChecks => {
  let started = 0;
  return new SerialChecks(options, async (order, signal) => {
    const { runner, service, seed } = await freshRuns();
    started += 1;
    const run = await LiveRun.start(runner, service, {
      dataCase: ON_FRESH_SERVERS,
      seed: `${seed}-s${started}`,
      signal,
      onWarning() {},
    });
    try {
      const observations = await run.observe(order);
      if (observations) return observations;
      signal.throwIfAborted();
      const failure = (await run.close())?.failure;
      throw new TooLateError(`the run for a serial order has ended early: ${failure}`);
    } finally {
      await run.discard();
    }
  });
};
