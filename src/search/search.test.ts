/** The rules of the search, with a made-up workload whose runs are handmade. */

import { setImmediate } from 'node:timers/promises';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { result } from '../report/result.fixture.ts';
import { Slots } from '../testbed/slots.ts';
import type { PlannedTrial } from './planned-trial.ts';
import { Search, type SearchRules, type Suspicion } from './search.ts';
import * as untilFind from './until-find.ts';

// The real function reads the history every few seconds. This one asks for a find at every step.
beforeEach(() => {
  vi.spyOn(untilFind, 'claimUntilFind').mockImplementation((batch, hasFind) => async (step) => {
    if (batch.taken[0]?.name !== step && hasFind(result())) batch.close();
    return batch.claim(step);
  });
});

afterEach(() => {
  vi.restoreAllMocks();
});

/** A trial that shows `bug` in every run, or else passes. */
type FakeTrial = PlannedTrial & { readonly bug?: string };
type Rules = SearchRules<FakeTrial, Suspicion<FakeTrial>>;

/** `'a b:theft'` makes a trial `a` that passes, and a trial `b` that shows the bug `theft`. */
const trialsOf = (text: string, more: Partial<PlannedTrial> = {}): FakeTrial[] =>
  text.split(' ').map((word) => {
    const [name = '', bug] = word.split(':');
    return { name, trial: { phase: 'working' }, ...(bug && { bug }), ...more };
  });

interface Settings {
  readonly rules?: Partial<Rules>;
  readonly ignored?: string[];
  readonly places?: number;
  readonly signal?: AbortSignal;
  readonly onInternalError?: () => void;
}

const searchWith = async (trials: FakeTrial[], settings: Settings = {}) => {
  const { rules, ignored = [], places = 1, signal = new AbortController().signal } = settings;
  const batches: string[] = [];
  const confirmed: string[] = [];
  const decisions: string[] = [];
  const reasons: (string | undefined)[] = [];
  const done: string[] = [];
  const slots = new Slots(places);
  let runs = 0;
  let mostRuns = 0;
  const takeTime = async (): Promise<void> => {
    runs += 1;
    mostRuns = Math.max(mostRuns, runs);
    await setImmediate();
    runs -= 1;
  };
  const usualRules: Rules = {
    async run(planned, { isWanted }) {
      const played: string[] = [];
      for (const { name } of planned) {
        if (await isWanted?.(name, '')) played.push(name);
      }
      batches.push(played.join(' '));
      await takeTime();
      return result();
    },
    bugsSoFar: (_, taken) => taken.flatMap(({ bug }) => bug ?? []),
    outcomeOf: async (_, taken) => ({
      judged: taken,
      absent: [],
      failed: [],
      unreached: [],
      suspicions: taken.flatMap((blamed) => (blamed.bug ? { bug: blamed.bug, blamed } : [])),
    }),
    async confirm({ bug }) {
      await takeTime();
      confirmed.push(bug);
      return true;
    },
  };
  const search = new Search(
    { ...usualRules, ...rules },
    {
      admit: () => slots.take(),
      signal,
      ignored,
      discard() {},
      onInternalError: settings.onInternalError ?? ((error) => expect.unreachable(error.message)),
      onNoAnswer: (_, reason) => reasons.push(reason),
      onDecision: ({ blamed }, decision) => decisions.push(`${blamed?.name} ${decision}`),
    },
  );
  await search.tryAll(trials, {
    timeOf: () => 1,
    startTime: 60_000,
    onDone: ({ tried }) => done.push(...tried.map(({ name }) => name)),
  });
  return { batches, confirmed, decisions, reasons, done, mostRuns };
};

const ONE_GROUP = { groupOf: () => 'pause' };

it('ends a batch for a new bug, confirms it once, and tries everything else', async () => {
  expect(await searchWith(trialsOf('a b:theft c d:theft e'))).toMatchObject({
    batches: ['a b', 'c d e'],
    confirmed: ['theft'],
    done: ['a', 'b', 'c', 'd', 'e'],
  });
});

