import { describe, expect, it } from 'vitest';
import { bytesOf, HistoryBuilder, HOLDS, KEY } from '../../history/history-builder.fixture.ts';
import type { HistoryEvent } from '../../model/event.ts';
import { type Expectation, violates } from '../../model/expectation.ts';
import type { CheckName } from '../../model/failures.ts';
import { parseExpect } from '../../model/parse-expect.ts';
import type { CheckResult } from '../../model/verdict.ts';
import { checkHistory } from '../check-history.ts';
import { judge } from './judge.ts';

const check = (story: HistoryBuilder, expectation?: Expectation) =>
  checkHistory(bytesOf(story.finish()), expectation);

describe('a check that fails', () => {
  const failing = (name: CheckName, findings: CheckResult['findings'] = []): CheckResult => ({
    name,
    verdict: 'fail',
    measured: { what: '', value: '' },
    values: {},
    findings,
  });
  const finding = {
    check: 'lost-signal',
    text: 'Something.',
    contenders: [],
    lines: [],
    counts: false,
  } as const;

  it.each([
    ['ledger', 'violated', 1],
    ['residue', 'unavailable', 2],
    ['coverage', 'inconclusive', 3],
    ['lost-signal', 'inconclusive', 3],
  ] as const)('never leaves a run that holds: %s makes it %s', (name, verdict, exitCode) => {
    for (const findings of [[], [finding]]) {
      expect(
        judge({ checks: [failing(name, findings)], damage: [], unproved: [] }, HOLDS),
      ).toMatchObject({ verdict, exitCode });
    }
  });
});

it('a failure is accepted for the reason why nothing was expected', async () => {
  const expectation = { kind: 'any', why: 'it is newer than accepted.yaml' } as const;
  const overlap = new HistoryBuilder()
    .acquireAndEnter('c1')
    .refused('c3')
    .acquireAndEnter('c2')
    .exitAndRelease('c1')
    .exitAndRelease('c2');
  expect(await check(overlap, expectation)).toMatchObject({
    asExpected: true,
    accepted: 'it is newer than accepted.yaml',
  });
});

describe('mistakes of a custom lock', () => {
  const by = async (reference: Expectation) => {
    const story = new HistoryBuilder({ ttl: 1_000 })
      .acquireAndEnter('c1', { nodes: ['redis-1'] })
      .refused('c3')
      .observed({ 'redis-1': 'c1' });
    story.fault('stop', 'inject', { fault: 'cut', targets: ['c1>redis-1'] }).wait(1_100);
    story
      .acquireAndEnter('c2', { nodes: ['redis-1'] })
      .observed({ 'redis-1': 'c2' })
      .wait(1_100);
    const [begin, ...events] = story
      .read('c1', '')
      .exitAndRelease('c1')
      .exitAndRelease('c2')
      .finish();
    return (
      await checkHistory(
        bytesOf([
          { ...begin, reference: { lock: 'single', expectation: reference } } as HistoryEvent,
          ...events,
        ]),
      )
    ).mistakes;
  };
  const loses = violates('mutual-exclusion:overrun', 'its lease ends');

  it('are not what happens to every lock of its kind, but what a better one would avoid', async () => {
    expect(await by(loses)).toEqual([]);
    expect(await by({ ...loses, avoidable: true })).toEqual(['mutual-exclusion:overrun']);
  });

  it('are to extend what another has, whatever the fault', async () => {
    const story = new HistoryBuilder({ ttl: 1_000 })
      .acquireAndEnter('c1', { nodes: ['redis-1'] })
      .observed({ 'redis-1': 'c1' });
    story
      .fault('stop', 'inject', { fault: 'stop-contender', targets: ['c1'], nodes: [] })
      .wait(1_100);
    story
      .acquireAndEnter('c2', { nodes: ['redis-1'] })
      .observed({ 'redis-1': 'c2' })
      .extend('c1')
      .observed({ 'redis-1': 'c1' })
      .wait(10);
    const [begin, ...events] = story.exitAndRelease('c1').exitAndRelease('c2').finish();
    const reference = { lock: 'single', expectation: loses };
    const judged = await checkHistory(
      bytesOf([{ ...begin, reference } as HistoryEvent, ...events]),
    );
    expect(judged).toMatchObject({
      violations: ['mutual-exclusion:overrun', 'continuity'],
      mistakes: ['continuity'],
    });
  });
});

describe('what belongs to an expected overlap', () => {
  const NODES = { nodes: ['redis-1'] };
  const expecting = (name: string): HistoryBuilder =>
    new HistoryBuilder({
      ttl: 10_000,
      expectation: parseExpect(`violated:mutual-exclusion:${name}`),
    });
  /** A release that takes away whatever is there. */
  const deletes = (story: HistoryBuilder, writer: string, key = KEY): HistoryBuilder => {
    const op = story.wait(10).invoke(writer, 'release', { token: 'old', key });
    return story.line(writer, {
      type: 'ok',
      op,
      f: 'release',
      key,
      answers: [{ node: 'redis-1', said: '1', at: story.now }],
    });
  };
  const _overlap = (story: HistoryBuilder): HistoryBuilder =>
    story
      .acquireAndEnter('c1', NODES)
      .refused('c3')
      .acquireAndEnter('c2', NODES)
      .exitAndRelease('c1')
      .exitAndRelease('c2');

  it('is the release of another’s key that let the second in', async () => {
    const caused = deletes(expecting('chained').acquireAndEnter('c1', NODES), 'c3')
      .refused('c3')
      .acquireAndEnter('c2', NODES)
      .exitAndRelease('c1')
      .exitAndRelease('c2');
    expect(await check(caused)).toMatchObject({
      exitCode: 0,
      violations: ['mutual-exclusion:chained', 'release:foreign-delete'],
    });
  });

  it('is one fencing token for both, unless the resource relies on it', async () => {
    const both = (story: HistoryBuilder): HistoryBuilder =>
      story
        .acquireAndEnter('c1', { fencing: '7' })
        .refused('c3')
        .acquireAndEnter('c2', { fencing: '7' })
        .exitAndRelease('c1')
        .exitAndRelease('c2');
    const violations = ['mutual-exclusion:split-brain', 'fencing'];
    expect(await check(both(expecting('split-brain')))).toMatchObject({ exitCode: 0, violations });
    expect(
      await check(
        both(expecting('split-brain')).acquireAndEnter('c3', { fencing: '7' }).exitAndRelease('c3'),
      ),
    ).toMatchObject({
      exitCode: 1,
      violations,
    });
    const [begin, ...lines] = both(expecting('split-brain')).finish();
    const fenced = { ...begin, fenced: true } as HistoryEvent;
    expect(await checkHistory(bytesOf([fenced, ...lines]))).toMatchObject({
      exitCode: 1,
      violations,
    });
  });
});

