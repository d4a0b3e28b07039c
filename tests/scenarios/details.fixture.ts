/** What the run of a pair must show beyond its verdict. Most cases come from public bug reports. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { expectRun } from '../../src/cli/expect-run.fixture.ts';
import type { EventOf, HistoryEvent } from '../../src/model/event.ts';
import type { RunResult } from '../../src/model/verdict.ts';

export const historyOf = ({ folder }: RunResult): readonly HistoryEvent[] =>
  readFileSync(join(folder, 'history.jsonl'), 'utf8')
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line));

export const ofType = <T extends HistoryEvent['type']>(
  history: readonly HistoryEvent[],
  type: T,
): EventOf<T>[] => history.filter((event): event is EventOf<T> => event.type === type);

export const checkOf = (run: RunResult | undefined, check: string) =>
  run?.checks.find(({ name }) => name === check);

const explanationOf = ({ outcome }: RunResult): string => outcome.join(' ');

export const DETAILS: Readonly<Record<string, (run: RunResult) => void>> = {
  // The history shows which nodes still held the key of the refused contender.
  'ghost-acquire on redlock-release-granted': (run) => {
    expectRun(run, { verdict: 'unavailable' });
    const nodes = ofType(historyOf(run), 'observed').at(-1)?.nodes ?? {};
    expect(Object.keys(nodes).filter((name) => nodes[name] !== null)).toEqual([
      'redis-3',
      'redis-4',
      'redis-5',
    ]);
  },
  'crash-while-acquiring on single-setnx-pexpire': (run) => {
    expectRun(run, { verdict: 'unavailable' });
    expect(run.outcome[0]).toMatch(/^c1 left lock:orders behind without an expiry\. It kept c\d/);
  },
  // The overlap of two contenders that were not paused has a class of its own.
  'late-release on single-plain-del': (run) => {
    const overlaps = checkOf(run, 'mutual-exclusion')?.findings.map((finding) => [
      finding.class,
      finding.contenders,
    ]);
    expect(overlaps).toContainEqual(['overrun', ['c1', 'c2']]);
    expect(overlaps).toContainEqual(['chained', ['c2', 'c3']]);
  },
  'late-release on single': (run) => {
    const { overrun, ...others } = checkOf(run, 'mutual-exclusion')?.values ?? {};
    // A busy machine can add a second overrun.
    expect(overrun).toBeGreaterThan(0);
    expect(others).toMatchObject({ chained: 0, 'split-brain': 0 });
  },
  'pause-holder on redlock': (run) => {
    expect(explanationOf(run)).toMatch(
      /c1 was paused from \d+\.\d\d s to \d+\.\d\d s, and its lease ended meanwhile/,
    );
    expect(explanationOf(run)).toMatch(/So c2 rightly got the lock at/);
  },
  // The clock steps by 60 s, and the proof measures that to within a second.
  'clock-jump on single': (run) => {
    const proof = ofType(historyOf(run), 'fault').find(({ phase }) => phase === 'proved');
    const [, least, most] = /is (-?\d+) to (-?\d+) ms/.exec(proof?.detail ?? '') ?? [];
    expect(Number(least)).toBeGreaterThan(59_000);
    expect(Number(most)).toBeLessThan(61_000);
  },
  // Before 3.5, etcd's lock service grants the lock to a waiter whose lease has ended.
  'late-turn on etcd-service': (run) => {
    expect(run.versions['etcd']).toMatch(/^3\.\d+\.\d+/);
    expectRun(run, { verdict: /^3\.4\./.test(run.versions['etcd'] ?? '') ? 'violated' : 'holds' });
    if (run.verdict === 'violated') {
      expect(explanationOf(run)).toMatch(/entered after its place in the queue was gone/);
    }
  },
  'late-turn on etcd-one-lease': (run) => {
    expectRun(run, { verdict: 'violated' });
    expect(explanationOf(run)).toContain('Both hold it by the same token, 4711');
  },
  // The holder does not learn that it has lost the lock.
  'cut-off-holder on etcd': (run) => {
    expectRun(run, { verdict: 'violated' });
    expect(checkOf(run, 'lost-signal')?.measured).toMatchObject({ what: '1 holder lost the lock' });
  },
  'impatient-waiter on etcd-stays-in-line': (run) => {
    expectRun(run, { verdict: 'unavailable' });
    expect(explanationOf(run)).toMatch(
      /was still there .* after c\d had finished a failed attempt/,
    );
  },
  // A holder that loses the row also loses the transaction in which it writes.
  'crash-restart on postgres-row': (run) => {
    expectRun(run, { verdict: 'violated' });
    expect(explanationOf(run)).toContain('The data is still right: 1 late request had no effect');
  },
  // The holder learns that its session is in doubt, and leaves before the next one enters.
  'cut-off-holder on zookeeper': (run) => {
    expectRun(run, { verdict: 'holds' });
    expect(checkOf(run, 'lost-signal')?.values).toMatchObject({ never: 0 });
  },
};
