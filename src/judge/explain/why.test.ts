import { describe, expect, it } from 'vitest';
import { bytesOf, HistoryBuilder, HOLDS, KEY } from '../../history/history-builder.fixture.ts';
import { parseExpect } from '../../model/parse-expect.ts';
import { checkHistory } from '../check-history.ts';

const why = async (story: HistoryBuilder): Promise<string> =>
  (await checkHistory(bytesOf(story.finish()))).outcome.join(' ');

const FIVE = ['redis-1', 'redis-2', 'redis-3', 'redis-4', 'redis-5'];
const VOTES = FIVE.slice(0, 3);
const quorum = (): HistoryBuilder => new HistoryBuilder({ ttl: 10_000, nodes: FIVE });
const both = (story: HistoryBuilder): HistoryBuilder =>
  story.wait(50).exitAndRelease('c1').exitAndRelease('c2');

describe('two holders under Sentinel', () => {
  const sentinel = (): HistoryBuilder =>
    new HistoryBuilder({
      ttl: 10_000,
      topology: 'sentinel',
      nodes: ['redis-6', 'redis-7', 'redis-8'],
    }).refused('c3');
  const cut = { fault: 'cut-replication', nodes: ['redis-6', 'redis-7'] };
  const promotion = (story: HistoryBuilder, node: string): HistoryBuilder =>
    story.line('nemesis', {
      type: 'milestone',
      step: 'promotion',
      what: 'promoted',
      node,
      detail: '',
    });
  const killed = (): HistoryBuilder =>
    sentinel()
      .wait(100)
      .fault('cut', 'inject', cut)
      .fault('cut', 'proved', cut)
      .wait(100)
      .acquireAndEnter('c1', { nodes: ['redis-6'] })
      .wait(100)
      .fault('kill', 'inject', { nodes: ['redis-6'], detail: 'these words tell nothing' })
      .wait(2_000);
  const EXPLANATION =
    'c1 got lock:orders on redis-6 at 0.20 s. Its lease ran to 10.20 s. ' +
    'Replication was cut at 0.10 s, so the key never reached redis-7. redis-6 went down at 0.31 s. ' +
    'redis-7 became the primary without the key, and gave the lock to c2 at ';

  it('a replica takes over without the key', async () => {
    const story = promotion(killed(), 'redis-7')
      .wait(50)
      .acquireAndEnter('c2', { nodes: ['redis-7'] });
    expect(await why(both(story))).toBe(`${EXPLANATION}2.36 s.`);
  });

  it('the new primary lacks the key, and no second holder enters', async () => {
    const looks = { 'redis-6': { error: 'no answer' }, 'redis-8': null };
    const story = killed().observed({ ...looks, 'redis-6': 'c1', 'redis-7': null });
    const lost = promotion(story.refused('c2'), 'redis-7')
      .observed({ ...looks, 'redis-7': 'a stray' }, 8_000)
      .wait(3_000)
      .exitAndRelease('c1');
    const { verdict, exitCode, outcome } = await checkHistory(bytesOf(lost.finish()));
    expect([verdict, exitCode]).toEqual(['inconclusive', 3]);
    expect(outcome.join(' ')).toBe(
      'c1 got lock:orders on redis-6 at 0.20 s. Its lease ran to 10.20 s. ' +
        'Replication was cut at 0.10 s, so the key never reached redis-7. redis-6 went down at 0.31 s. ' +
        'redis-7 became the primary without the key. ' +
        'No other instance entered before c1 left at 5.31 s, but its lock did not keep them out.',
    );
  });

  it('and the test had kept the first one inside', async () => {
    const story = promotion(
      killed().line('c1', { type: 'gate', gate: 'exit', state: 'waiting' }),
      'redis-7',
    ).acquireAndEnter('c2', {
      nodes: ['redis-7'],
    });
    expect(await why(both(story))).toContain(
      'Its lease ran to 10.20 s. The test kept c1 inside, as long work would. Replication was cut',
    );
  });

  it('also if the promotion is recorded only after it has granted', async () => {
    const story = promotion(killed().acquireAndEnter('c2', { nodes: ['redis-7'] }), 'redis-7');
    expect(await why(both(story))).toBe(`${EXPLANATION}2.31 s.`);
  });

  it('a replica had not got the key yet, and nothing had been cut', async () => {
    const story = sentinel()
      .acquireAndEnter('c1', { nodes: ['redis-6'] })
      .observed({ 'redis-6': 'c1', 'redis-7': null })
      .fault('freeze', 'inject', { fault: 'pause', nodes: ['redis-6'] })
      .wait(1_000)
      .acquireAndEnter('c2', { nodes: ['redis-7'] });
    expect(await why(both(story))).toMatch(
      /redis-7 did not have the key at 0\.01 s\. redis-6 froze at 0\.01 s\. redis-7, without the key, gave the lock to c2 at 1\.01 s\.$/,
    );
  });

  it('the new primary and the old one each let one in', async () => {
    const replaced = (): HistoryBuilder => promotion(sentinel(), 'redis-7').wait(100);
    const old = replaced()
      .acquireAndEnter('c2', { nodes: ['redis-7'] })
      .acquireAndEnter('c1', { nodes: ['redis-6'] });
    expect(await why(both(old))).toContain(
      'redis-7 had become the primary, but redis-6 still acted as one and gave the lock to c1 at 0.11 s.',
    );
    const fresh = replaced()
      .acquireAndEnter('c1', { nodes: ['redis-6'] })
      .acquireAndEnter('c2', { nodes: ['redis-7'] });
    expect(await why(both(fresh))).toContain(
      'redis-7 had become the primary before, but redis-6 still acted as one. redis-7 gave the lock to c2 at 0.11 s.',
    );
  });

  it('the next failover is seen only after it has let one in', async () => {
    const story = promotion(sentinel(), 'redis-7')
      .acquireAndEnter('c1', { nodes: ['redis-7'] })
      .fault('kill', 'inject', { nodes: ['redis-7'] })
      .wait(2_000)
      .acquireAndEnter('c2', { nodes: ['redis-8'] })
      .wait(3_000);
    expect(await why(both(promotion(story, 'redis-8')))).toContain(
      'redis-7 went down at 0.01 s. redis-8 became the primary without the key, and gave the lock to c2 at 2.01 s.',
    );
  });

  it('what came before the workload gets no negative time', async () => {
    const story = new HistoryBuilder({
      ttl: 10_000,
      topology: 'sentinel',
      nodes: ['redis-6', 'redis-7'],
    })
      .fault('cut', 'inject', cut)
      .fault('cut', 'proved', cut)
      .wait(500)
      .acquireAndEnter('c1', { nodes: ['redis-6'] })
      .refused('c3')
      .wait(500)
      .acquireAndEnter('c2', { nodes: ['redis-7'] });
    expect(await why(both(story))).toContain(
      'Replication was cut before the first attempt, so the key never reached redis-7.',
    );
  });
});

