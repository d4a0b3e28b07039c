import { afterEach, expect, it } from 'vitest';
import { nanosToMillis } from '../../model/time.ts';
import { Stage } from './stage.fixture.ts';
import { Suspension } from './suspension.ts';

let stage: Stage | undefined;
afterEach(async () => {
  await stage?.[Symbol.asyncDispose]();
  stage = undefined;
});

const workload = {
  contenders: 1,
  ttl: 500,
  hold: [40, 40],
  think: [20, 20],
  retry: [10, 10],
} as const;

it.each([0, 10, 39, 40, 41, 59, 60, 75])(
  'keeps a loop silent from %i ms on, which then reports one gap',
  async (from) => {
    stage = new Stage();
    const { live, suspension } = stage.actor('c1', { workload });
    void live();
    await stage.wait(from);
    suspension.begin();
    const before = stage.history.length;
    await stage.wait(1_000);
    expect(stage.history).toHaveLength(before);
    suspension.end();
    await stage.wait(100);
    const [gap, ...later] = stage.history.slice(before);
    expect(gap?.type === 'gap' && nanosToMillis(gap.to - gap.from)).toBeGreaterThanOrEqual(1_000);
    expect(later.map(({ type }) => type)).toContain('enter');
    expect(later.map(({ type }) => type)).not.toContain('gap');
  },
);

it('keeps a holder inside whose gate opens by itself meanwhile', async () => {
  stage = new Stage();
  const { live, gates, suspension } = stage.actor('c1', { workload });
  gates.close('exit', 100);
  void live();
  await stage.wait(60);
  suspension.begin();
  await stage.wait(1_000);
  expect(stage.eventsOf('enter', 'gate', 'exit')).toEqual(['c1 enter', 'c1 gate']);
});

it('is not over if the next one begins at its end', async () => {
  const suspension = new Suspension();
  suspension.begin();
  const over = suspension.over().then(() => 'over');
  suspension.end();
  suspension.begin();
  expect(
    await Promise.race([over, new Promise((resolve) => setImmediate(resolve, 'waiting'))]),
  ).toBe('waiting');
  suspension.end();
  expect(await over).toBe('over');
});