describe('a line that is missing', () => {
  it('makes nothing unexpected that belongs to an overlap, where it leaves the overlap in doubt', async () => {
    const story = new HistoryBuilder({
      ttl: 10_000,
      expectation: parseExpect('violated:mutual-exclusion:split-brain'),
    });
    story
      .acquireAndEnter('c1', { fencing: '7' })
      .refused('c3')
      .acquireAndEnter('c2', { fencing: '7' })
      .extend('c1')
      .exitAndRelease('c1')
      .exitAndRelease('c2');
    const lines = story.finish().filter((event) => !(event.type === 'ok' && event.f === 'extend'));
    expect(await checkHistory(bytesOf(lines))).toMatchObject({ verdict: 'unknown', exitCode: 3 });
  });

  it('makes no violation of a write in a stay that nobody sees begin', async () => {
    const story = new HistoryBuilder()
      .acquireAndEnter('c2')
      .read('c2', '')
      .acquireAndEnter('c1')
      .write('c1', 'a', '', '')
      .exitAndRelease('c1');
    const lines = story.write('c2', 'b', '', 'a').exitAndRelease('c2').finish();
    const enters = lines.findIndex(({ type, writer }) => type === 'enter' && writer === 'c1');
    expect(await checkHistory(bytesOf(lines.toSpliced(enters, 1)))).toMatchObject({
      verdict: 'unknown',
      violations: [],
    });
  });
});

describe('what keeps a run from counting', () => {
  const contended = () =>
    new HistoryBuilder({ nodes: ['redis-1', 'redis-2', 'redis-3'] })
      .acquireAndEnter('c1')
      .refused('c2')
      .fault('cut', 'inject')
      .refused('c2')
      .exitAndRelease('c1');

  it('a fault of which nobody says whether it landed', async () => {
    const inconclusive = {
      verdict: 'inconclusive',
      doubts: ['The fault of step "cut" was never proved: kill redis-1.'],
    };
    expect(await check(contended().turn('c2'))).toMatchObject(inconclusive);
    expect(
      await check(
        contended().fault('cut', 'heal').fault('cut', 'healed').turn('c2'),
        parseExpect('holds'),
      ),
    ).toMatchObject(inconclusive);
    expect(
      await check(contended().fault('cut', 'proved').fault('cut', 'healed').turn('c2')),
    ).toMatchObject({
      verdict: 'holds',
      doubts: [],
    });
  });

  it('a step of the story that did not come, also where it is called as the recovery is', async () => {
    const detail = 'the moment of step "recovery" did not come within 10000 ms';
    const story = contended()
      .fault('cut', 'proved')
      .line('nemesis', { type: 'milestone', step: 'recovery', what: 'missed', detail });
    expect(await check(story.turn('c2'))).toMatchObject({
      verdict: 'inconclusive',
      doubts: [`The scenario could not go on: ${detail}.`],
    });
  });

  it('not a recovery in which somebody held the lock all the time', async () => {
    const story = new HistoryBuilder({ ttl: 9_000 })
      .turn('c2')
      .acquireAndEnter('c1')
      .wait(5_000)
      .refused('c2');
    const detail = '1 of 2 grants within 5000 ms after everything was healed';
    story
      .line('nemesis', { type: 'milestone', step: 'recovery', what: 'missed', detail })
      .exitAndRelease('c1');
    expect(await check(story)).toMatchObject({ verdict: 'holds', exitCode: 0, doubts: [] });
  });
});

describe('a scenario that could not go on', () => {
  const breach = { name: 'residue:no-expiry', advice: '', proof: [] } as const;
  const finding = { check: 'residue', text: '', contenders: [], lines: [5], counts: true } as const;
  const residue: CheckResult = {
    ...{ name: 'residue', verdict: 'fail', measured: { what: '', value: '' }, values: {} },
    findings: [{ ...finding, breach }],
  };

  it.each([
    ['after a bug had blocked the lock', 9, [], breach.name],
    ['before that bug', 3, [], undefined],
    ['in a run whose fault was not proved', 9, ['It was not proved.'], undefined],
  ])('names the bug that prevented it, if it missed a step %s', (_, line, unproved, bug) => {
    const missed = [{ text: 'Nobody entered.', line, afterFault: true }];
    const { verdict, preventedBy } = judge(
      { checks: [residue], damage: [], unproved, missed },
      { kind: 'violations', required: [], allowed: [], orUnavailable: true },
    );
    expect([verdict, preventedBy]).toEqual(['inconclusive', bug]);
  });
});