it('under Sentinel: a replica took over from a primary that its sentinels did not hear', async () => {
  const nodes = ['redis-6', 'redis-7', 'redis-8'];
  const story = new HistoryBuilder({ ttl: 10_000, topology: 'sentinel', nodes }).refused('c3');
  const promoted = (node: string) =>
    story.line('nemesis', { type: 'milestone', step: 'p', what: 'promoted', node, detail: '' });
  promoted('redis-7')
    .acquireAndEnter('c1', { nodes: ['redis-7'] })
    .fault('deaf', 'inject', { fault: 'cut-sentinels', nodes: ['redis-7'] })
    .fault('deaf', 'proved', { fault: 'cut-sentinels', nodes: ['redis-7'] })
    .wait(2_000)
    .acquireAndEnter('c2', { nodes: ['redis-8'] });
  expect(await why(both(promoted('redis-8')))).toMatch(
    /redis-7 lost its sentinels at .* redis-8 became the primary without the key/,
  );
});

describe('two holders with a majority each', () => {
  /** c1 has the votes of three nodes, and others want the lock. */
  const held = (): HistoryBuilder =>
    quorum().acquireAndEnter('c1', { nodes: VOTES }).refused('c3').wait(100);
  const restarted = (story: HistoryBuilder, node: string): HistoryBuilder =>
    story
      .fault(node, 'inject', { nodes: [node], detail: 'stop it' })
      .wait(100)
      .fault(node, 'heal', { nodes: [node] })
      .fault(node, 'healed', { nodes: [node] });
  const taken = (story: HistoryBuilder, nodes = FIVE.slice(2)): Promise<string> =>
    why(both(story.wait(10).acquireAndEnter('c2', { nodes })));

  it('a node came back without the key', async () => {
    expect(await taken(restarted(held(), 'redis-3'))).toBe(
      'c1 got lock:orders on redis-1, redis-2 and redis-3 at 0.00 s. Its lease ran to 10.00 s. ' +
        "redis-3 went down at 0.10 s, and came back without c1's key. c2 got the lock on redis-3, redis-4 and redis-5 at 0.22 s.",
    );
  });

  it('several did, one after another', async () => {
    expect(
      await taken(restarted(restarted(held(), 'redis-1'), 'redis-2'), [
        'redis-1',
        'redis-2',
        'redis-4',
      ]),
    ).toContain(
      "redis-1 went down at 0.10 s and redis-2 at 0.21 s, and each came back without c1's key.",
    );
  });

  it('a node that was back before it granted has forgotten nothing by that', async () => {
    const story = restarted(quorum().refused('c3'), 'redis-3')
      .wait(10)
      .acquireAndEnter('c1', { nodes: VOTES })
      .wait(50);
    expect(await taken(story)).toContain(
      "c1's key disappeared from redis-3. The history does not show why.",
    );
  });

  it('a clock jumped', async () => {
    const jump = { fault: 'step-clock', nodes: ['redis-3'] };
    expect(
      await taken(held().fault('jump', 'inject', jump).fault('jump', 'proved', jump)),
    ).toContain(
      "The clock of redis-3 jumped at 0.10 s, and there c1's lease was over. c2 got the lock",
    );
  });

  it('a clock that had been wrong was set right', async () => {
    const jump = { fault: 'step-clock', nodes: ['redis-3'] };
    const story = quorum()
      .refused('c3')
      .fault('jump', 'inject', jump)
      .fault('jump', 'proved', jump)
      .acquireAndEnter('c1', { nodes: VOTES })
      .wait(100);
    expect(await taken(story.fault('jump', 'heal', jump).fault('jump', 'healed', jump))).toContain(
      'The clock of redis-3 was set right at 0.11 s',
    );
  });

  it('one of them had no majority', async () => {
    expect(await taken(held(), ['redis-4', 'redis-5'])).toContain(
      'c2 had only 2 of 5 nodes, and that is no majority.',
    );
  });

  it('one of them had waited for a silent node until its other votes had expired', async () => {
    const pause = { fault: 'pause', nodes: ['redis-5'] };
    const story = quorum().fault('pause', 'inject', pause).fault('pause', 'proved', pause);
    story.line('c2', {
      type: 'fail',
      op: story.invoke('c2', 'acquire'),
      f: 'acquire',
      key: KEY,
      reason: 'waiting',
      waits: true,
    });
    story
      .wait(12_000)
      .acquireAndEnter('c1', { nodes: VOTES })
      .fault('pause', 'heal', pause)
      .fault('pause', 'healed', pause);
    expect(await taken(story, ['redis-5'])).toContain(
      'no majority. It had waited 12 s for redis-5, longer than a lease',
    );
  });

  it('an extension had missed the node', async () => {
    const story = held().wait(6_000);
    const answers = VOTES.map(
      (node) => ({ node, said: node === 'redis-3' ? 'timeout' : '1', at: story.now }) as const,
    );
    story.line('c1', {
      type: 'ok',
      op: story.invoke('c1', 'extend', { token: 'c1' }),
      f: 'extend',
      key: KEY,
      answers,
    });
    expect(await taken(story.wait(5_000))).toContain("c1's key expired on redis-3");
  });

  it('a majority was lost, and so was a part of the next one', async () => {
    const undone = held();
    const op = undone.invoke('c3', 'acquire');
    undone.line('c3', {
      type: 'fail',
      op,
      f: 'acquire',
      key: KEY,
      reason: '1 of 5',
      answers: [{ node: 'redis-3', said: 'granted', at: 0 }],
    });
    const text = await taken(undone, ['redis-3', 'redis-4']);
    expect(text).toContain("c1's key disappeared from redis-3. The history does not show why.");
    expect(text).not.toContain('no majority');
  });

  it('blames a shared token only if nothing else explains the overlap', async () => {
    const few = quorum().acquireAndEnter('c1', { token: 'locked', nodes: VOTES }).refused('c3');
    expect(
      await why(both(few.acquireAndEnter('c2', { token: 'locked', nodes: FIVE.slice(3) }))),
    ).toMatch(/ c2 had only 2 of 5 nodes, and that is no majority\.$/);
  });

  describe("and a third contender released the first holder's key", () => {
    const overtaken = (nodes: readonly string[]): HistoryBuilder =>
      new HistoryBuilder({ nodes: FIVE })
        .acquireAndEnter('c3', { nodes: FIVE })
        .refused('c2')
        .wait(1_100)
        .acquireAndEnter('c1', { nodes });
    const takes = (story: HistoryBuilder, f: 'extend' | 'release'): HistoryBuilder => {
      const op = story.invoke('c3', f, { token: 'c3' });
      return story.line('c3', {
        type: 'ok',
        op,
        f,
        key: KEY,
        answers: [{ node: 'redis-1', said: '1', at: story.now }],
      });
    };

    it('which it had extended before: that frees nothing', async () => {
      const story = takes(
        takes(overtaken(['redis-1']), 'extend').exit('c3'),
        'release',
      ).acquireAndEnter('c2', { nodes: ['redis-1'] });
      expect(await why(both(story))).toContain(
        "c3 released the lock at 1.11 s, and deleted c1's key on redis-1. c2 got the lock",
      );
    });

    it('on a node that the second does not have: another let it in', async () => {
      const story = restarted(
        takes(overtaken(VOTES).exit('c3'), 'release'),
        'redis-3',
      ).acquireAndEnter('c2', { nodes: FIVE.slice(2) });
      const text = await why(both(story));
      expect(text).toContain(
        "redis-3 went down at 1.11 s, and came back without c1's key. c2 got the lock on redis-3",
      );
      expect(text).not.toContain('c3 released');
    });
  });

  it('explains the overlap that counts, however long the history before it', {
    tags: ['full'],
  }, async () => {
    const story = quorum();
    for (let turn = 0; turn < 1_500; turn += 1) {
      story.turn(turn % 2 === 0 ? 'c1' : 'c2').observed({ 'redis-1': null });
    }
    // c4 dies inside, and c5 comes before that is known.
    story
      .acquireAndEnter('c4', { nodes: FIVE })
      .acquireAndEnter('c5', { nodes: FIVE })
      .death('c4')
      .exitAndRelease('c5');
    for (let turn = 0; turn < 1_500; turn += 1) {
      story.turn(turn % 2 === 0 ? 'c1' : 'c2').observed({ 'redis-1': null });
    }
    story
      .acquireAndEnter('c1', { nodes: VOTES })
      .observed({ 'redis-3': 'c1' })
      .refused('c3')
      .wait(100);
    expect(await taken(restarted(story, 'redis-3'))).toMatch(
      /^c1 got .* on redis-1, redis-2 and redis-3 .* redis-3 went down at /,
    );
  });
});

