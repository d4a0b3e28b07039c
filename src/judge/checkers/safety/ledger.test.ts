import { describe, expect, it } from 'vitest';
import { HistoryBuilder, KEY } from '../../../history/history-builder.fixture.ts';
import type { Begin } from '../../../model/stored/begin-line.ts';
import { runChecker } from '../run-checker.fixture.ts';
import { ledgerCheck } from './ledger.ts';

const check = (story: HistoryBuilder, begin: Partial<Begin> = {}) =>
  runChecker(ledgerCheck, story.finish(), begin);

/** One turn that reads, writes, and leaves. */
const update = (
  story: HistoryBuilder,
  writer: string,
  value: string,
  basis: string,
  replaced = basis,
): HistoryBuilder =>
  story
    .acquireAndEnter(writer)
    .read(writer, basis)
    .write(writer, value, basis, replaced)
    .exitAndRelease(writer);

describe('ledger', () => {
  it('passes where every write replaced what its writer had read', () => {
    const story = update(
      update(update(new HistoryBuilder(), 'c1', 'a', ''), 'c2', 'b', 'a'),
      'c1',
      'c',
      'b',
    );
    expect(check(story)).toMatchObject({
      verdict: 'pass',
      measured: { what: '3 writes acknowledged', value: 'all stored' },
    });
  });

  it('informs where nothing was written', () => {
    expect(check(new HistoryBuilder().turn('c1')).verdict).toBe('info');
  });

  it('finds the lost update of two who had read the same, and says that they overlapped', () => {
    const story = new HistoryBuilder()
      .acquireAndEnter('c1')
      .read('c1', '')
      .acquireAndEnter('c2')
      .read('c2', '')
      .write('c2', 'b', '', '')
      .write('c1', 'a', '', 'b')
      .exitAndRelease('c2')
      .exitAndRelease('c1');
    const result = check(story);
    expect(result).toMatchObject({ verdict: 'fail', measured: { value: '1 stored, 1 lost' } });
    expect(result.findings).toMatchObject([
      { contenders: ['c2', 'c1'], ofOverlap: true, counts: true },
    ]);
  });

  it('counts stale writes that the resource turned away, and lets no overlap excuse one that it stored', () => {
    const stale = (story: HistoryBuilder) =>
      story
        .acquireAndEnter('c1')
        .read('c1', '')
        .acquireAndEnter('c2')
        .read('c2', '')
        .write('c2', 'b', '', '');
    const story = stale(new HistoryBuilder());
    const op = story.invoke('c1', 'write', { value: 'a', basis: '' });
    story
      .line('c1', { type: 'fail', op, f: 'write', key: KEY, reason: 'a higher token was seen' })
      .exitAndRelease('c2')
      .exitAndRelease('c1');
    expect(check(story, { fenced: true })).toMatchObject({
      verdict: 'pass',
      measured: { value: '1 stored, 1 fenced off' },
    });
    const stored = stale(new HistoryBuilder())
      .write('c1', 'a', '', 'b')
      .exitAndRelease('c2')
      .exitAndRelease('c1');
    expect(check(stored, { fenced: true }).findings).toMatchObject([{ ofOverlap: false }]);
  });

  it('finds an update that was lost to a writer without the lock, and its own that was', () => {
    const after = update(update(new HistoryBuilder(), 'c1', 'a', ''), 'c2', 'b', 'a').write(
      'c1',
      'c',
      'a',
      'b',
    );
    expect(check(after)).toMatchObject({
      verdict: 'fail',
      findings: [{ contenders: ['c2', 'c1'], counts: true, ofOverlap: false }],
    });
    const before = new HistoryBuilder()
      .acquireAndEnter('c2')
      .read('c2', '')
      .write('c1', 'a', '', '')
      .turn('c1')
      .write('c2', 'b', '', 'a')
      .exitAndRelease('c2');
    expect(check(before)).toMatchObject({
      verdict: 'fail',
      findings: [{ contenders: ['c1', 'c2'], counts: true, ofOverlap: false }],
    });
  });

  it('says what a writer did wrong where the lock kept the two apart', () => {
    const early = update(new HistoryBuilder().read('c1', ''), 'c2', 'b', '')
      .acquireAndEnter('c1')
      .write('c1', 'a', '', 'b')
      .exitAndRelease('c1');
    expect(check(early).findings).toMatchObject([
      { text: expect.stringContaining('c1 had read it before it got the lock'), ofOverlap: false },
    ]);
    const outside = update(new HistoryBuilder().read('c1', ''), 'c2', 'b', '').write(
      'c1',
      'a',
      '',
      'b',
    );
    expect(check(outside).findings).toMatchObject([
      { text: expect.stringContaining('c1 wrote without the lock') },
    ]);
  });

  it('finds every update between what a stale writer knew and what it replaced', () => {
    const story = new HistoryBuilder().acquireAndEnter('c1').read('c1', '');
    update(update(story, 'c2', 'x', ''), 'c3', 'y', 'x');
    story.write('c1', 'a', '', 'y').exitAndRelease('c1');
    expect(check(story).values['lost']).toBe(2);
  });

  it('proves nothing where the ledger itself has forgotten an update: no lock can prevent that', () => {
    const forgotten = {
      verdict: 'inconclusive',
      values: { lost: 0, forgotten: 1 },
      findings: [{ counts: false }],
    };
    const first = (): HistoryBuilder =>
      update(update(new HistoryBuilder(), 'c1', 'a', ''), 'c2', 'b', 'a');
    expect(check(update(first(), 'c1', 'c', ''))).toMatchObject(forgotten);
    expect(check(update(first(), 'c1', 'c', 'b', ''))).toMatchObject(forgotten);
    expect(check(update(update(first(), 'c3', 'c', 'b'), 'c1', 'd', 'c', 'a'))).toMatchObject(
      forgotten,
    );
    expect(check(update(new HistoryBuilder(), 'c1', 'b', 'a', ''))).toMatchObject(forgotten);
  });

  it('asks nothing of a ledger that does not say what was replaced', () => {
    const story = new HistoryBuilder();
    for (const [writer, value] of [
      ['c1', 'a'],
      ['c2', 'b'],
    ] as const) {
      const op = story.acquireAndEnter(writer).invoke(writer, 'write', { value });
      story.line(writer, { type: 'ok', op, f: 'write', key: KEY }).exitAndRelease(writer);
    }
    expect(check(story)).toMatchObject({ verdict: 'pass', findings: [] });
  });

  it('takes what another key holds for no part of its own', () => {
    const story = update(new HistoryBuilder(), 'c1', 'a', '').acquireAndEnter('c2', { key: 'j' });
    const op = story.invoke('c2', 'write', { key: 'j', value: 'b', basis: '' });
    story
      .line('c2', { type: 'ok', op, f: 'write', key: 'j', replaced: '' })
      .exitAndRelease('c2', 'j');
    expect(check(story)).toMatchObject({ verdict: 'pass', findings: [] });
  });

  it('does not depend on the order in which answers stand in the file', () => {
    const story = new HistoryBuilder().acquireAndEnter('c1').acquireAndEnter('c2');
    const first = story.invoke('c1', 'write', { value: 'a', basis: '' });
    const second = story.invoke('c2', 'write', { value: 'b', basis: 'a' });
    story
      .line('c2', { type: 'ok', op: second, f: 'write', key: KEY, replaced: 'a' })
      .exitAndRelease('c2');
    story
      .line('c1', { type: 'ok', op: first, f: 'write', key: KEY, replaced: '' })
      .exitAndRelease('c1');
    expect(check(story).verdict).toBe('pass');
  });

  it('waits for an answer that stands further down before it calls an update lost', () => {
    const story = new HistoryBuilder().acquireAndEnter('c1').acquireAndEnter('c2');
    const first = story.invoke('c1', 'write', { value: 'a', basis: '' });
    story.write('c2', 'b', '', 'a').exitAndRelease('c2');
    story
      .line('c1', { type: 'ok', op: first, f: 'write', key: KEY, replaced: '' })
      .exitAndRelease('c1');
    expect(check(story)).toMatchObject({ verdict: 'fail', values: { lost: 1 } });
  });

  it('does not call a write lost whose writer got no answer', () => {
    const story = new HistoryBuilder().acquireAndEnter('c1').acquireAndEnter('c2');
    const op = story.invoke('c1', 'write', { value: 'a', basis: '' });
    story.line('c1', { type: 'info', op, f: 'write', key: KEY, reason: 'timeout' });
    story.write('c2', 'b', '', 'a').exitAndRelease('c2').exitAndRelease('c1');
    const result = check(story);
    expect(result).toMatchObject({ verdict: 'pass', values: { lost: 0 } });
    expect(result.findings).toMatchObject([{ counts: false }]);
  });

  it('does not call a write lost whose writer died before its exit, though it was answered', () => {
    const story = new HistoryBuilder()
      .acquireAndEnter('c1')
      .write('c1', 'a', '', '')
      .kill('c1')
      .death('c1')
      .acquireAndEnter('c2')
      .write('c2', 'b', '', 'a')
      .exitAndRelease('c2');
    expect(check(story)).toMatchObject({ verdict: 'pass', values: { lost: 0, indeterminate: 1 } });
  });

  it('does not blame a program for a write that was made for it when it may have left by itself', () => {
    const stale = (how: { readonly left?: true }) => {
      const story = new HistoryBuilder()
        .acquire('c1')
        .line('c1', { type: 'enter', op: 1, key: KEY, program: true })
        .read('c1', '');
      update(story, 'c2', 'b', '').write('c1', 'a', '', 'b');
      return check(story.line('c1', { type: 'exit', op: 1, key: KEY, ...how }));
    };
    expect(stale({}).verdict).toBe('fail');
    expect(stale({ left: true })).toMatchObject({ verdict: 'pass', values: { lost: 0 } });
  });

  it('calls nothing fenced off where the resource checks no tokens', () => {
    const story = update(new HistoryBuilder(), 'c2', 'b', '').acquireAndEnter('c1');
    const read = story.invoke('c1', 'read');
    story.line('c1', {
      type: 'fail',
      op: read,
      f: 'read',
      key: KEY,
      reason: 'connect ECONNREFUSED',
    });
    const write = story.invoke('c1', 'write', { value: 'a', basis: '' });
    story
      .line('c1', { type: 'fail', op: write, f: 'write', key: KEY, reason: 'connect ECONNREFUSED' })
      .exitAndRelease('c1');
    expect(check(story)).toMatchObject({
      verdict: 'pass',
      measured: { value: 'all stored' },
      values: { fencedOff: 0 },
    });
  });

  describe('where the lock has the resource in its own database', () => {
    const own = { stores: 'commit' } as const;
    /** Reads, writes and leaves; the answer to COMMIT settles it, if one comes. */
    const commit = (
      story: HistoryBuilder,
      writer: string,
      value: string,
      basis: string,
      said?: 'ok' | 'fail' | 'info',
      replaced = basis,
    ): HistoryBuilder => {
      const op = story.invoke(writer, 'write', { value, basis });
      story.exit(writer);
      if (said === undefined) return story;
      const outcome = said === 'ok' ? { type: said, replaced } : { type: said, reason: 'told so' };
      return story.line(writer, { ...outcome, op, f: 'write', key: KEY });
    };

    it('a write is stored when the release has answered, after its writer has left', () => {
      const story = commit(
        commit(new HistoryBuilder().acquireAndEnter('c1'), 'c1', 'a', '', 'ok').acquireAndEnter(
          'c2',
        ),
        'c2',
        'b',
        'a',
        'ok',
      );
      expect(check(story, own)).toMatchObject({
        verdict: 'pass',
        values: { acknowledged: 2, indeterminate: 0 },
      });
    });

    it('a lost update is found, and belongs to the overlap of its writers', () => {
      const both = () => new HistoryBuilder().acquireAndEnter('c1').acquireAndEnter('c2');
      const lost = commit(commit(both(), 'c2', 'b', '', 'ok'), 'c1', 'a', '', 'ok', 'b');
      expect(check(lost, own)).toMatchObject({
        verdict: 'fail',
        findings: [{ contenders: ['c2', 'c1'], ofOverlap: true, counts: true }],
      });
      const refused = commit(commit(both(), 'c2', 'b', '', 'ok'), 'c1', 'a', '', 'fail');
      expect(check(refused, own)).toMatchObject({
        verdict: 'pass',
        measured: { value: '1 stored, 1 rolled back' },
      });
    });

    it.each(['info', undefined] as const)(
      'nobody knows of a COMMIT without an answer (%s) whether it was stored',
      (said) => {
        const story = commit(
          commit(new HistoryBuilder().acquireAndEnter('c1'), 'c1', 'a', '', said).acquireAndEnter(
            'c2',
          ),
          'c2',
          'b',
          '',
          'ok',
          'a',
        );
        expect(check(story, own)).toMatchObject({
          verdict: 'pass',
          values: { lost: 0, indeterminate: 1 },
          findings: [{ counts: false }],
        });
      },
    );

    it('who compares a version is refused as a matter of course, and no overlap is an excuse for a lost update', () => {
      const write = (
        story: HistoryBuilder,
        writer: string,
        value: string,
        replaced: string,
      ): HistoryBuilder => {
        const op = story.invoke(writer, 'write', { value, basis: '' });
        return story.line(writer, { type: 'ok', op, f: 'write', key: KEY, replaced });
      };
      const first = write(new HistoryBuilder(), 'c1', 'a', '');
      const refused = first.invoke('c2', 'write', { value: 'b', basis: '' });
      first.line('c2', {
        type: 'fail',
        op: refused,
        f: 'write',
        key: KEY,
        reason: 'another version',
      });
      expect(check(first, { stores: 'compare' })).toMatchObject({
        verdict: 'pass',
        measured: { value: 'all stored' },
      });
      expect(check(write(first, 'c3', 'c', 'a'), { stores: 'compare' })).toMatchObject({
        verdict: 'fail',
        findings: [{ ofOverlap: false }],
      });
    });

    it('a database that goes back to an earlier value has lost an update', () => {
      const before = commit(
        commit(new HistoryBuilder().acquireAndEnter('c1'), 'c1', 'a', '', 'ok').acquireAndEnter(
          'c2',
        ),
        'c2',
        'b',
        'a',
        'ok',
      );
      expect(check(commit(before.acquireAndEnter('c1'), 'c1', 'c', 'a', 'ok'), own)).toMatchObject({
        verdict: 'fail',
        values: { lost: 1 },
      });
    });
  });
});
