import { afterEach, describe, expect, it } from 'vitest';
import { pause } from '../../model/deadline.ts';
import { UsageError } from '../../model/errors.ts';
import type { Step } from '../../model/scenario.ts';
import { Play } from './play.fixture.ts';

let play: Play;
afterEach(() => play[Symbol.asyncDispose]());

const turns = (): string[] => play.stage.eventsOf('enter', 'exit');
/** The steps' milestones and fault phases, in order with the holds. */
const story = (): string[] =>
  play.stage.history.flatMap((event) => {
    if (event.type === 'milestone') return [`${event.step} ${event.what}`];
    if (event.type === 'fault') return [`${event.step} ${event.phase}`];
    return event.type === 'enter' || event.type === 'exit' ? [`${event.writer} ${event.type}`] : [];
  });
const entered = { on: 'event', type: 'enter' } as const;

describe('a trigger', () => {
  it('is not missed if it fires at once, because of what the step before has released', async () => {
    play = new Play({ contenders: 1, waiting: ['c1'] });
    const whole = await play.runSteps(
      1_000,
      { name: 'let', when: { on: 'previous', plus: 50 }, let: ['c1'] },
      { name: 'in', when: { on: 'event', type: 'enter', by: 'c1' }, let: [] },
    );
    expect(whole).toBe(true);
    expect(story().slice(0, 3)).toEqual(['let triggered', 'c1 enter', 'in triggered']);
  });

  it('with `atLatest` lets the step go on without its event, and detains nobody', async () => {
    play = new Play({ waiting: ['c2'] });
    const whole = await play.runSteps(
      3_000,
      {
        name: 'late',
        when: { ...entered, by: 'c2' },
        detain: { gate: 'exit', until: 'done', atMost: 100_000 },
        atLatest: 500,
        let: ['c2'],
      },
      { name: 'next', when: { on: 'event', type: 'exit', by: 'c2' }, let: [] },
    );
    expect(whole).toBe(true);
    expect(story().filter((line) => /late|next/.test(line))).toEqual([
      'late triggered',
      'next triggered',
    ]);
  });

  it.each([
    ['with `atLatest` takes', { atLatest: 60_000 }, true],
    ['without `atLatest` does not take', { limit: 100 }, false],
  ])('%s the earlier exit of an only attempt', async (_, limits, isWhole) => {
    play = new Play({ contenders: 1, hold: [50, 50], roles: { c1: { attempts: 1 } } });
    const whole = await play.runSteps(
      60_000,
      { name: 'wait', when: { on: 'time', at: 500 }, let: [] },
      { name: 'over', when: { on: 'event', type: 'exit', by: 'c1' }, ...limits, let: [] },
    );
    expect(whole).toBe(isWhole);
  });

  it('is not awaited any longer when the only attempt of its contender has failed', async () => {
    play = new Play({ hold: [500, 500], waiting: ['c2'], roles: { c2: { attempts: 1 } } });
    const whole = await play.runSteps(
      1_000,
      { name: 'let', when: entered, let: ['c2'] },
      { name: 'second', when: { ...entered, by: 'c2' }, limit: 60_000, let: [] },
    );
    expect(whole).toBe(false);
    expect(story()).toContain('second missed');
  });

  it('fires if the only attempt of its contender was refused before the step began', async () => {
    play = new Play({ hold: [500, 500], waiting: ['c2'], roles: { c2: { attempts: 1 } } });
    const whole = await play.runSteps(
      1_000,
      { name: 'let', when: entered, let: ['c2'] },
      { name: 'later', when: { on: 'previous', plus: 200 }, let: [] },
      { name: 'refused', when: { on: 'event', type: 'done', by: 'c2' }, let: [] },
    );
    expect(whole).toBe(true);
    expect(story()).toContain('refused triggered');
  });

  it('that never fires ends the story, and releases the contenders behind closed gates', async () => {
    play = new Play();
    const whole = await play.runSteps(
      3_000,
      {
        name: 'never',
        when: { ...entered, count: 100 },
        detain: { gate: 'exit', until: 'done', atMost: 100_000 },
        limit: 1_000,
        let: [],
      },
      { name: 'next', when: { on: 'previous' }, let: [] },
    );
    expect(whole).toBe(false);
    expect(story().filter((line) => /never|next/.test(line))).toEqual(['never missed']);
    const before = turns().length;
    await play.stage.wait(1_000);
    expect(turns().length).toBeGreaterThan(before + 10);
  });
});