describe('a lock that reports no answers', () => {
  it('is explained by observations of the nodes', async () => {
    const story = quorum()
      .acquireAndEnter('c1')
      .observed({ 'redis-1': 'c1', 'redis-2': null })
      .refused('c3')
      .wait(100);
    story
      .fault('kill', 'inject', { nodes: ['redis-1'] })
      .fault('kill', 'heal', { nodes: ['redis-1'] })
      .wait(10);
    story.acquireAndEnter('c2').observed({ 'redis-1': 'c2', 'redis-2': null });
    expect(await why(both(story))).toContain(
      "c1 got lock:orders on redis-1 at 0.00 s. Its lease ran to 10.00 s. redis-1 went down at 0.11 s, and came back without c1's key.",
    );
  });

  it('has set no key if no node has one', async () => {
    const story = quorum()
      .acquireAndEnter('c1')
      .observed({ 'redis-1': null })
      .refused('c3')
      .acquireAndEnter('c2');
    expect(await why(both(story))).toContain(
      'c2 got the lock at 0.01 s. No server had the key at 0.00 s, so nothing kept the others out.',
    );
  });

  it('is not explained by a look after both had released', async () => {
    const story = both(quorum().acquireAndEnter('c1').refused('c3').acquireAndEnter('c2')).observed(
      { 'redis-1': null },
    );
    expect(await why(story)).toContain('The history does not show why the lock was free.');
  });
});

