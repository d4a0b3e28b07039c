import { expect, it } from 'vitest';
import { recorded, sql } from '../../../../history/exchanges.fixture.ts';
import { profileOf } from '../../service/service.fixture.ts';
import type { Member } from './candidate-pairs.ts';
import { PairFinder } from './pair-finder.ts';
import { RacePlan } from './race-plan.ts';
import type { Replayer, RequestOnData } from './replayer.ts';

const WORK = { status: 200, sent: recorded(sql('UPDATE orders')), tables: ['orders'] };
const withoutWork = (status: number) => ({ status, sent: [], tables: [] });

const memberOf = (route: string, recording: typeof WORK) => {
  const request = { route, ...recording };
  const profile = { ...profileOf([]), recorded: { status: 200, writes: ['orders'] } };
  return { request, variant: { request, profile, writeShapes: [] } } as unknown as Member;
};

/** The routes that are sent on the data of `cancel`, while two guests look for data. */
const sentToHost = async (inRecording: typeof WORK, inReplay: typeof WORK): Promise<string[]> => {
  const host = memberOf('cancel', inRecording);
  const routes: string[] = [];
  const replayer = {
    bed: {},
    writtenBy: (_: unknown, { tables }: typeof WORK) => tables,
    replay({ request, state }: RequestOnData) {
      if (state.request === host.request) routes.push(request.route);
      const { status, ...effects } = request === state.request ? inReplay : withoutWork(409);
      return { ...effects, queries: effects.sent, changes: [], reply: { looks: { status } } };
    },
  };
  const finder = new PairFinder(replayer as unknown as Replayer, new RacePlan([]));
  for (const guest of ['pay', 'ship']) await finder.addAny([[host, memberOf(guest, WORK)]]);
  return routes;
};

it.each([409, 200])('gives up a host that twice changes nothing, with %i', async (status) => {
  expect(await sentToHost(withoutWork(status), withoutWork(status))).toEqual(['cancel']);
});

it('uses a host whose refusal has passed', async () => {
  expect(await sentToHost(withoutWork(429), WORK)).toEqual(['cancel', 'pay', 'ship']);
});

it('needs no replay of a working host while no guest works on its data', async () => {
  expect(await sentToHost(WORK, WORK)).toEqual(['pay', 'ship']);
});