describe('a detained holder', () => {
  const moment = { on: 'event', type: 'enter', by: 'c1' } as const;

  it('is released when its time is over, if no other contender can enter', async () => {
    play = new Play();
    const detain = { gate: 'exit', until: 'another-exit', atMost: 700 } as const;
    expect(await play.runSteps(5_000, { name: 'keep', when: moment, detain, let: [] })).toBe(true);
    const [since, until] = ['enter', 'exit'].map(
      (type) =>
        (play.stage.history.find((event) => event.writer === 'c1' && event.type === type)?.at ??
          0) / 1e6,
    );
    expect((until ?? 0) - (since ?? 0)).toBe(700);
    expect(turns().slice(turns().indexOf('c1 enter'), turns().indexOf('c1 enter') + 2)).toEqual([
      'c1 enter',
      'c1 exit',
    ]);
  });

  it('is released when the step is done', async () => {
    play = new Play();
    const { stop } = play.contenders;
    play.contenders.stop = (name) => void setTimeout(() => stop.call(play.contenders, name), 300);
    const inject = { kind: 'stop-contender', contender: 'c2' } as const;
    const whole = await play.runSteps(
      5_000,
      { name: 'keep', when: moment, detain: { gate: 'exit', until: 'done', atMost: 700 }, inject },
      { name: 'on', when: { on: 'event', type: 'exit', by: 'c1' }, let: [] },
    );
    expect(whole).toBe(true);
    const events = story();
    expect(
      events.slice(events.indexOf('keep triggered'), events.indexOf('keep triggered') + 4),
    ).toEqual(['keep triggered', 'keep inject', 'keep proved', 'c1 exit']);
  });

  it('stays until the last step is done, although a later step has opened the gates', async () => {
    play = new Play({ waiting: ['c2'] });
    const detain = { gate: 'exit', until: 'end', atMost: 100_000 } as const;
    await play.runSteps(
      5_000,
      { name: 'keep', when: moment, detain, let: [] },
      {
        name: 'nobody',
        when: entered,
        detain: { ...detain, until: 'done' },
        atLatest: 300,
        let: [],
      },
      { name: 'last', when: { on: 'previous', plus: 700 }, let: [] },
    );
    await play.stage.wait(1);
    expect(story().slice(0, 5)).toEqual([
      'c1 enter',
      'keep triggered',
      'nobody triggered',
      'last triggered',
      'c1 exit',
    ]);
  });

  it('stays to the end of a fault that outlasts the last step', async () => {
    play = new Play();
    const detain = { gate: 'exit', until: 'end', atMost: 100_000 } as const;
    const inject = { kind: 'stop-contender', contender: 'c2' } as const;
    await play.runSteps(5_000, { name: 'stop', when: moment, detain, inject, for: 700 });
    await play.stage.wait(1);
    expect(story().filter((line) => /healed|c1 exit/.test(line))).toEqual([
      'stop healed',
      'c1 exit',
    ]);
  });

  it('has tested nothing if it was released before the fault landed, and the history says so', async () => {
    play = new Play();
    const { stop } = play.contenders;
    play.contenders.stop = (name) =>
      new Promise((stopped) => setTimeout(() => stopped(stop.call(play.contenders, name)), 900));
    const inject = { kind: 'stop-contender', contender: 'c1' } as const;
    await play.runSteps(5_000, {
      name: 'stop',
      when: moment,
      detain: { gate: 'exit', until: 'done', atMost: 700 },
      inject,
    });
    expect(story()).toContain('stop missed');
  });

  it('entered after the step was armed: an earlier holder leaves as usual, and makes way for it', async () => {
    play = new Play({ hold: [200, 200] });
    const whole = await play.runSteps(
      5_000,
      { name: 'first', when: entered, let: [] },
      {
        name: 'second',
        when: entered,
        detain: { gate: 'exit', until: 'another-exit', atMost: 600 },
        let: [],
      },
    );
    expect(whole).toBe(true);
    const [first, second] = play.stage.history.filter(({ type }) => type === 'exit');
    expect([first?.writer, (first?.at ?? 0) / 1e6]).toEqual([turns()[0]?.slice(0, 2), 200]);
    const came = play.stage.history.filter(({ type }) => type === 'enter')[1];
    expect(((second?.at ?? 0) - (came?.at ?? 0)) / 1e6).toBe(600);
  });

  it('does not exist if the trigger is no event', async () => {
    play = new Play();
    const detain = { gate: 'exit', until: 'another-exit', atMost: 900 } as const;
    expect(
      await play.runSteps(2_000, { name: 'later', when: { on: 'time', at: 500 }, detain, let: [] }),
    ).toBe(true);
    expect(play.stage.eventsOf('gate')).toEqual([]);
  });
});

