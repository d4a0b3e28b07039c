/**
 * A run whose stuck trial has a proved cause skips its recovery. These runs still waited for it,
 * and show that the wait adds no cause.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { brotliDecompressSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { checkHistory } from '../../src/judge/check-history.ts';
import { hasProvedStandstill } from '../../src/run/conductor/proved-standstill.ts';

const bytesOf = (lines: readonly string[]) => Readable.from([Buffer.from(`${lines.join('\n')}\n`)]);

const breachesIn = async (lines: readonly string[]) =>
  (await checkHistory(bytesOf(lines))).checks.flatMap(({ findings }) =>
    findings.flatMap(({ breach }) => breach?.name ?? []),
  );

const stuckRun = (name: string) => {
  const file = join(import.meta.dirname, `${name}.jsonl.br`);
  const whole = brotliDecompressSync(readFileSync(file)).toString().trimEnd().split('\n');
  const untilStuck = whole.slice(0, whole.findIndex((line) => line.includes('"what":"stuck"')) + 1);
  const trial = untilStuck.findLast((line) => line.includes('"what":"triggered"'));
  const stuck = untilStuck.at(-1);
  return {
    whole,
    untilStuck,
    began: JSON.parse(trial ?? '').at,
    stuckAt: JSON.parse(stuck ?? '').at,
  };
};

it.each([
  'custom/go-zookeeper-1.0.4.closed-after-the-create',
  'custom/hanging-lock.closed-for-a-moment',
  'custom/mongolock-1.3.2.takeover',
  'custom/postgres-unlock-on-other-connection',
  'custom/redis-py-2.10.6.closed-before-the-expiry',
  'custom/redisson-3.8.0.release-fails',
  'custom/rueidislock-1.0.69.slow-renewals',
  'mended/abandoned-advisory-lock',
])('has every cause of %s when its trial gets stuck', async (name) => {
  const { whole, untilStuck, began } = stuckRun(name);
  expect(await hasProvedStandstill(bytesOf(untilStuck), began, true)).toBe(true);
  expect(new Set(await breachesIn(untilStuck))).toEqual(new Set(await breachesIn(whole)));
});

it('waits for the recovery if no duty is broken, or only before the trial', async () => {
  const unexplained = stuckRun('custom/hanging-lock.closed-while-waiting');
  const explained = stuckRun('custom/go-zookeeper-1.0.4.closed-after-the-create');
  expect(await hasProvedStandstill(bytesOf(unexplained.untilStuck), unexplained.began, true)).toBe(
    false,
  );
  expect(
    await hasProvedStandstill(bytesOf(explained.untilStuck), explained.stuckAt + 1, true),
  ).toBe(false);
});

it('does not take a key without an expiry for proof before the overtime is used up', async () => {
  const { untilStuck, began } = stuckRun('custom/redis-py-2.10.6.closed-before-the-expiry');
  expect(await hasProvedStandstill(bytesOf(untilStuck), began, false)).toBe(false);
});