describe('a holder past its lease', () => {
  const late = (still: readonly [from: number, to: number] | undefined): HistoryBuilder => {
    const story = new HistoryBuilder({ ttl: 1_000 }).acquireAndEnter('c1');
    story
      .fault('stop', 'inject', { fault: 'stop', targets: ['c1'], nodes: [] })
      .refused('c3')
      .wait(1_500)
      .acquireAndEnter('c2');
    if (still) story.line('c1', { type: 'gap', from: still[0] * 1e6, to: still[1] * 1e6, cpu: 0 });
    return both(story);
  };

  it.each([
    [[100, 1_200], 'c1 was paused from 0.10 s to 1.20 s, and its lease ended meanwhile.'],
    [[100, 900], 'c1 was paused from 0.10 s to 0.90 s, and was still inside when its lease ended.'],
    [[100, 300], 'c1 stayed inside after its lease had ended.'],
    [[950, 1_050], 'c1 stayed inside after its lease had ended.'],
    [undefined, 'c1 stayed inside after its lease had ended.'],
  ] as const)('that was paused %j', async (still, words) => {
    expect(await why(late(still))).toBe(
      `c1 got lock:orders at 0.00 s. Its lease ran to 1.00 s. ${words} So c2 rightly got the lock at 1.51 s.`,
    );
  });

  it('is described with its lease at that moment, without later extensions', async () => {
    const story = new HistoryBuilder({ ttl: 1_000 })
      .acquireAndEnter('c1')
      .wait(500)
      .extend('c1')
      .refused('c3')
      .wait(1_300)
      .acquireAndEnter('c2')
      .extend('c1');
    expect(await why(both(story))).toContain(
      'c1 got lock:orders at 0.00 s, and had extended its lease to 1.50 s.',
    );
  });

  it('ranks below a mistake of the lock', async () => {
    const story = new HistoryBuilder({ ttl: 1_000, nodes: ['redis-1'] })
      .acquireAndEnter('c1', { nodes: ['redis-1'] })
      .refused('c3');
    story
      .fault('stop', 'inject', { fault: 'stop', targets: ['c1'], nodes: [] })
      .wait(1_500)
      .acquireAndEnter('c2', { nodes: ['redis-1'] })
      .exit('c1');
    const op = story.invoke('c1', 'release', { token: 'c1' });
    story.line('c1', {
      type: 'ok',
      op,
      f: 'release',
      key: KEY,
      answers: [{ node: 'redis-1', said: '1', at: story.now }],
    });
    story
      .acquireAndEnter('c3', { nodes: ['redis-1'] })
      .exitAndRelease('c2')
      .exitAndRelease('c3');
    expect(await why(story)).toContain(
      'c2 got lock:orders on redis-1 at 1.51 s. Its lease ran to 2.51 s. ' +
        "c1 released the lock at 1.51 s, and deleted c2's key on redis-1. c3 got the lock on redis-1 at 1.51 s.",
    );
  });
});

