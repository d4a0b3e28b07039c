import { describe, expect, it } from 'vitest';
import { HistoryBuilder, KEY } from '../../../history/history-builder.fixture.ts';
import type { Begin } from '../../../model/stored/begin-line.ts';
import type { NodeAnswer } from '../../../model/stored/contender-lines.ts';
import { runChecker } from '../run-checker.fixture.ts';
import { coverageCheck } from './coverage.ts';

type Said = Readonly<Record<number, NodeAnswer['said']>>;

/** Redis with these numbers, and the story of a lock on them. */
class Servers {
  readonly #topology: Begin['topology'];
  readonly #nodes: readonly string[];

  constructor(topology: Begin['topology'], count: number) {
    this.#topology = topology;
    this.#nodes = Array.from({ length: count }, (_, at) => `redis-${at + 1}`);
  }

  newHistory = (ttl: number | null = 9_000): HistoryBuilder => new HistoryBuilder({ ttl });

  /** Granted by these, or by all. */
  inside = (story: HistoryBuilder, who: string, ...on: readonly number[]): HistoryBuilder =>
    story
      .acquire(who, { nodes: on.length > 0 ? on.map((node) => `redis-${node}`) : this.#nodes })
      .enter(who);

  /** A refused attempt. */
  asks = (
    story: HistoryBuilder,
    who: string,
    said: Said = this.#all('refused'),
    detail?: string,
  ): HistoryBuilder => {
    const op = story.invoke(who, 'acquire');
    return story.line(who, {
      type: 'fail',
      op,
      f: 'acquire',
      key: KEY,
      reason: 'no',
      answers: this.answers(story, said, detail),
    });
  };

  answers = (story: HistoryBuilder, said: Said, detail?: string): NodeAnswer[] =>
    Object.entries(said).map(([node, how]) => ({
      node: `redis-${node}`,
      said: how,
      at: story.now,
      ...(detail !== undefined && { detail }),
    }));

  #all = (how: NodeAnswer['said']): Said =>
    Object.fromEntries(this.#nodes.map((_, at) => [at + 1, how]));

  /** Others take turns, and contend. */
  turns = (story: HistoryBuilder, said?: Said): HistoryBuilder =>
    this.asks(this.inside(story, 'c2'), 'c3', said).exitAndRelease('c2');

  fault = (
    story: HistoryBuilder,
    phases: readonly ('inject' | 'proved' | 'heal' | 'healed')[],
    nodes = this.#nodes,
  ): HistoryBuilder => {
    for (const phase of phases) story.fault('kill', phase, { nodes });
    return story;
  };

  /** c1 is inside, c2 was refused, and the servers die. */
  killed = (...nodes: readonly number[]): HistoryBuilder =>
    this.fault(
      this.asks(this.inside(this.newHistory(), 'c1'), 'c2'),
      ['inject'],
      nodes.length > 0 ? nodes.map((node) => `redis-${node}`) : undefined,
    );

  judged = (story: HistoryBuilder) =>
    runChecker(coverageCheck, story.finish(), {
      coverage: { faultsMeetLiveLock: true },
      topology: this.#topology,
      nodes: this.#nodes,
    });

  verdict = (story: HistoryBuilder) => this.judged(story).verdict;
}

describe("a fault on one contender's own link", () => {
  const one = new Servers('single', 1);
  const { asks, inside, newHistory, turns, verdict } = one;
  const cut = (
    story: HistoryBuilder,
    ...phases: readonly ('inject' | 'proved' | 'heal' | 'healed')[]
  ): HistoryBuilder => {
    for (const phase of phases) {
      story.fault('cut', phase, { fault: 'cut', targets: ['c1>redis-1'] });
    }
    return story;
  };

  it('has not met the lock if only others used it meanwhile', () => {
    const story = cut(turns(cut(newHistory(), 'inject', 'proved')), 'heal', 'healed');
    expect(one.judged(turns(asks(story, 'c1')))).toMatchObject({
      verdict: 'inconclusive',
      values: { met: 0 },
      findings: [
        {
          text: '"cut c1>redis-1" came while the lock was not in use: c1 neither held nor asked for it. That is a matter of timing, so run it again.',
        },
      ],
    });
  });

  it('has if that contender asked meanwhile', () => {
    expect(
      verdict(
        cut(
          asks(turns(cut(newHistory(), 'inject', 'proved')), 'c1', { 1: 'timeout' }),
          'heal',
          'healed',
        ),
      ),
    ).toBe('pass');
  });

  it('has if its query was under way', () => {
    const story = newHistory();
    story.invoke('c1', 'acquire');
    expect(verdict(cut(turns(cut(story, 'inject', 'proved')), 'heal', 'healed'))).toBe('pass');
  });

  it('has if it held the lock', () => {
    expect(
      verdict(
        cut(
          asks(cut(inside(newHistory(), 'c1'), 'inject', 'proved'), 'c2'),
          'heal',
          'healed',
        ).exitAndRelease('c1'),
      ),
    ).toBe('pass');
  });
});

describe('a fault that takes away the only server', () => {
  const one = new Servers('single', 1);
  const { asks, fault, inside, killed, newHistory, turns, verdict } = one;

  it('has tested the lock if somebody was refused when the server was back, while the holder was inside', () => {
    expect(verdict(asks(fault(killed(), ['proved', 'healed']), 'c2').exitAndRelease('c1'))).toBe(
      'pass',
    );
  });

  it('has not if nobody was answered, whoever contended later', () => {
    const result = one.judged(
      turns(
        fault(asks(fault(killed(), ['proved']), 'c3', { 1: 'unsent' }).exitAndRelease('c1'), [
          'healed',
        ]),
      ),
    );
    expect(result).toMatchObject({
      verdict: 'inconclusive',
      values: { met: 1 },
      findings: [
        {
          text: 'After "kill redis-1" no other instance reached a server while c1 held the lock, so the fault tested nothing. Try a longer --ttl, or `detain` in a scenario file.',
        },
      ],
    });
  });

  it('has not met who came when it was being healed', () => {
    const story = fault(fault(killed(), ['proved']).exit('c1').wait(9_000), ['heal']);
    expect(verdict(asks(fault(inside(story, 'c2'), ['healed']), 'c3').exitAndRelease('c2'))).toBe(
      'inconclusive',
    );
  });

  describe('while the key that the holder left behind', () => {
    const gone = () => fault(fault(killed(), ['proved']).exit('c1'), ['healed']);

    it('still kept somebody out has tested it', () => {
      expect(verdict(turns(asks(gone(), 'c2').wait(9_000)))).toBe('pass');
    });

    it('had made room for that of the next has not', () => {
      const story = gone();
      const op = story.invoke('c2', 'acquire');
      const answers = one.answers(story, { 1: 'granted' });
      asks(story, 'c3').line('c2', {
        type: 'ok',
        op,
        f: 'acquire',
        key: KEY,
        token: 'c2',
        answers,
      });
      expect(verdict(story.enter('c2').exitAndRelease('c2'))).toBe('inconclusive');
    });

    it('kept somebody out has tested it, also where its holder came last of several, or after the fault had begun', () => {
      for (const before of ['c3', undefined]) {
        const story = turns(newHistory());
        if (before !== undefined) inside(story, before);
        fault(story, ['inject']);
        if (before !== undefined) story.exitAndRelease(before);
        fault(fault(inside(story, 'c1'), ['proved']).exit('c1'), ['healed']);
        expect(verdict(turns(asks(story, 'c2').wait(9_000)))).toBe('pass');
      }
    });
  });

  it('has not where a program gave up or still waits, and no server had a key that kept it out', () => {
    const back = () => fault(killed(), ['proved', 'healed']);
    expect(verdict(asks(back(), 'c2', {}).exitAndRelease('c1'))).toBe('inconclusive');
    const story = back();
    const op = story.invoke('c2', 'acquire');
    story.line('c2', {
      type: 'fail',
      op,
      f: 'acquire',
      key: KEY,
      reason: 'it still waits for the lock',
      answers: [],
      waits: true,
    });
    expect(verdict(story.exitAndRelease('c1'))).toBe('inconclusive');
  });

  it('leaves no doubt where the lock was of no use: that is what was found', () => {
    const unavailable = {
      name: 'liveness',
      verdict: 'fail',
      measured: { what: '', value: '' },
      values: {},
      findings: [],
    } as const;
    const begin = {
      coverage: { faultsMeetLiveLock: true },
      topology: 'single',
      nodes: ['redis-1'],
    };
    expect(
      runChecker(coverageCheck, fault(killed(), ['proved']).exitAndRelease('c1').finish(), begin, [
        unavailable,
      ]).verdict,
    ).toBe('pass');
  });
});

it('a fault meets no lock whose holder had died with its session', () => {
  const { asks, inside, newHistory, turns, judged } = new Servers('postgresql-single', 1);
  const story = turns(
    asks(inside(newHistory(null), 'c1'), 'c2')
      .kill('c1')
      .death('c1'),
  );
  for (const phase of ['inject', 'proved', 'healed'] as const) {
    story.fault('stop', phase, { nodes: [], targets: ['c2'] });
  }
  expect(judged(turns(story))).toMatchObject({ verdict: 'inconclusive', values: { met: 0 } });
});

it('a fault meets no lock without a lease that was seen to be gone', () => {
  const { asks, inside, newHistory, judged } = new Servers('postgresql-single', 1);
  const story = asks(inside(newHistory(null), 'c1'), 'c2')
    .observed({ 'redis-1': 'c1' })
    .observed({ 'redis-1': null });
  expect(judged(story.fault('stop', 'inject').fault('stop', 'proved'))).toMatchObject({
    verdict: 'inconclusive',
    values: { met: 0 },
  });
});

describe('a fault that takes away the primary', () => {
  const { answers, asks, fault, killed, verdict } = new Servers('sentinel', 3);

  it('has tested the lock if another refused somebody while the holder was inside', () => {
    expect(
      verdict(
        asks(fault(killed(1), ['proved'], ['redis-1']), 'c2', { 2: 'refused' }).exitAndRelease(
          'c1',
        ),
      ),
    ).toBe('pass');
  });

  it('has not if the answer came before the fault had acted, or only said what the server may not do', () => {
    expect(
      verdict(
        fault(asks(killed(1), 'c2', { 1: 'refused' }), ['proved'], ['redis-1']).exitAndRelease(
          'c1',
        ),
      ),
    ).toBe('inconclusive');
    const readonly = asks(
      fault(killed(1), ['proved'], ['redis-1']),
      'c2',
      { 2: 'refused' },
      "READONLY You can't write",
    );
    expect(verdict(readonly.exitAndRelease('c1'))).toBe('inconclusive');
  });

  describe('and another had taken its place when somebody came whose lock names no server', () => {
    const comesLate = (kind: string): HistoryBuilder => {
      const hit = { fault: kind, nodes: ['redis-1'] };
      const story = new HistoryBuilder({ ttl: 9_000 })
        .acquireAndEnter('c1')
        .refused('c2')
        .fault('hit', 'inject', hit)
        .fault('hit', 'proved', hit);
      story.exitAndRelease('c1').line('nemesis', {
        type: 'milestone',
        step: 'promotion',
        what: 'promoted',
        node: 'redis-2',
        detail: '',
      });
      return story.acquireAndEnter('c2').refused('c3').exitAndRelease('c2');
    };

    it('has not tested the lock where the old one was dead', () => {
      expect(verdict(comesLate('kill'))).toBe('inconclusive');
    });

    it('may have where the old one still answered', () => {
      expect(verdict(comesLate('isolate-primary'))).toBe('pass');
    });
  });

  it('has tested it by when the answer came, and not by where its line stands', () => {
    const story = fault(killed(1), ['proved'], ['redis-1']);
    const op = story.invoke('c2', 'acquire');
    const said = answers(story, { 2: 'refused' });
    story
      .exitAndRelease('c1')
      .line('c2', { type: 'fail', op, f: 'acquire', key: KEY, reason: 'held', answers: said });
    expect(verdict(story)).toBe('pass');
  });
});

it('a fault that takes away the majority of members has tested nothing while the last one only tells what it knows', () => {
  const { asks, fault, inside, newHistory, turns, verdict } = new Servers('etcd', 3);
  const story = fault(
    asks(inside(newHistory(), 'c1'), 'c2', { 1: 'refused' }),
    ['inject', 'proved'],
    ['redis-1', 'redis-2'],
  );
  const refused = asks(story, 'c2', { 1: 'timeout', 2: 'timeout', 3: 'refused' }).exitAndRelease(
    'c1',
  );
  expect(verdict(turns(fault(refused, ['healed'], ['redis-1', 'redis-2']), { 1: 'refused' }))).toBe(
    'inconclusive',
  );
});

describe('a fault on independent servers', () => {
  const { asks, fault, inside, killed, newHistory, turns, verdict } = new Servers('independent', 5);
  const LOST = ['redis-1', 'redis-2', 'redis-3'];

  it('need only leave a majority: others can go on asking', () => {
    const story = fault(killed(1), ['proved'], ['redis-1']).exitAndRelease('c1');
    expect(verdict(turns(story, { 1: 'unsent', 2: 'refused', 3: 'refused', 4: 'refused' }))).toBe(
      'pass',
    );
  });

  it('has not tested the lock where only a minority was there to refuse: it could not have granted it', () => {
    const refused = asks(fault(killed(1, 2, 3), ['proved'], LOST), 'c2', {
      1: 'unsent',
      2: 'unsent',
      3: 'unsent',
      4: 'refused',
      5: 'refused',
    });
    expect(verdict(turns(fault(refused.exitAndRelease('c1'), ['healed'], LOST)))).toBe(
      'inconclusive',
    );
  });

  it('has not where all had answered before it acted', () => {
    const early = asks(fault(inside(newHistory(), 'c1', 3, 4, 5), ['inject']), 'c2', {
      1: 'granted',
      2: 'granted',
      3: 'refused',
      4: 'refused',
      5: 'refused',
    });
    expect(verdict(turns(fault(fault(early, ['proved']).exit('c1'), ['healed']).wait(9_000)))).toBe(
      'inconclusive',
    );
  });

  it('has tested it where two refused, and those were free of which a program does not tell', () => {
    const story = fault(
      asks(inside(newHistory(), 'c1', 1, 2, 3), 'c2'),
      ['inject', 'proved'],
      ['redis-1'],
    );
    expect(
      verdict(asks(story, 'c2', { 1: 'timeout', 2: 'refused', 3: 'refused' }).exitAndRelease('c1')),
    ).toBe('pass');
  });

  it('has not where a program says that it was refused, and most were free', () => {
    const story = fault(
      asks(inside(newHistory(), 'c1', 1, 2, 3), 'c2'),
      ['inject', 'proved'],
      ['redis-3'],
    );
    expect(verdict(asks(story, 'c2', { 1: 'refused', 2: 'refused' }).exitAndRelease('c1'))).toBe(
      'inconclusive',
    );
  });

  it('has tested a lock that asks nobody, and lets another in', () => {
    const story = fault(newHistory().acquireAndEnter('c1'), ['inject', 'proved'])
      .acquireAndEnter('c2')
      .exitAndRelease('c1');
    expect(verdict(story)).toBe('pass');
  });

  it('has met whoever was inside, also when a broken lock had let others in and out meanwhile', () => {
    const story = turns(inside(newHistory(), 'c1'));
    expect(
      verdict(asks(fault(story, ['inject', 'proved'], ['redis-1']), 'c2').exitAndRelease('c1')),
    ).toBe('pass');
  });

  describe('after which the holder, who had left, had its keys on some', () => {
    /** c1 left while all were cut off, and they are back with its keys, or some of them without. */
    const left = (...held: readonly number[]): HistoryBuilder =>
      fault(
        fault(asks(inside(newHistory(), 'c1', ...held), 'c2'), ['inject', 'proved']).exit('c1'),
        ['healed'],
      );

    it('has tested the lock if a majority still refused, whatever those said that the holder never had', () => {
      expect(
        verdict(
          asks(left(3, 4, 5), 'c2', {
            1: 'granted',
            2: 'granted',
            3: 'refused',
            4: 'refused',
            5: 'refused',
          }),
        ),
      ).toBe('pass');
    });

    it('has not if so many had lost its keys that another could have had the lock', () => {
      const some = {
        1: 'refused',
        2: 'refused',
        3: 'granted',
        4: 'granted',
        5: 'granted',
      } as const;
      expect(verdict(asks(left(1, 2, 3, 4, 5), 'c2', some))).toBe('inconclusive');
      expect(
        verdict(
          asks(left(3, 4, 5), 'c2', { 1: 'refused', 2: 'refused', 3: 'refused', 4: 'refused' }),
        ),
      ).toBe('inconclusive');
    });
  });
});
