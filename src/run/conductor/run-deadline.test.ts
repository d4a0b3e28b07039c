import { expect, it } from 'vitest';
import { holds } from '../../model/expectation.ts';
import { deadlineOf, withDeadline } from './run-deadline.ts';

const story = {
  workload: { contenders: 1, ttl: 3_000, hold: [1, 1], think: [1, 1], retry: [1, 1] },
  recovery: { grants: 1, within: 5_000 },
  coverage: { faultsMeetLiveLock: false },
  expect: holds(''),
} as const;

it('grows with all that a story may wait for', () => {
  const none = deadlineOf({ ...story, steps: [] });
  expect(none).toBe(131_000);
  const step = {
    name: 'x',
    when: { on: 'previous', plus: 'ttl' },
    limit: 1_000,
    inject: { kind: 'kill' },
    for: 400,
  } as const;
  expect(deadlineOf({ ...story, steps: [step] }) - none).toBe(2_000 + 3_000 + 400);
});

it("leaves room for the user's setup and the start of their service", () => {
  const deadlineFor = (setupTimeout: number, startTimeout: number): number => {
    const source = {
      kind: 'program',
      command: ['shop'],
      setupTimeout,
      service: { startTimeout },
    } as const;
    return deadlineOf({ ...story, steps: [] }, { program: { source, on: 'single', traits: {} } });
  };
  expect(deadlineFor(3_600_000, 1_000)).toBeGreaterThan(3_600_000);
  expect(deadlineFor(1_000, 3_600_000)).toBeGreaterThan(3_600_000);
});

it('aborts with an error that names itself, and with what it was given', async () => {
  using late = withDeadline(5, new AbortController().signal);
  await new Promise((resolve) => late.signal.addEventListener('abort', resolve));
  expect(String(late.signal.reason)).toContain('the run did not end within 5 ms');
  const outer = new AbortController();
  using early = withDeadline(60_000, outer.signal);
  outer.abort(new Error('asked to'));
  expect(String(early.signal.reason)).toContain('asked to');
});

it("takes the limit of a trial from the workload's own rule, if it has one", () => {
  const trial = { name: 'trial', when: { on: 'previous' }, trial: { phase: 'working' } } as const;
  const none = deadlineOf({ ...story, steps: [] });
  expect(deadlineOf({ ...story, steps: [trial] }, { timeLimitOf: () => 7 }) - none).toBe(7);
});