it('a pass says that the lock refused everybody while it could have been lost', async () => {
  const story = new HistoryBuilder()
    .acquireAndEnter('c1')
    .refused('c2')
    .exitAndRelease('c1')
    .fault('cut', 'inject', { detail: 'cut redis-1 > redis-2' });
  story.line('nemesis', {
    type: 'milestone',
    step: 'kill',
    what: 'refused',
    detail: 'the lock refused everybody 5 times',
  });
  expect(await why(story.fault('cut', 'proved').fault('cut', 'healed'))).toContain(
    'After "cut redis-1 > redis-2" the lock refused everybody 5 times, so no holder could lose it.',
  );
});

it('a pass names what a dead contender had left in the queue, and how long the others waited', async () => {
  const story = new HistoryBuilder().acquireAndEnter('c1');
  story.invoke('c2', 'acquire');
  story
    .refused('c3')
    .kill('c2')
    .death('c2')
    .exitAndRelease('c1')
    .leftInQueue('c2', 'queue 17')
    .wait(2_000)
    .turn('c3');
  expect(await why(story)).toMatch(
    /c2 died in the queue and left "queue 17" on redis-1\. The lock was free at \S+ s, and the next grant came at \S+ s\.$/,
  );
});

describe('a holder that released the lock while it was inside', () => {
  const NODES = ['redis-1'];
  const releases = (story: HistoryBuilder, said: '1' | '0' | undefined): HistoryBuilder => {
    const op = story.invoke('c1', 'release', { token: 'c1' });
    const answers = said && [{ node: 'redis-1', said, at: story.now }];
    return story.line('c1', {
      type: 'ok',
      op,
      f: 'release',
      key: KEY,
      ...(answers && { answers }),
    });
  };
  const held = (): HistoryBuilder =>
    new HistoryBuilder({
      topology: 'single',
      expectation: parseExpect('violated:mutual-exclusion:overrun'),
    })
      .acquireAndEnter('c1', { nodes: NODES })
      .refused('c3')
      .wait(40);
  const whyAfter = (story: HistoryBuilder): Promise<string> =>
    why(both(story.wait(10).acquireAndEnter('c2', { nodes: NODES })));

  it.each(['1', '0', undefined] as const)(
    'let the next one in itself (answer: %s)',
    async (said) => {
      expect(await whyAfter(releases(held(), said))).toBe(
        'c1 got lock:orders on redis-1 at 0.00 s. c1 released the lock at 0.04 s, and stayed inside. So c2 rightly got the lock at 0.06 s.',
      );
    },
  );
});

it("an extension hit another contender's key", async () => {
  const story = new HistoryBuilder({ ttl: 1_000, nodes: FIVE })
    .acquireAndEnter('c1', { nodes: VOTES })
    .refused('c3')
    .wait(1_500);
  story.acquireAndEnter('c2', { nodes: VOTES }).wait(10);
  const op = story.invoke('c1', 'extend', { token: 'c1' });
  const answers = VOTES.map((node) => ({ node, said: '1', at: story.now }) as const);
  story
    .line('c1', { type: 'ok', op, f: 'extend', key: KEY, answers })
    .exitAndRelease('c2')
    .acquireAndEnter('c2', { nodes: VOTES });
  expect(await why(both(story))).toContain(
    "c1 extended its lease at 1.52 s, but the key on redis-1, redis-2 and redis-3 was c2's. c2 got the lock on redis-1, redis-2 and redis-3 at",
  );
});

it.each([
  ['kill', '"kill redis-1" was under way, in which a server can lose a grant.'],
  ['pause', 'The history does not show whether it was ever granted the lock.'],
])('a single server loses a grant only if it loses its keys: %s', async (fault, reason) => {
  const story = new HistoryBuilder({ topology: 'single', ttl: 10_000 }).acquireAndEnter('c1');
  const since = story.now;
  const op = story.invoke('c2', 'acquire');
  for (const phase of ['inject', 'proved', 'heal', 'healed'] as const) {
    story.fault('hit', phase, { fault });
  }
  story
    .line('c2', { type: 'info', op, f: 'acquire', key: KEY, reason: 'it had no key', since })
    .line('c2', { type: 'enter', op, key: KEY });
  story.exitAndRelease('c1').line('c2', { type: 'exit', op, key: KEY });
  expect(await why(story)).toContain(`c2 entered, but no server had its key. ${reason}`);
});

