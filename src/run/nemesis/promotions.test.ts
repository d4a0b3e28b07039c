import { afterEach, beforeEach, expect, it } from 'vitest';
import type { Cluster } from '../../servers/cluster.ts';
import { Play } from './play.fixture.ts';
import { Promotions } from './promotions.ts';

const LIMIT = 10_000;

let play: Play;
let promotions: Promotions;
let primary: string | undefined;
let following: string | undefined;

const milestones = (): string[] =>
  play.stage.history.flatMap((event) =>
    event.type === 'milestone'
      ? [`${event.step}: ${event.what} ${event.node ?? event.detail}`]
      : [],
  );

beforeEach(async () => {
  play = new Play();
  primary = 'redis-1';
  following = undefined;
  const succession = {
    title: 'primary',
    primary: async () => primary,
    proof: () => '',
    follows: async (node: string) => node === following,
    followsProof: '',
    whyNoPromotion: async () => ', as no sentinel answers',
  };
  const { log, abort } = play;
  const cluster = { succession } as unknown as Cluster;
  promotions = new Promotions({ cluster, log, signal: abort.signal, progress: () => {} });
  await promotions.prepare();
});
afterEach(() => play[Symbol.asyncDispose]());

it('counts a promotion that came before its step', async () => {
  primary = 'redis-2';
  expect(await promotions.waitFor('step', 'promotion', LIMIT)).toBe(true);
  expect(milestones()).toEqual(['step: promoted redis-2']);
});

it('does not take a time without a primary for a promotion', async () => {
  primary = undefined;
  const seen = promotions.waitFor('step', 'promotion', LIMIT);
  await play.stage.wait(1_000);
  expect(milestones()).toEqual([]);
  primary = 'redis-2';
  await play.stage.wait(1_000);
  expect(await seen).toBe(true);
  expect(milestones()).toEqual(['step: promoted redis-2']);
});

it('waits for a new promotion in each step, even of the first primary', async () => {
  primary = 'redis-2';
  await promotions.waitFor('one', 'promotion', LIMIT);
  const seen = promotions.waitFor('two', 'promotion', LIMIT);
  await play.stage.wait(1_000);
  expect(milestones()).toEqual(['one: promoted redis-2']);
  primary = 'redis-1';
  await play.stage.wait(1_000);
  expect(await seen).toBe(true);
  expect(milestones()).toEqual(['one: promoted redis-2', 'two: promoted redis-1']);
});

it('waits for the demotion of the primary before the latest promotion', async () => {
  for (primary of ['redis-2', 'redis-3']) await promotions.waitFor('up', 'promotion', LIMIT);
  following = 'redis-1';
  const seen = promotions.waitFor('down', 'demotion', LIMIT);
  await play.stage.wait(1_000);
  following = 'redis-2';
  await play.stage.wait(1_000);
  expect(await seen).toBe(true);
  expect(milestones().at(-1)).toBe('down: demoted redis-2');
});

it('reports a promotion that never comes as missed, and why', async () => {
  const seen = promotions.waitFor('step', 'promotion', LIMIT);
  await play.stage.wait(2 * LIMIT);
  expect(await seen).toBe(false);
  expect(milestones()).toEqual([
    `step: missed no replica was promoted within ${LIMIT} ms, as no sentinel answers`,
  ]);
});
