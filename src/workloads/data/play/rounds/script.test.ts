import { describe, expect, it } from 'vitest';
import type { FaultSpec } from '../../../../model/fault-kinds.ts';
import { place } from '../../service/service.fixture.ts';
import { plannedCallsOf } from './interpreter.ts';
import { type ScriptContext, scriptOf } from './script.ts';
import type { ScriptStep, StoredTrial } from './steps.ts';

const at = place('statement');
const KILL: FaultSpec = { kind: 'kill-contender', contender: 'c1' };
const PAUSE: FaultSpec = { kind: 'stop-contender', contender: 'c1' };
const KILL_SERVER: FaultSpec = { kind: 'kill', nodes: 'all' };

const inWords = (step: ScriptStep): string => {
  if (step.do === 'inject') return `inject ${step.name}`;
  if (step.do === 'start' && step.hold) {
    return `hold ${step.on}'s ${step.hold.holds}${step.hold.scope === 'machine' ? ' and all else' : ''}`;
  }
  if (step.do === 'start') return `start ${step.on}`;
  if (step.do === 'start-together') {
    return `${step.do} ${step.calls.map(({ instance }) => instance)}`;
  }
  return Object.values(step).join(' ');
};

const script = (data: StoredTrial['data'], fault?: FaultSpec, context?: Partial<ScriptContext>) =>
  scriptOf({ phase: 'working', data, ...(fault && { fault }) }, { topology: 'single', ...context })
    .map(inWords)
    .join('; ');

describe('a trial with only the fields that the first versions stored', () => {
  const SECOND_CALL = "hold c1's request; start other; await";

  it.each([
    ['race', undefined, `${SECOND_CALL}; release; finish`],
    ['delay', undefined, `${SECOND_CALL}; retry 900; release; finish`],
    ['pause', PAUSE, `${SECOND_CALL}; inject pause; retry 900; release; heal pause; finish`],
    [
      'restart',
      KILL_SERVER,
      `${SECOND_CALL}; inject restart; heal restart; retry 900; release; finish; insist`,
    ],
    [
      'failover',
      KILL_SERVER,
      `${SECOND_CALL}; inject failover; retry 900; release; finish; heal failover; insist`,
    ],
    [
      'cut',
      undefined,
      "hold c1's request and all else; start other; await; disconnect; retry 900; release; finish",
    ],
    [
      'kill',
      KILL,
      "hold c1's request; inject kill; drop; heal kill; start other; await; retry 900; release; finish",
    ],
  ] as const)('has a script: %s', (fault, spec, steps) => {
    const place = { node: 'data', shape: 'UPDATE stock 0b0b0b', count: 1 };
    const data = { fault, at: place, ...(fault !== 'race' && { patience: 900 }) };
    expect(script(data, spec)).toBe(`${steps}; check trial`);
  });

  it('is the control of its fault if it has no query', () => {
    expect(script({ fault: 'restart' }, KILL_SERVER)).toBe(
      'start c1; finish; inject restart; heal restart; start c2; finish; start c2; finish; check control',
    );
  });
});

it.each<[string, StoredTrial['data'], string]>([
  ['plain calls', { fault: 'race', rounds: 3 }, 'start-together c1,c2; finish'],
  [
    'plain calls to one instance',
    { fault: 'race', oneInstance: true },
    'start-together c1,c1; finish',
  ],
  [
    'a race in one instance',
    { fault: 'race', at, oneInstance: true },
    "hold c1's request; start held; await; release; finish",
  ],
  [
    'a race before a commit',
    { fault: 'race', at, beforeCommit: true },
    "hold c1's commit; start other; await; release; finish",
  ],
  [
    'a long hold, with another call at its end',
    { fault: 'delay', at, holdsFor: 5_000 },
    "hold c1's request; start other; await; wait 5000; start other; await; release; finish",
  ],
  [
    'a lost reply, which the client retries after its call has ended',
    { fault: 'lost-reply', at, patience: 900 },
    "hold c1's reply; drop; release; finish; start other; await; retry 900; finish",
  ],
])('has a script for %s', (_, data, steps) => {
  expect(script(data)).toBe(`${steps}; check trial`);
});

it('lets no calls overlap in a control', () => {
  expect(script({ fault: 'race', inTurn: ['c2', 'c1'] })).toBe(
    'start c2; finish; start c1; finish; check control',
  );
});

it.each<[string, StoredTrial['data'], string[]]>([
  ['a race', { fault: 'race', at }, ['1 at c1', '2 at c2']],
  ['a race that holds side 2', { fault: 'race', at, heldSide: 2 }, ['2 at c2', '1 at c1']],
  ['a race in one instance', { fault: 'race', at, oneInstance: true }, ['1 at c1', '2 at c1']],
  ['a retry after a lost reply', { fault: 'lost-reply', at }, ['1 at c1', '1 at c2']],
  ['an older control', { fault: 'race', inTurn: ['c2', 'c1'] }, ['2 at c2', '1 at c1']],
  ['a control', { fault: 'race', inTurn: ['c1', 'c1'], sides: [2, 1] }, ['2 at c1', '1 at c1']],
])('sends each call from the right side in %s', (_, data, calls) => {
  const steps = scriptOf({ phase: 'working', data }, { topology: 'single' });
  expect(plannedCallsOf(steps).map(({ side, instance }) => `${side} at ${instance}`)).toEqual(
    calls,
  );
});

it('closes no connection in a cut if the lock has a lease to run out', () => {
  expect(script({ fault: 'cut', at }, undefined, { lease: 1_000 })).not.toContain('disconnect');
});

it('stops replication before the lock is taken, and only for a failover', () => {
  const replicated = { topology: 'sentinel' } as const;
  expect(script({ fault: 'failover', at }, KILL_SERVER, replicated)).toMatch(/^inject cut; hold/);
  expect(script({ fault: 'restart', at }, KILL_SERVER, replicated)).toMatch(/^hold/);
});

it('cuts no replication before an orderly stop of PostgreSQL', () => {
  const failover = (spec: typeof KILL_SERVER) =>
    script({ fault: 'failover', at }, spec, { topology: 'postgresql' });
  expect(failover(KILL_SERVER)).toMatch(/^inject cut; hold/);
  const stop = { ...KILL_SERVER, how: 'stop' };
  expect(failover(stop)).toMatch(/^hold/);
});

it('wakes a paused holder before it releases a rival that is held too', () => {
  const steps = script({ fault: 'pause', at, rivalAt: at, patience: 900 }, PAUSE);
  expect(steps).toMatch(/^hold c1's request; hold-rival .*; start other; /);
  expect(steps).toContain('retry 900; release; heal pause; release-rival; finish');
});