it('a lease was over when it was handed out', async () => {
  const story = new HistoryBuilder()
    .acquireAndEnter('c1', { took: 1_400 })
    .refused('c3')
    .acquireAndEnter('c2');
  expect(await why(both(story))).toBe(
    'c1 asked for lock:orders at 0.00 s, and was granted it at 1.40 s, but its lease had ended at 1.00 s. ' +
      'c2 got lock:orders at 1.41 s. Its lease ran to 2.40 s.',
  );
});

describe('the finding that decided the verdict comes', () => {
  /** c1 overstays, and c2 comes in meanwhile. */
  const overrun = (
    expectation = parseExpect('violated:mutual-exclusion:overrun'),
  ): HistoryBuilder =>
    new HistoryBuilder({ expectation })
      .fault('stop', 'inject', { fault: 'stop', targets: ['c1'], nodes: [] })
      .acquireAndEnter('c1', { fencing: '9' })
      .refused('c3')
      .wait(1_100)
      .acquireAndEnter('c2', { fencing: '10' });

  it('before an overrun that was expected', async () => {
    expect(
      await why(both(overrun()).acquireAndEnter('c3', { fencing: '4' }).exitAndRelease('c3')),
    ).toMatch(
      /^c3 was given the fencing token 4 of lock:orders after c2 had been given 10\. c1 and c2 were both inside .* c1 got lock:orders /,
    );
  });

  it('before an unexpected overrun too', async () => {
    const story = overrun(HOLDS).exitAndRelease('c2').extend('c1').exitAndRelease('c1');
    expect(await why(story)).toMatch(
      /^c1's extension of lock:orders succeeded, though c2 had held it since it was granted\. c1 and c2 were/,
    );
  });

  it('before an overlap that the lock itself let happen, where that was expected', async () => {
    const story = new HistoryBuilder({
      expectation: parseExpect('violated:mutual-exclusion:split-brain'),
    });
    story
      .acquireAndEnter('c1', { fencing: '9' })
      .refused('c3')
      .acquireAndEnter('c2', { fencing: '10' });
    expect(
      await why(both(story).acquireAndEnter('c3', { fencing: '4' }).exitAndRelease('c3')),
    ).toMatch(
      /^c3 was given the fencing token 4 of lock:orders after c2 had been given 10\. c1 and c2 were both inside .* c1 got lock:orders /,
    );
  });

  it('before more frequent findings', async () => {
    const story = new HistoryBuilder()
      .acquireAndEnter('c1', { fencing: '9' })
      .refused('c2')
      .read('c1', '');
    for (const [turn, who] of ['c1', 'c2', 'c1', 'c2', 'c1'].entries()) {
      if (turn > 0) story.acquireAndEnter(who, { fencing: `${9 + turn}` });
      story.write(who, `${turn}`, '', turn === 0 ? '' : `${turn - 1}`).exitAndRelease(who);
    }
    expect(await why(story.acquireAndEnter('c3', { fencing: '4' }).exitAndRelease('c3'))).toContain(
      'c3 was given the fencing token 4',
    );
  });

  it('alone if it was expected', async () => {
    expect(await why(both(overrun()))).toMatch(/^c1 got lock:orders /);
  });
});