describe('a fault', () => {
  it('is in the history before it acts, and heals after its duration while later steps run', async () => {
    play = new Play();
    const whole = await play.runSteps(
      5_000,
      {
        name: 'stop',
        when: { on: 'time', at: 100 },
        inject: { kind: 'stop-contender', contender: 'c1' },
        for: 300,
      },
      { name: 'on', when: { on: 'previous', plus: 50 }, let: [] },
    );
    expect(whole).toBe(true);
    const at = (what: string): number =>
      (play.stage.history.find((event) => event.type === 'fault' && event.phase === what)?.at ??
        0) / 1e6;
    expect(story().filter((line) => /stop|on /.test(line))).toEqual([
      'stop triggered',
      'stop inject',
      'stop proved',
      'on triggered',
      'stop heal',
      'stop healed',
    ]);
    expect(at('heal') - at('proved')).toBe(300);
  });

  it('does not last longer because its proof takes a while', async () => {
    play = new Play();
    const stop = play.contenders.stop.bind(play.contenders);
    play.contenders.stop = (name) => void setTimeout(() => stop(name), 100);
    await play.runSteps(
      5_000,
      {
        name: 'stop',
        when: { on: 'time', at: 100 },
        inject: { kind: 'stop-contender', contender: 'c1' },
        for: 300,
      },
      { name: 'on', when: { on: 'previous', plus: 50 }, let: [] },
    );
    const at = (phase: string): number =>
      (play.stage.history.find((event) => event.type === 'fault' && event.phase === phase)?.at ??
        0) / 1e6;
    expect(at('proved') - at('inject')).toBeGreaterThanOrEqual(100);
    expect(at('heal') - at('inject')).toBe(300);
  });

  it.each([
    [50, []],
    [
      110,
      [
        expect.stringMatching(
          /^its fault landed 11\d ms after c\d had asked for the lock, and had to land within 100 ms\. Let/,
        ),
      ],
    ],
  ])('that lands %i ms after its event is compared with `landsWithin`', async (delay, missed) => {
    play = new Play();
    const { contenders } = play;
    const kill = contenders.kill.bind(contenders);
    contenders.kill = (...words) => pause(delay).then(() => kill(...words));
    await play.runSteps(5_000, {
      name: 'kill',
      when: entered,
      landsWithin: 100,
      inject: { kind: 'kill-contender', contender: 'c1' },
    });
    expect(story()).toContain('kill proved');
    expect(
      play.stage.history.flatMap((event) =>
        event.type === 'milestone' && event.what === 'missed' ? event.detail : [],
      ),
    ).toEqual(missed);
  });

  it('that is not proved ends the story: the run does not count', async () => {
    play = new Play();
    play.contenders.stop = () => {}; // it goes on all the same
    const whole = await play.runSteps(
      10_000,
      {
        name: 'stop',
        when: { on: 'previous' },
        inject: { kind: 'stop-contender', contender: 'c1' },
      },
      { name: 'next', when: { on: 'previous' }, let: [] },
    );
    expect(whole).toBe(false);
    expect(story().filter((line) => /stop|next/.test(line))).toEqual([
      'stop triggered',
      'stop inject',
      'stop unproved',
    ]);
  });

  it.each([
    ['has died', { kind: 'kill-contender', contender: 'c1' }, /which is not there now/],
    [
      'stands still',
      { kind: 'stop-contender', contender: 'c1' },
      /c1 stands still: another fault has stopped it/,
    ],
  ] as const)(
    'of a contender that %s could not be injected, and says why',
    async (_, first, why) => {
      play = new Play();
      const second: Step = {
        name: 'second',
        when: { on: 'previous' },
        inject: { kind: 'stop-contender', contender: 'the holder' },
      };
      const whole = await play.runSteps(
        5_000,
        { name: 'first', when: { on: 'event', type: 'enter', by: 'c1' }, inject: first },
        second,
      );
      expect(whole).toBe(false);
      const missed = play.stage.history.find(
        (event) => event.type === 'milestone' && event.what === 'missed',
      );
      expect(missed).toMatchObject({ step: 'second', detail: expect.stringMatching(why) });
      expect(story().filter((line) => line.startsWith('second'))).toEqual([
        'second triggered',
        'second missed',
      ]);
    },
  );
});