it('tries a trial without an answer three times, and tells the reason', async () => {
  const outcomeOf: Rules['outcomeOf'] = async (_, failed) => ({
    judged: [],
    absent: [],
    failed,
    unreached: [],
    suspicions: [],
    whyNoAnswer: 'no server',
  });
  expect(await searchWith(trialsOf('a'), { rules: { outcomeOf } })).toMatchObject({
    batches: ['a', 'a', 'a'],
    reasons: ['no server', 'no server', 'no server'],
    done: [],
  });
});

it('drops the rest of a group after a bug', async () => {
  const rules = ONE_GROUP;
  expect((await searchWith(trialsOf('a:theft b c'), { rules })).batches).toEqual(['a']);
});

it('plays the follow-ups of a batch before the trials that are waiting', async () => {
  const followUps = trialsOf('next');
  const rules = { followUpsOf: () => followUps.splice(0) };
  expect((await searchWith(trialsOf('a:theft b'), { rules })).batches).toEqual(['a', 'next b']);
});

it('ends only one batch for an ignored bug, and finds the bug behind it', async () => {
  const control = vi.fn(async () => 'passes' as const);
  const search = await searchWith(trialsOf('a:known b:known c:known d:theft e'), {
    rules: { ...ONE_GROUP, control },
    ignored: ['known'],
  });
  expect(search).toMatchObject({ batches: ['a', 'b c d'], confirmed: ['known', 'theft'] });
  expect(control).toHaveBeenCalledOnce();
});

it.each([
  [[], ['theft']],
  [['theft'], ['theft', 'overlap']],
])('lets a known bug explain another, unless it is among %j', async (ignored, confirmed) => {
  const isExplainedBy: Rules['isExplainedBy'] = (_, known) => known.has('theft');
  expect(
    await searchWith(trialsOf('a:theft b:overlap'), { rules: { isExplainedBy }, ignored }),
  ).toMatchObject({ confirmed });
});

it('confirms nothing if its control fails, and goes on with its group', async () => {
  const rules = { ...ONE_GROUP, control: async () => 'fails' as const };
  expect(await searchWith(trialsOf('a:theft b'), { rules })).toMatchObject({
    batches: ['a', 'b'],
    confirmed: [],
    decisions: ['a control-failed'],
  });
});

it('gives a second sighting its own chance if the first does not repeat', async () => {
  const confirm: Rules['confirm'] = async ({ blamed }) => setImmediate(blamed?.name === 'b');
  const trials = trialsOf('a:theft b:theft', { isAlone: true });
  expect((await searchWith(trials, { rules: { confirm }, places: 2 })).decisions).toEqual([
    'a not-repeated',
    'b bug',
  ]);
});

it('leaves a trial open if the time runs out during its confirmation', async () => {
  const time = new AbortController();
  const confirm = async (): Promise<boolean> => {
    time.abort();
    return false;
  };
  expect(
    await searchWith(trialsOf('a b:theft c'), { rules: { confirm }, signal: time.signal }),
  ).toMatchObject({ batches: ['a b'], decisions: ['b undecided'], done: ['a'] });
});

it.each([1, 2])('confirms within its %i places, without a deadlock', async (places) => {
  const trials = trialsOf('a:theft b:theft c:stall d:stall e', { isAlone: true });
  expect(await searchWith(trials, { places })).toMatchObject({
    confirmed: ['theft', 'stall'],
    mostRuns: places,
  });
});

it('does not count a bug as confirmed if its confirmation has crashed', async () => {
  const confirm = vi.fn().mockRejectedValueOnce(new TypeError('a defect')).mockResolvedValue(false);
  const { decisions } = await searchWith(trialsOf('a:theft b:theft'), {
    rules: { confirm },
    onInternalError() {},
  });
  expect(decisions).toEqual(['b not-repeated', 'a not-repeated']);
});