describe('the test data', () => {
  /** `tokens`: of c1 and c2, where the resource checks them. */
  const stale = (tokens?: readonly [string, string]): HistoryBuilder => {
    const story = new HistoryBuilder();
    if (tokens) Object.assign(story.events[0] ?? {}, { fenced: true });
    const [mine, theirs] = (tokens ?? []).map((fencing) => ({ fencing }));
    return story
      .fault('stop', 'inject', { fault: 'stop', targets: ['c1'], nodes: [] })
      .acquireAndEnter('c1', mine)
      .read('c1', '')
      .refused('c3')
      .wait(1_100)
      .acquireAndEnter('c2', theirs)
      .read('c2', '')
      .write('c2', 'b', '', '');
  };
  /** c1 writes, and is not let in. */
  const refused = (story: HistoryBuilder, reason: string): HistoryBuilder => {
    const op = story.invoke('c1', 'write', { value: 'a', basis: '' });
    return story.line('c1', { type: 'fail', op, f: 'write', key: KEY, reason });
  };

  it('an update is lost', async () => {
    expect(await why(both(stale().write('c1', 'a', '', 'b')))).toMatch(
      / The test data is wrong now: 1 update was lost\.$/,
    );
  });

  it('an update is lost, since the resource could not tell the two apart', async () => {
    const lost = (): HistoryBuilder => both(stale(['1', '1']).write('c1', 'a', '', 'b'));
    const known = lost();
    Object.assign(known.events[0] ?? {}, { expectation: { kind: 'any' } });
    expect(await why(known)).toMatch(
      / rightly got .* c1 and c2 were both given the fencing token 1 of lock:orders\. The test data is wrong now: 1 update was lost\.$/,
    );
    // If it is unexpected, it comes first, and only once.
    expect((await why(lost())).match(/both given the fencing token/g)).toHaveLength(1);
  });

  it('the resource turned the stale write away', async () => {
    expect(await why(both(refused(stale(['1', '2']), 'fenced off')))).toMatch(
      / The data is still right: the fencing token kept 1 stale request out\.$/,
    );
  });

  describe('where the lock has it in its own database', () => {
    const own = (story: HistoryBuilder): Promise<string> => {
      Object.assign(story.events[0] ?? {}, { stores: 'commit' });
      return why(both(story));
    };

    it('the stale write was in a transaction that had ended with the lock', async () => {
      expect(await own(refused(stale(), 'its transaction has ended'))).toMatch(
        / The data is still right: 1 late request had no effect, because the transaction had ended with the lock\.$/,
      );
    });

    it('COMMIT got no answer', async () => {
      const story = stale();
      story.invoke('c1', 'write', { value: 'a', basis: '' });
      expect(await own(story)).toMatch(
        / 1 update may or may not be stored, because COMMIT got no answer\.$/,
      );
    });

    it('no update is lost, and not by luck', async () => {
      expect(await own(stale())).toMatch(/ No update was lost\.$/);
    });
  });

  it('a write failed where no token is checked', async () => {
    expect(await why(both(refused(stale(), 'connect ECONNREFUSED')))).toMatch(
      / No update was lost this time, but only by luck\.$/,
    );
  });

  it('no update is lost, by luck', async () => {
    expect(await why(both(stale()))).toMatch(/ No update was lost this time, but only by luck\.$/);
  });

  it('no update is lost, and the resource checks tokens', async () => {
    expect(await why(both(stale(['1', '2'])))).toMatch(
      / No update was lost: the resource checks fencing tokens, and lets no stale request in\.$/,
    );
    expect(await why(both(stale(['1', '1'])))).toMatch(
      / No update was lost this time, but only by luck\.$/,
    );
  });
});

