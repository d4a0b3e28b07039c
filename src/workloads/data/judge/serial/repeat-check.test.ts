import { describe, expect, it } from 'vitest';
import type { DataFault } from '../../../../model/data.ts';
import type { ServiceOptions } from '../../../../model/service.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import { WORK_NODE } from '../../../../model/work-route.ts';
import { callOf } from '../../learn/facts/observations.fixture.ts';
import type { Observation, SerialOrder } from '../../service/rows/observation.ts';
import { place, profileOf } from '../../service/service.fixture.ts';
import { withRepeat } from './repeat-answer.ts';
import { type CountedTrial, RepeatCheck } from './repeat-check.ts';
import type { SerialAnswer } from './serial-answer.ts';

const CHARGE = 'POST /charges';
const CHARGES = profileOf([place('command', { node: WORK_NODE, shape: CHARGE })]);

/** Two requests, which have made this many calls of one route. */
const observationOf = (count: number, route = CHARGE): Observation => ({
  calls: [callOf(1), callOf(2)],
  changes: [],
  workCalls: Array.from({ length: count }, (_, at) => ({
    route,
    isEffect: !route.startsWith('GET '),
    instance: 'c1',
    at,
    subject: route,
    idempotencyKey: undefined,
  })),
});

const trialOf = (observation: Observation, details: Partial<CountedTrial> = {}): CountedTrial => ({
  pair: [0, 0],
  fault: 'kill',
  lasted: 100,
  isCold: false,
  observation,
  ...details,
});

/** @param inTurn gives the result of each serial order, and gets its number, from 1 */
const judged = async (
  trial: CountedTrial,
  inTurn: (order: SerialOrder, played: number) => Observation,
  options: ServiceOptions = {},
  profile: CallProfile = CHARGES,
) => {
  let played = 0;
  const repeat = await new RepeatCheck(options, profile).judge(trial, async (order) => [
    inTurn(order, ++played),
  ]);
  return { repeat, played };
};

const once = (): Observation => observationOf(1);
const TWICE = trialOf(observationOf(2));

describe('the search for a repeat', () => {
  it('plays no order for a single effect, and one for two that are meant', async () => {
    expect([
      await judged(trialOf(once()), once),
      await judged(TWICE, () => observationOf(2)),
    ]).toEqual([
      { repeat: undefined, played: 0 },
      { repeat: undefined, played: 1 },
    ]);
  });

  it('finds a second effect that no order has', async () => {
    expect((await judged(TWICE, once)).repeat).toMatchObject({ effects: { length: 2 }, inTurn: 1 });
  });

  it('plays each order once on fresh servers, and not again for the next trial', async () => {
    const check = new RepeatCheck({}, CHARGES);
    const played: string[] = [];
    const play = async ({ calls }: SerialOrder) => {
      played.push(calls.map(({ instance }) => instance).join());
      return [once()];
    };
    await check.judge({ ...TWICE, isCold: true }, play);
    expect(await check.judge({ ...TWICE, isCold: true }, play)).toBeDefined();
    expect(played).toEqual(['c1,c2', 'c2,c1']);
  });

  it('excuses one that chance gives in a later order', async () => {
    const { repeat } = await judged(TWICE, (_, played) => observationOf(played === 5 ? 2 : 1));
    expect(repeat).toBeUndefined();
  });

  it('excuses one that an equally long pause between the requests gives', async () => {
    const afterExpiry = ({ idleFor = 0 }: SerialOrder) => observationOf(idleFor >= 2_500 ? 2 : 1);
    const repeatAfter = async (lasted: number) =>
      (await judged({ ...TWICE, lasted }, afterExpiry)).repeat !== undefined;
    expect([await repeatAfter(1_500), await repeatAfter(2_500)]).toEqual([true, false]);
  });

  it('leaves out a route that idle instances call', async () => {
    const profile = { ...CHARGES, background: [`write ${WORK_NODE} ${CHARGE}: done`] };
    expect((await judged(TWICE, once, {}, profile)).repeat).toBeUndefined();
  });

  it('counts reads only under a promise, and if the application makes no other calls', async () => {
    const isRepeat = async (options: ServiceOptions, profile: CallProfile) => {
      const trial = trialOf(observationOf(2, 'GET /{id}'));
      const { repeat } = await judged(trial, () => observationOf(1, 'GET /{id}'), options, profile);
      return repeat !== undefined;
    };
    const promise = { delivery: 'exactly-once' } as const;
    expect([
      await isRepeat(promise, profileOf([])),
      await isRepeat({}, profileOf([])),
      await isRepeat(promise, CHARGES),
    ]).toEqual([true, false, false]);
  });
});

describe('the answer to a repeat', () => {
  const answerOn = async (fault: DataFault, options: ServiceOptions, serial?: SerialAnswer) => {
    const { repeat } = await judged(TWICE, once);
    const trial = { ...TWICE, fault };
    const facts = { trial, options, hitsWork: false, hasFailedInvariant: false };
    return repeat && withRepeat(serial, { repeat, ...facts });
  };

  it.each<[DataFault, ServiceOptions, string]>([
    ['kill', { delivery: 'exactly-once' }, 'broken'],
    ['lost-reply', { delivery: 'at-most-once' }, 'broken'],
    ['kill', { delivery: 'at-least-once', verifySerial: true }, 'holds'],
    ['pause', { verifySerial: true }, 'holds'],
    ['race', { verifySerial: true }, 'broken'],
    ['race', {}, 'holds'],
  ])('after the fault %s with %o is %s', async (fault, options, result) => {
    const answer = await answerOn(fault, options);
    expect(answer?.result).toBe(result);
    expect(answer?.repeatWarning?.text.includes('--delivery exactly-once') ?? false).toBe(
      result === 'holds',
    );
  });

  it('leaves a race that breaks rows too to the comparison of the rows', async () => {
    const serial = { result: 'broken', output: '', tables: [WORK_NODE, 'payments'] } as const;
    expect(await answerOn('race', { verifySerial: true }, serial)).toBe(serial);
  });
});
