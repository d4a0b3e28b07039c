import { SaxesParser } from 'saxes';
import { expect, it } from 'vitest';
import { HOSTILE, hostile, repeated, reported } from '../reported.fixture.ts';
import { renderJunit } from './junit.ts';

interface ParsedTest {
  readonly name: string;
  readonly classname: string;
  readonly outcome?: string;
  readonly message?: string;
  readonly text: string;
}

/**
 * As a strict parser reads it.
 * @throws where it is no XML
 */
const read = (xml: string) => {
  const suites: Record<string, string>[] = [];
  const tests: ParsedTest[] = [];
  const parser = new SaxesParser();
  parser.on('error', (error) => {
    throw error;
  });
  parser.on('opentag', ({ name, attributes }) => {
    if (name.startsWith('testsuite')) {
      suites.push(attributes);
    } else if (name === 'testcase') {
      tests.push({
        name: attributes['name'] ?? '',
        classname: attributes['classname'] ?? '',
        text: '',
      });
    } else if (name !== 'system-out') {
      tests.push({
        ...(tests.pop() as ParsedTest),
        outcome: name,
        message: attributes['message'] ?? '',
      });
    }
  });
  parser.on('text', (text) => {
    const test = tests.pop();
    if (test) tests.push({ ...test, text: (test.text + text).trim() });
  });
  parser.write(xml).close();
  return { suites, tests };
};

it('passes only what came out as expected; what proved nothing is an error, and what was not run is skipped', () => {
  const { suites, tests } = read(renderJunit(reported()));
  expect(tests.map(({ name, outcome }) => `${name}: ${outcome ?? 'passed'}`)).toEqual([
    'failover on sentinel: passed',
    'failover on redlock: passed',
    'failover on mine: failure',
    'failover on slow: failure',
    'failover on lazy: error',
    'failover on tame: error',
    'baseline on sentinel: error',
    'baseline on etcd: skipped',
  ]);
  expect(suites).toMatchObject([
    { name: 'redlock-chaos', tests: '8', failures: '2', errors: '3', skipped: '1', time: '56.700' },
    { name: 'failover', tests: '6', failures: '2', errors: '2', skipped: '0' },
    { name: 'baseline', tests: '2', failures: '0', errors: '1', skipped: '1' },
  ]);
});

it('says why, where its history is and how to run it again', () => {
  const { tests } = read(renderJunit(reported()));
  expect(tests.map(({ message }) => message).slice(2)).toEqual([
    'mine: Work can run twice at once in failover. c1 and c3 were both inside lock:orders for 1.6 s: both leases were running.',
    'slow: Work can run twice at once in failover. Nobody got in.',
    'lazy: A run proved nothing. Nobody contended.',
    'tame: A run proved nothing. The expected failure did not occur: violated:mutual-exclusion:split-brain.',
    'A run ended with an error. redis-1 ended.',
    'it is not for one Redis',
  ]);
  expect(tests[2]?.text.split('\n').slice(0, 9)).toEqual([
    'Verdict: NOT SAFE. Expected: holds.',
    'c1 and c3 were both inside lock:orders for 1.6 s: both leases were running.',
    'c1 got lock:orders on redis-6 at 0.70 s. Its lease ran to 6.70 s.',
    'Replication was cut at 0.50 s, so the key never reached redis-7.',
    'redis-6 went down at 1.10 s.',
    'redis-7 became the primary without the key, and gave the lock to c3 at 3.40 s.',
    'The test data is wrong now: 1 update was lost.',
    'Seed 7f3a, docker. History: .redlock-chaos/1201-0412-failover-sentinel-7f3a/history.jsonl',
    'Again: npx redlock-chaos run --replay .redlock-chaos/1201-0412-failover-sentinel-7f3a',
  ]);
});

it('is not green where runs are missing, and gives no two tests one name', () => {
  const [run] = reported().runs;
  if (!run) throw new Error('no run');
  const { tests } = read(
    renderJunit(
      reported({
        runs: [run, run, { ...run, trial: 2 }],
        skipped: [],
        failure: 'interrupted by SIGTERM',
      }),
    ),
  );
  expect(tests.map(({ name, outcome }) => [name, outcome])).toEqual([
    ['failure', 'error'],
    ['failover on sentinel', undefined],
    ['failover on sentinel (2)', undefined],
    ['failover on sentinel, repetition 2', undefined],
  ]);
});

it('is XML whatever things are called, and shows what they are called', () => {
  const { tests } = read(renderJunit(hostile()));
  expect(tests.map(({ outcome }) => outcome)).toEqual(['error', 'failure', 'skipped']);
  for (const part of HOSTILE.split(/[\p{C}]+/u).filter((text) => !text.startsWith('::'))) {
    expect(tests[1]?.name).toContain(part);
  }
});

it('names every try of a run that was repeated', () => {
  expect(renderJunit(repeated())).toContain(
    'Try 1: INCONCLUSIVE, runs/first\nTry 2: SAFE, runs/second',
  );
});
