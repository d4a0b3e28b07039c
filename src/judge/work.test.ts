import { describe, expect, it } from 'vitest';
import { bytesOf, HistoryBuilder } from '../history/history-builder.fixture.ts';
import { checkHistory } from './check-history.ts';

const judged = (story: HistoryBuilder) => checkHistory(bytesOf(story.finish()));
const working = (faultsMeetLiveLock = false): HistoryBuilder =>
  new HistoryBuilder({ work: true, faultsMeetLiveLock });
const enters = (story: HistoryBuilder, who: string, key: string): HistoryBuilder =>
  story.wait(10).line(who, { type: 'enter', op: 1, key });
const leaves = (story: HistoryBuilder, who: string, key: string): HistoryBuilder =>
  story.wait(10).line(who, { type: 'exit', op: 1, key });

describe('programs with work of their own', () => {
  it('prove something where two were at work at the same time, or one had waited for the key of the other', async () => {
    const beside = leaves(
      leaves(enters(enters(working(), 'c1/1', 'a'), 'c2/2', 'b'), 'c1/1', 'a'),
      'c2/2',
      'b',
    );
    expect(await judged(beside)).toMatchObject({ verdict: 'holds', doubts: [] });
    const after = leaves(
      enters(leaves(enters(working(), 'c1/1', 'a').wait(100), 'c1/1', 'a'), 'c2/2', 'a'),
      'c2/2',
      'a',
    );
    expect(await judged(after)).toMatchObject({ verdict: 'holds', doubts: [] });
  });

  it('prove nothing where one worked alone', async () => {
    const alone = leaves(enters(enters(working(), 'c1/1', 'a'), 'c1/2', 'b'), 'c1/1', 'a');
    expect(await judged(alone)).toMatchObject({
      verdict: 'inconclusive',
      doubts: [expect.stringContaining('nothing was tested')],
    });
  });

  it('prove nothing by new work where each instance chooses its own keys', async () => {
    const story = new HistoryBuilder({ work: true, lockPer: 'key' });
    leaves(leaves(enters(enters(story, 'c1/1', 'a'), 'c2/2', 'b'), 'c1/1', 'a'), 'c2/2', 'b');
    expect((await judged(story)).doubts).toEqual([
      expect.stringContaining('No two instances ever wanted the same key'),
    ]);
  });

  it('prove nothing by a clock step if the keys of their locks are not known', async () => {
    const verdictWith = async (more: { unwatched?: true }) => {
      const story = enters(
        enters(
          new HistoryBuilder({ work: true, lockPer: 'job', ...more, faultsMeetLiveLock: true }),
          'c1/1',
          'a',
        ),
        'c2/2',
        'b',
      );
      story.fault('jump', 'inject', { fault: 'step-clock' }).fault('jump', 'proved');
      return (await judged(leaves(enters(story, 'c3/3', 'c').fault('jump', 'healed'), 'c1/1', 'a')))
        .verdict;
    };
    expect([await verdictWith({}), await verdictWith({ unwatched: true })]).toEqual([
      'holds',
      'inconclusive',
    ]);
  });

  it('must be at work while a fault lasts, and another must come before they have left', async () => {
    const hit = (story: HistoryBuilder) => story.fault('kill', 'inject').fault('kill', 'proved');
    const before = enters(enters(working(true), 'c1/1', 'a'), 'c2/2', 'b');
    const met = leaves(enters(hit(before), 'c3/3', 'c').fault('kill', 'healed'), 'c1/1', 'a');
    expect(await judged(met)).toMatchObject({ verdict: 'holds' });
    const tooShort = enters(
      leaves(
        leaves(hit(enters(enters(working(true), 'c1/1', 'a'), 'c2/2', 'b')), 'c1/1', 'a'),
        'c2/2',
        'b',
      ).fault('kill', 'healed'),
      'c3/3',
      'c',
    );
    expect(await judged(tooShort)).toMatchObject({
      verdict: 'inconclusive',
      doubts: [expect.stringContaining('is the work too short?')],
    });
  });

  it.each([
    ['before', 'holds'],
    ['during', 'holds'],
    ['after', 'inconclusive'],
  ])(
    'are tested by a fault on the link of an instance only if that has started: %s it',
    async (start, verdict) => {
      const cut = { fault: 'cut', targets: ['c3>redis-1'] };
      const story = enters(
        working(true).line('c3', { type: 'gate', gate: 'acquire', state: 'waiting' }),
        'c1/1',
        'a',
      );
      const startsIf = (now: string): HistoryBuilder =>
        now === start
          ? story.wait(10).line('c3', { type: 'gate', gate: 'acquire', state: 'passed' })
          : story;
      startsIf('before').fault('cut', 'inject', cut).fault('cut', 'proved', cut);
      enters(startsIf('during'), 'c2/2', 'b').fault('cut', 'heal', cut).fault('cut', 'healed', cut);
      leaves(leaves(startsIf('after'), 'c1/1', 'a'), 'c2/2', 'b');
      const doubts =
        verdict === 'holds'
          ? []
          : [
              expect.stringContaining(
                'came while no instance was working: c3 had not been let in yet',
              ),
            ];
      expect(await judged(story)).toMatchObject({ verdict, doubts });
    },
  );

  it.each([
    ['kill', ['redis-1'], 'inconclusive'],
    ['step-clock', ['redis-1', 'redis-2', 'redis-3'], 'inconclusive'],
    ['kill', ['redis-1', 'redis-2', 'redis-3'], 'holds'],
    ['latency', ['redis-1'], 'holds'],
  ])(
    'are tested by later jobs only if the fault can harm these: %s of one of %j',
    async (fault, nodes, verdict) => {
      const story = enters(
        new HistoryBuilder({ work: true, faultsMeetLiveLock: true, nodes }),
        'c1/1',
        'a',
      );
      leaves(
        story.wait(10).fault('f', 'inject', { fault }).fault('f', 'proved', { fault }),
        'c1/1',
        'a',
      );
      leaves(
        leaves(enters(enters(story, 'c1/2', 'b'), 'c2/3', 'c'), 'c1/2', 'b'),
        'c2/3',
        'c',
      ).fault('f', 'healed', { fault });
      expect(await judged(story)).toMatchObject({ verdict });
    },
  );

  it.each([
    [true, 'inconclusive'],
    [false, 'holds'],
  ])(
    'are tested by a clock step only if another instance comes before the clock is set right: set right first: %s',
    async (isFirst, verdict) => {
      const fault = { fault: 'step-clock' };
      const story = enters(working(true), 'c1/1', 'a')
        .wait(10)
        .fault('jump', 'inject', fault)
        .fault('jump', 'proved', fault);
      const heal = (): HistoryBuilder =>
        story.wait(10).fault('jump', 'heal', fault).fault('jump', 'healed', fault);
      if (isFirst) heal();
      enters(story, 'c2/2', 'b');
      if (!isFirst) heal();
      expect(await judged(leaves(leaves(story, 'c1/1', 'a'), 'c2/2', 'b'))).toMatchObject({
        verdict,
      });
    },
  );

  it.each([
    ['c1', 'holds'],
    ['c3', 'inconclusive'],
  ])(
    'are tested by the stop of an instance only if that is at work: %s',
    async (stopped, verdict) => {
      const stop = { fault: 'stop-contender', nodes: [], targets: [stopped] };
      const story = enters(working(true), 'c1/1', 'a')
        .fault('stop', 'inject', stop)
        .fault('stop', 'proved', stop);
      enters(story, 'c2/2', 'b').fault('stop', 'healed', stop);
      expect(await judged(leaves(leaves(story, 'c1/1', 'a'), 'c2/2', 'b'))).toMatchObject({
        verdict,
      });
    },
  );

  it('prove nothing by work that comes back: who took that may not have got to what another still has', async () => {
    const had = leaves(
      leaves(enters(enters(working(true), 'c2/1', 'b'), 'c3/1', 'old'), 'c3/1', 'old'),
      'c2/1',
      'b',
    );
    const hit = enters(had, 'c1/2', 'a').fault('kill', 'inject').fault('kill', 'proved');
    const again = leaves(enters(hit, 'c3/1', 'old').fault('kill', 'healed'), 'c1/2', 'a');
    expect(await judged(again)).toMatchObject({
      verdict: 'inconclusive',
      doubts: [expect.stringContaining('nobody else took new work')],
    });
  });

  it('that have one lock at once violate it, and the report says what came before', async () => {
    const both = enters(
      enters(working(true), 'c1/1', 'a').wait(10).fault('kill', 'inject').fault('kill', 'proved'),
      'c2/2',
      'a',
    );
    const { verdict, outcome, violations, doubts } = await judged(
      leaves(leaves(both, 'c1/1', 'a'), 'c2/2', 'a').fault('kill', 'healed'),
    );
    expect({ verdict, violations, doubts }).toEqual({
      verdict: 'violated',
      violations: ['mutual-exclusion:split-brain'],
      doubts: [],
    });
    expect(outcome.join(' ')).toMatch(
      /^c2\/2 took over a at .*, while c1\/1 was at work on it\. Faults before that: .* at /,
    );
  });

  it('are not blamed where one failed in the middle of its work, and did not say so', async () => {
    const failed = enters(enters(working(), 'c1/1', 'a'), 'c2/2', 'a');
    const { verdict, doubts } = await judged(
      leaves(leaves(enters(failed, 'c1/1', 'b'), 'c1/1', 'b'), 'c2/2', 'a'),
    );
    expect(verdict).toBe('inconclusive');
    expect(doubts.join(' ')).toContain('c1/1 never reported that it had finished');
  });

  it('are not blamed where the machine held one of them up', async () => {
    const stands = (story: HistoryBuilder, who: string): HistoryBuilder => {
      story.wait(900);
      return story.line(who, { type: 'gap', from: story.now - 880e6, to: story.now, cpu: 0 });
    };
    const both = (story: HistoryBuilder): HistoryBuilder =>
      leaves(leaves(enters(story, 'c2/2', 'a'), 'c1/1', 'a'), 'c2/2', 'a');
    expect(await judged(both(stands(enters(working(), 'c1/1', 'a'), 'c1')))).toMatchObject({
      verdict: 'inconclusive',
    });
    // It may have got the lock before the other, and could not say so.
    expect(await judged(both(stands(enters(working(), 'c1/1', 'a'), 'c2')))).toMatchObject({
      verdict: 'inconclusive',
    });
  });

  it('overrun their lease where a fault held them up for about as long, and not by a short one', async () => {
    const stopped = (duration: number): HistoryBuilder => {
      const story = enters(new HistoryBuilder({ work: true, ttl: 3_000 }), 'c1/1', 'a')
        .fault('stop', 'inject', { nodes: [], targets: ['c1'] })
        .fault('stop', 'proved', { nodes: [], targets: ['c1'] });
      return leaves(
        leaves(
          enters(
            story.wait(duration).fault('stop', 'healed', { nodes: [], targets: ['c1'] }),
            'c2/2',
            'a',
          ),
          'c1/1',
          'a',
        ),
        'c2/2',
        'a',
      );
    };
    expect(await judged(stopped(2_000))).toMatchObject({
      violations: ['mutual-exclusion:overrun'],
    });
    expect(await judged(stopped(100))).toMatchObject({
      violations: ['mutual-exclusion:split-brain'],
    });
  });

  it('overrun it too where a fault kept their holder from its servers', async () => {
    const cut = { nodes: ['redis-1'], targets: ['c1>redis-1'] };
    const story = enters(new HistoryBuilder({ work: true, ttl: 3_000 }), 'c1/1', 'a')
      .fault('cut', 'inject', cut)
      .fault('cut', 'proved', cut);
    const both = enters(story.wait(2_000), 'c2/2', 'a').fault('cut', 'healed', cut);
    expect(await judged(leaves(leaves(both, 'c1/1', 'a'), 'c2/2', 'a'))).toMatchObject({
      violations: ['mutual-exclusion:overrun'],
    });
  });

  it('violate it also where the run ends before the second has done, and nobody says otherwise', async () => {
    const { violations, checks } = await judged(
      leaves(enters(enters(working(), 'c1/1', 'a'), 'c2/2', 'a'), 'c1/1', 'a'),
    );
    expect(violations).toEqual(['mutual-exclusion:split-brain']);
    expect(
      checks.flatMap(({ findings }) => findings.map(({ text }) => text)).join(' '),
    ).not.toContain('may have done');
  });

  it('leave open what two were at work on at the end', async () => {
    const { verdict, doubts } = await judged(
      enters(enters(leaves(enters(working(), 'c1/0', 'a'), 'c1/0', 'a'), 'c1/1', 'a'), 'c2/2', 'a'),
    );
    expect(verdict).toBe('inconclusive');
    expect(doubts.join(' ')).toMatch(/never reported that it had finished/);
  });
});
