import { expect, it } from 'vitest';
import { UsageError } from '../model/errors.ts';
import type { FaultSpec } from '../model/scenario.ts';
import { checkFault } from './catalogue.ts';

const link = { nodes: 'all' };

it.each<[FaultSpec, RegExp]>([
  [
    { kind: 'latency', ...link, latency: 1 },
    /^fault latency: latency: at least 5 ms, or it cannot be proved/,
  ],
  [{ kind: 'latency', ...link, latency: 20.5 }, /^fault latency: latency: whole milliseconds only/],
  [
    { kind: 'latency', ...link, latency: 20, jitter: 0.5 },
    /^fault latency: jitter: whole milliseconds only/,
  ],
  [
    { kind: 'slow-close', ...link, delay: 2 },
    /^fault slow-close: delay: at least 5 ms, or it cannot be proved/,
  ],
  [
    { kind: 'slow-close', ...link, delay: 100.1 },
    /^fault slow-close: delay: whole milliseconds only/,
  ],
  [
    { kind: 'bandwidth', ...link, rate: 1_000_000_000 },
    /^fault bandwidth: rate: at most 100000 KB\/s, or it cannot be proved/,
  ],
  [{ kind: 'bandwidth', ...link, rate: 1.5 }, /^fault bandwidth: rate: /],
  [
    { kind: 'step-clock', nodes: 'all', by: -99 },
    /^fault step-clock: by: at least 100 ms, or it cannot be proved/,
  ],
  [{ kind: 'slow-disk', nodes: 'all', delay: 100 }, /^fault slow-disk: delay: /],
  [
    { kind: 'refuse', ...link, from: 'contendrs' },
    /^fault refuse: from: a contender such as c1, or one of: the holder, all, contenders/,
  ],
  [
    { kind: 'stop-contender', contender: 'redis-1' },
    /^fault stop-contender: contender: a contender such as c1/,
  ],
])('refuses what could never be proved, or never come true, in one line: %o', (spec, line) => {
  expect(() => checkFault(spec)).toThrow(UsageError);
  expect(() => checkFault(spec)).toThrow(line);
});

it.each<FaultSpec>([
  { kind: 'latency', ...link, latency: 5, jitter: 5 },
  { kind: 'latency', ...link, direction: 'upstream', latency: 20, jitter: 19 },
  { kind: 'cut', ...link, from: ['c1', 'the holder'], direction: 'both' },
  { kind: 'block-loop', contender: ['c1', 'c2'], for: 100 },
])('takes %o', (spec) => {
  expect(() => checkFault(spec)).not.toThrow();
});