describe('a pass', () => {
  const besieged = (nodes: readonly string[], lost: readonly string[]): HistoryBuilder =>
    new HistoryBuilder({ ttl: 10_000, faultsMeetLiveLock: true, nodes: FIVE })
      .acquireAndEnter('c1', { nodes })
      .refused('c2')
      .fault('kill', 'inject', { nodes: lost })
      .fault('kill', 'proved', { nodes: lost })
      .wait(500);
  /** A failed attempt, with the answers of the nodes. */
  const tries = (
    story: HistoryBuilder,
    who: string,
    said: Readonly<Record<string, 'refused' | 'unsent' | 'timeout' | 'granted'>>,
  ): HistoryBuilder => {
    const op = story.invoke(who, 'acquire');
    const answers = Object.entries(said).map(([node, word]) => ({
      node,
      said: word,
      at: story.now,
    }));
    return story.line(who, {
      type: 'fail',
      op,
      f: 'acquire',
      key: KEY,
      reason: 'in vain',
      answers,
    });
  };

  it('is earned by contention', async () => {
    expect(
      await why(
        new HistoryBuilder()
          .acquireAndEnter('c1')
          .refused('c2')
          .refused('c3')
          .exitAndRelease('c1')
          .turn('c2'),
      ),
    ).toBe(
      '2 grants, and never two inside at once. Others asked for the lock 2 times while it was held.',
    );
  });

  it('or by concurrent reads, if a version is compared', async () => {
    const story = new HistoryBuilder().read('c1', 'a').read('c2', 'a').acquire('c1');
    Object.assign(story.events[0] ?? {}, { stores: 'compare' });
    expect(await why(story)).toBe(
      '1 change stored, and none lost. 1 time two had read the same, and the later one was refused.',
    );
  });

  it.each([
    ['nemesis', /1 time before c1 died at/],
    ['conductor', /1 time\.$/],
  ])(
    'names the death of a holder only if it was a fault (killed by the %s)',
    async (killer, ending) => {
      const story = quorum()
        .turn('c2')
        .acquireAndEnter('c1', { nodes: VOTES })
        .fault('kill', 'inject')
        .fault('kill', 'proved');
      tries(story, 'c2', { 'redis-2': 'refused', 'redis-3': 'refused' });
      story.line(killer, { type: 'kill', contender: 'c1', of: 1, reason: 'test' }).death('c1');
      expect(await why(story)).toMatch(ending);
    },
  );

  it('is earned by the nodes that were left and refused other contenders', async () => {
    const story = besieged(VOTES, ['redis-1']);
    for (const who of ['c2', 'c3']) {
      tries(story, who, {
        'redis-1': 'unsent',
        'redis-2': 'refused',
        'redis-3': 'refused',
        'redis-4': 'granted',
      });
    }
    expect(await why(story.exitAndRelease('c1').turn('c2'))).toContain(
      'c1 held lock:orders on redis-1, redis-2 and redis-3 when redis-1 went down. ' +
        'redis-2 and redis-3 still had its key, and refused others 2 times before c1 left at 0.51 s.',
    );
  });

  it.each([
    ['step-clock', 'the clock of redis-1 jumped', 'redis-1'],
    ['isolate-primary', 'redis-1 was cut off from the others', 'redis-2'],
  ])('and by members of etcd after %s', async (fault, words, asked) => {
    const story = new HistoryBuilder({ ttl: 10_000, topology: 'etcd', nodes: FIVE.slice(0, 3) })
      .acquireAndEnter('c1', { nodes: ['redis-1'] })
      .refused('c2')
      .fault('hit', 'inject', { fault, nodes: ['redis-1'] })
      .fault('hit', 'proved', { fault, nodes: ['redis-1'] });
    tries(story, 'c2', { [asked]: 'refused' });
    expect(await why(story.exitAndRelease('c1').turn('c2'))).toContain(
      `c1 held lock:orders when ${words}. ${asked} still had its key, and refused others 1 time before c1 left`,
    );
  });

  it('and not by nodes that refused because of another key', async () => {
    const story = besieged(VOTES, ['redis-1']);
    tries(story, 'c2', { 'redis-2': 'granted', 'redis-3': 'refused', 'redis-4': 'granted' });
    tries(story, 'c3', { 'redis-2': 'refused', 'redis-3': 'refused', 'redis-4': 'refused' });
    expect(await why(story.exitAndRelease('c1').turn('c2'))).toContain(
      'redis-3 still had its key, and refused others 2 times before',
    );
  });

  it('and not by nodes on which its lease had ended', async () => {
    const story = new HistoryBuilder({ nodes: FIVE })
      .acquireAndEnter('c1', { nodes: VOTES })
      .wait(500);
    const op = story.invoke('c1', 'extend', { token: 'c1' });
    const answers = VOTES.map(
      (node) => ({ node, said: node === 'redis-2' ? 'timeout' : '1', at: story.now }) as const,
    );
    story.line('c1', { type: 'ok', op, f: 'extend', key: KEY, answers }).wait(300);
    story.fault('kill', 'inject').fault('kill', 'proved').wait(300);
    tries(story, 'c2', { 'redis-2': 'refused', 'redis-3': 'timeout' });
    tries(story, 'c3', { 'redis-2': 'refused', 'redis-3': 'refused' });
    expect(await why(story.exitAndRelease('c1').turn('c2'))).toContain(
      'c1 held lock:orders on redis-1, redis-2 and redis-3 when redis-1 went down. redis-3 still had its key, and refused others 1 time',
    );
  });

  it('and not by the key of a contender that died earlier', async () => {
    const jump = { fault: 'step-clock', nodes: ['redis-1'] };
    const story = new HistoryBuilder({ ttl: 10_000, topology: 'single' })
      .acquireAndEnter('c1', { nodes: ['redis-1'] })
      .refused('c2');
    story
      .kill('c1')
      .death('c1')
      .fault('jump', 'inject', jump)
      .fault('jump', 'proved', jump)
      .acquireAndEnter('c2', { nodes: ['redis-1'] });
    expect(
      await why(tries(story, 'c3', { 'redis-1': 'refused' }).exitAndRelease('c2')),
    ).not.toContain('c1 held');
  });

  it('says that no node answered if none was left', async () => {
    const story = besieged(['redis-1'], ['redis-1']);
    for (const who of ['c2', 'c3']) tries(story, who, { 'redis-1': 'unsent' });
    expect(
      await why(
        story.exitAndRelease('c1').acquireAndEnter('c2').refused('c3').exitAndRelease('c2'),
      ),
    ).toContain(
      'c1 held lock:orders on redis-1 when redis-1 went down. Others asked 2 times before c1 left at 0.51 s, and no node answered.',
    );
  });

  it('leaves out a fault that no attempt followed', async () => {
    expect(await why(besieged(VOTES, ['redis-1']).exitAndRelease('c1').turn('c2'))).not.toContain(
      'went down',
    );
  });

  it('shows an overlap that does not count', async () => {
    const story = new HistoryBuilder()
      .acquireAndEnter('c1')
      .refused('c2')
      .wait(50)
      .acquireAndEnter('c2')
      .death('c1')
      .exitAndRelease('c2');
    expect(await why(story)).toMatch(
      /^2 grants\. c1 and c2 were both inside .* That does not count: .* dead holder/,
    );
  });
});
