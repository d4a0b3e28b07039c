import { describe, expect, it } from 'vitest';
import { HistoryBuilder, KEY } from '../../../history/history-builder.fixture.ts';
import { millisToNanos } from '../../../model/time.ts';
import { runChecker } from '../run-checker.fixture.ts';
import { releaseCheck } from './release.ts';

const check = (story: HistoryBuilder) => runChecker(releaseCheck, story.finish());

/** Each theft is a breach, which fails the check. */
const thefts = (story: HistoryBuilder) => check(story).values.thefts;

/**
 * c2 is granted on redis-1, and c1's release is answered 1 there. `invokedBefore`: it was sent
 * before c2 had been told.
 */
const releaseAround = (invokedBefore: boolean): HistoryBuilder => {
  const story = new HistoryBuilder().acquire('c1', { nodes: ['redis-1'] }).wait(1_100);
  const send = (): number => story.invoke('c1', 'release', { token: 'c1' });
  let op = 0;
  if (invokedBefore) op = send();
  story
    .acquire('c2', { nodes: ['redis-1'] })
    .enter('c2')
    .wait(5);
  if (!invokedBefore) op = send();
  return story.line('c1', {
    type: 'ok',
    op,
    f: 'release',
    key: KEY,
    answers: [{ node: 'redis-1', said: '1', at: story.now + millisToNanos(1) }],
  });
};

describe('release', () => {
  it('passes where an own key is released, though the next grant’s line stands before the answer', () => {
    // Met on real servers: the DEL took effect, the next SET won, and its ok was written before the
    // release's.
    expect(check(releaseAround(true)).verdict).toBe('pass');
  });

  it('informs where nothing was released', () => {
    expect(check(new HistoryBuilder().acquireAndEnter('c1')).verdict).toBe('info');
  });

  it('fails where the owner had been told before the release was sent', () => {
    expect(thefts(releaseAround(false))).toBe(1);
  });

  it('fails also where all give the lock the same token', () => {
    const story = new HistoryBuilder({ ttl: 10_000 }).acquireAndEnter('c1', {
      nodes: ['redis-1'],
      token: '1',
    });
    const late = story.acquire('c2', { token: '1' }).invoke('c2', 'release', { token: '1' });
    story.line('c2', {
      type: 'ok',
      op: late,
      f: 'release',
      key: KEY,
      answers: [{ node: 'redis-1', said: '1', at: story.now }],
    });
    expect(thefts(story)).toBe(1);
  });

  it('says nothing of a key whose owner had begun to release it: it may have been gone, and another’s', () => {
    const story = new HistoryBuilder({ ttl: 10_000 })
      .acquireAndEnter('c2', { nodes: ['redis-1'] })
      .wait(100);
    story.invoke('c2', 'release', { token: 'c2' });
    const op = story.invoke('c1', 'release', { token: 'c1' });
    story.line('c1', {
      type: 'ok',
      op,
      f: 'release',
      key: KEY,
      answers: [{ node: 'redis-1', said: '1', at: story.now }],
    });
    expect(thefts(story)).toBe(0);
  });

  it('says nothing of a key whose lease had ended: it may have been anybody’s', () => {
    const story = new HistoryBuilder({ ttl: 50 })
      .acquireAndEnter('c2', { nodes: ['redis-1'] })
      .wait(100);
    const op = story.invoke('c1', 'release', { token: 'c1' });
    story.line('c1', {
      type: 'ok',
      op,
      f: 'release',
      key: KEY,
      answers: [{ node: 'redis-1', said: '1', at: story.now }],
    });
    expect(thefts(story)).toBe(0);
  });

  it('says nothing of one who had entered, and nobody saw whose key was there: it may have been its own', () => {
    const story = new HistoryBuilder({ ttl: 10_000 })
      .acquireAndEnter('c1', { nodes: ['redis-1'] })
      .kill('c1')
      .death('c1');
    const op = story.invoke('c2', 'acquire');
    story
      .line('c2', {
        type: 'info',
        op,
        f: 'acquire',
        key: KEY,
        reason: 'not every server told who has the lock',
      })
      .line('c2', { type: 'enter', op, key: KEY })
      .line('c2', { type: 'exit', op, key: KEY });
    const release = story.invoke('c2', 'release', { token: 'c2' });
    story.line('c2', {
      type: 'ok',
      op: release,
      f: 'release',
      key: KEY,
      answers: [{ node: 'redis-1', said: '1', at: story.now }],
    });
    expect(thefts(story)).toBe(0);
  });

  it('does not say that nobody deleted a key of another where no server told', () => {
    expect(check(new HistoryBuilder().turn('c1')).measured.value).toBe(
      "none seen to be of somebody else's key",
    );
  });
});