it('a story that the lock turns out not to support is left out, with the reason', async () => {
  play = new Play();
  const renewed: Step = {
    name: 'renewed',
    when: { on: 'event', type: 'ok', f: 'extend' },
    limit: 500,
    leftOut: 'it renews no lease',
    let: [],
  };
  await expect(play.runSteps(5_000, renewed)).rejects.toThrow(new UsageError('it renews no lease'));
});

it('a key that was not seen leaves a story out only if nobody got the lock', async () => {
  const step: Step = {
    name: 'set',
    when: { on: 'key', nodes: 'all', state: 'present' },
    limit: 500,
    leftOut: 'no key',
    let: [],
  };
  play = new Play({ contenders: 1 });
  expect(await play.runSteps(1_000, step)).toBe(false);
  await play[Symbol.asyncDispose]();
  play = new Play({ contenders: 1, waiting: ['c1'] });
  await expect(play.runSteps(1_000, step)).rejects.toThrow('no key');
});

it('a story continues without a holder if the lock refuses all contenders', async () => {
  const waits = (refusable?: true): Promise<boolean | undefined> => {
    play = new Play({ ttl: 60_000 });
    return play.runSteps(
      5_000,
      {
        name: 'held',
        when: { on: 'event', type: 'enter' },
        detain: { gate: 'exit', until: 'another-exit', atMost: 4_000 },
        let: [],
      },
      {
        name: 'next',
        when: { on: 'event', type: 'enter' },
        limit: 1_000,
        ...(refusable && { refusable }),
        let: [],
      },
    );
  };
  expect(await waits()).toBe(false);
  expect(story()).toContain('next missed');
  await play[Symbol.asyncDispose]();
  expect(await waits(true)).toBe(true);
  expect(story()).toContain('next refused');
});

it('an acquire gate that the scenario closed stays closed when the others open', async () => {
  play = new Play({ waiting: ['c3'] });
  const whole = await play.runSteps(
    5_000,
    { name: 'still', when: { on: 'gate', gate: 'acquire', after: 2 }, keep: ['c2'] },
    { name: 'c1 only', when: { on: 'event', type: 'exit', count: 5 }, let: ['c2'] },
    { name: 'c2 too', when: { on: 'event', type: 'exit', by: 'c2' }, let: [] },
  );
  expect(whole).toBe(true);
  const events = story();
  const only = events.slice(
    events.indexOf('still triggered') + 1,
    events.indexOf('c1 only triggered'),
  );
  expect(new Set(only)).toEqual(new Set(['c1 enter', 'c1 exit']));
  expect(turns()).not.toContain('c3 enter');
});
