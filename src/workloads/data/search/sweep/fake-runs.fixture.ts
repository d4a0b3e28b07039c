/**
 * Stands in for the runs of the data (`LiveRun`), so that the sweep can be tested without servers.
 * A test decides what each trial shows. The fakes record which run has played it, and how many runs
 * were up at once.
 */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { onTestFinished } from 'vitest';
import { replacesPrimary } from '../../../../model/data.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import type { RaceLine } from '../../../../model/stored/data-lines.ts';
import type { DataTrial } from '../../../../model/stored/data-trial.ts';
import { result } from '../../../../report/result.fixture.ts';
import type { ExcerptSubject } from '../../../../run/conductor/run-excerpt.ts';
import type { TrialOutcome } from '../../judge/trials/trial-outcome.ts';
import { place, profileOf, SERVICE } from '../../service/service.fixture.ts';
import type { DataCase } from '../plan/plan-data.ts';
import { fitsRun } from './failover-series.ts';
import type { LiveRun } from './live-run.ts';

/** A call with three writes. No server shows a lease. */
export const PROFILE = profileOf(
  ['first', 'second', 'third'].map((shape) => place('command', { shape })),
);

export const PREFLIGHT = result({ verdict: 'holds', checks: [], folder: 'preflight' });

/** A lock keeps the second call out at first, and lets it in after a second. */
export const KEPT_OUT = { barrier: 'redis-1', keptOut: 'refused', enteredAfter: 1_000 } as RaceLine;
export const HOLDS: TrialOutcome = { result: 'holds', race: KEPT_OUT };
export const RUN_FAILS: TrialOutcome = {
  result: 'open',
  why: 'redis-1 did not start',
  spoilsRun: true,
};

export const breaking = (bug: string | undefined): TrialOutcome => ({
  result: 'broken',
  race: KEPT_OUT,
  bug,
  output: 'false, orders = 2',
  harm: ['orders'],
  calls: [
    { instance: 'c1', side: 1 },
    { instance: 'c2', side: 2 },
  ],
});

export type Play = (trial: DataTrial, name: string) => TrialOutcome;

export class FakeRuns {
  /** `run` numbers the runs from 1, in the order of their starts. */
  readonly played: { readonly run: number; readonly name: string; readonly trial: DataTrial }[] =
    [];
  /** Each has a real folder, which the sweep may remove. */
  readonly excerpts: (ExcerptSubject & { readonly folder: string })[] = [];
  /** By the number of the run, the latest profile that it has been given. */
  readonly adopted = new Map<number, CallProfile>();
  findPairs: LiveRun['findPairs'] = async () => undefined;
  tasks: Awaited<ReturnType<LiveRun['findTasks']>> = [];
  service = SERVICE;
  started = 0;
  up = 0;
  mostUp = 0;
  readonly #play: Play;
  readonly #delay: () => Promise<unknown>;

  /** @param delay passes while a run starts, plays a trial, or ends */
  constructor(play: Play = () => HOLDS, delay: () => Promise<unknown> = () => setImmediate()) {
    this.#play = play;
    this.#delay = delay;
  }

  /** @param first the trial for which the run starts. The run that learns the calls has none. */
  readonly start = async (first?: DataCase): Promise<LiveRun> => {
    this.started += 1;
    this.up += 1;
    this.mostUp = Math.max(this.mostUp, this.up);
    const run = this.#runOf(this.started, first);
    await this.#delay();
    return run as LiveRun;
  };

  #runOf(number: number, first: DataCase | undefined): Partial<LiveRun> {
    let ended: Promise<undefined> | undefined;
    const close = (): Promise<undefined> => {
      ended ??= this.#delay().then(() => {
        this.up -= 1;
        return undefined;
      });
      return ended;
    };
    let series = first?.series;
    let hasFailedOver = false;
    const isReusable = (): boolean => !ended && !first?.isAlone;
    return {
      startTime: 10,
      get isReusable() {
        return isReusable();
      },
      canPlay: (dataCase) =>
        isReusable() &&
        !dataCase.isAlone &&
        fitsRun(dataCase, { series, hasFailedOver }, this.service),
      get hasFailedOver() {
        return hasFailedOver;
      },
      play: async ({ name, trial: { data }, series: ofTrial }) => {
        if (ended) throw new Error(`${name} is played on a run that has ended`);
        hasFailedOver ||= replacesPrimary(data.fault);
        if (hasFailedOver) series ??= ofTrial;
        this.played.push({ run: number, name, trial: data });
        const tries = this.played.filter((one) => one.run === number && one.name === name).length;
        await this.#delay();
        const outcome = this.#play(data, name);
        if ('spoilsRun' in outcome) await close();
        return { ...outcome, step: tries === 1 ? name : `${name}-try${tries}` };
      },
      saveExcerpt: async (_, subject) => ({ ...PREFLIGHT, folder: this.#save(subject) }),
      adopt: (profile) => void this.adopted.set(number, profile),
      findPairs: (isAwaited) => this.findPairs(isAwaited),
      findTasks: async () => this.tasks,
      failQuery: async () => undefined,
      close,
      discard: close,
    };
  }

  #save(subject: ExcerptSubject): string {
    const folder = mkdtempSync(join(tmpdir(), 'rlc-test-'));
    onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
    this.excerpts.push({ ...subject, folder });
    return folder;
  }
}
