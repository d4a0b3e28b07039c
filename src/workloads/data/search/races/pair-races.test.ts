/**
 * The search of one pair, on scripted races. A script has the queries of the held call, each with
 * the reply that it gets after the rival, and what the rival does during the hold.
 */

import { describe, expect, it } from 'vitest';
import {
  commit,
  EMPTY,
  inTransaction,
  recorded,
  redis,
  type Sent,
  sql,
} from '../../../../history/exchanges.fixture.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import type { RaceLine } from '../../../../model/stored/data-lines.ts';
import { ProvedMistakes } from '../../judge/trials/proved-mistakes.ts';
import type { TrialOutcome } from '../../judge/trials/trial-outcome.ts';
import { profileOfCall } from '../../learn/requests/places.ts';
import { traceOf } from '../../play/rounds/trace.ts';
import { namesOf, place, profileOf, SERVICE } from '../../service/service.fixture.ts';
import type { DataCase } from '../plan/plan-data.ts';
import { breaking, HOLDS } from '../sweep/fake-runs.fixture.ts';
import { PairRaces } from './pair-races.ts';

type Query = Sent & { readonly afterRival?: Sent['reply'] };

interface Script {
  readonly held: readonly Query[];
  readonly rival: readonly Sent[];
  /** The harm of the race before each query, by the query's number from 1. */
  readonly harm?: Readonly<Record<number, string[]>>;
  readonly indirectNames?: string[];
  readonly hasFreshRuns?: boolean;
  /** The first query fixes what all later ones see. */
  readonly hasSnapshot?: boolean;
  readonly keptOut?: 'refused';
  /** The later queries that are answered while each query is held, by their numbers from 1. */
  readonly overtaking?: Readonly<Record<number, number[]>>;
  /** The queries that another thread sends, so that the call goes on while one of them is held. */
  readonly ofBackground?: readonly number[];
}

const same = (table: string): Query => sql(`SELECT ${table}`, { reply: { answer: 1 } });
const changed = (table: string): Query => ({ ...same(table), afterRival: { answer: 2 } });
const RUN = Symbol();

const outcomeOf = (script: Script, profile: CallProfile, position: number): TrialOutcome => {
  const { held, rival, harm, indirectNames = [], hasFreshRuns } = script;
  const overtaking = script.overtaking?.[position + 1]?.map((number) => number - 1) ?? [];
  const own = held.map((query, index) =>
    (script.hasSnapshot ? 0 : index) >= position && !overtaking.includes(index) && query.afterRival
      ? { ...query, reply: query.afterRival }
      : query,
  );
  const others = rival.map((query) => ({ ...query, by: 'c2', connection: 2 }));
  const sentBefore = script.ofBackground?.includes(position + 1) ? own.length : position + 1;
  const all = recorded(...own.slice(0, sentBefore), ...others, ...own.slice(sentBefore));
  const [first = [], second = []] = ['c1', 'c2'].map((name) => all.filter(({ by }) => by === name));
  const releasedAt = (second.at(-1)?.at ?? 0) + 5;
  const calls = {
    first,
    rival: second,
    held: first[position],
    isOneInstance: false,
    usual: [],
    profile,
  };
  const trace = traceOf(calls, releasedAt, { run: hasFreshRuns ? Symbol() : RUN, indirectNames });
  const shown = harm?.[position + 1];
  const outcome = shown ? { ...breaking('data:race'), harm: shown } : HOLDS;
  return {
    ...outcome,
    race: { releasedAt, keptOut: script.keptOut } as RaceLine,
    trace: trace && { ...trace, overtaking },
  };
};

const searchOf = (script: Script) => {
  const calls = profileOf([], profileOfCall(recorded(...script.held)));
  const outcomes = new Map<string, TrialOutcome>();
  const races = new PairRaces({ pair: [0, 0], service: SERVICE, profile: calls, outcomes });
  const heldAt: number[] = [];
  for (let race = races.nextProbe; race; race = races.nextProbe) {
    const position = calls.requests.indexOf(race.trial.data.at as never);
    heldAt.push(position + 1);
    outcomes.set(race.name, outcomeOf(script, calls, position));
  }
  const causes = races.mistakes.map(({ proof }) => {
    const { kind, opensWith = 0, write } = proof.trial.data.cause ?? {};
    return `${kind} ${opensWith + 1}${write === undefined ? '' : `, write ${write + 1}`}`;
  });
  return { heldAt, causes, races, outcomes };
};

const SALE = sql('UPDATE stock');
const READS = [same('users'), same('stock'), changed('stock'), same('prices'), same('stock')];

describe('a walk', () => {
  it('holds the last write, the first query, and the query after each changed answer', () => {
    expect(searchOf({ held: [...READS, SALE], rival: [SALE] }).heldAt).toEqual([6, 1, 4]);
  });

  it('trusts no answer from another run', () => {
    const { heldAt } = searchOf({ held: [...READS, SALE], rival: [SALE], hasFreshRuns: true });
    expect(heldAt).toEqual([6, 1, 3, 4]);
  });

  it('passes an answer that varies in a table which the rival leaves alone, unless it is a view', () => {
    const script = { held: [changed('totals'), same('users'), SALE], rival: [SALE] };
    expect(searchOf(script).heldAt).toEqual([3, 1]);
    expect(searchOf({ ...script, indirectNames: ['totals'] }).heldAt).toEqual([3, 1, 2]);
  });

  it('lets the rival in after a write that it reads, but not after a second INSERT', () => {
    const held = [sql('INSERT audit'), sql('UPDATE orders'), same('users'), SALE];
    expect(searchOf({ held, rival: [sql('INSERT audit'), same('orders')] }).heldAt).toEqual([
      4, 1, 3,
    ]);
  });

  it('lets the rival in between two writes that it makes too, where they can deadlock', () => {
    const writes = [inTransaction('UPDATE tills'), inTransaction('UPDATE safes')];
    const script = { held: [...writes, commit()], rival: [...writes.toReversed(), commit()] };
    expect(searchOf(script).heldAt).toEqual([3, 1, 2]);
  });

  it('lets the rival in between a snapshot and the next write that they share', () => {
    const sale = [inTransaction('UPDATE stock'), commit()];
    const held = [same('users'), same('prices'), ...sale];
    expect(searchOf({ held, rival: sale }).heldAt).toEqual([4, 1, 3]);
  });

  it('goes past the last write only if the rival changes a later answer', () => {
    expect(searchOf({ held: [SALE, same('users')], rival: [SALE] }).heldAt).toEqual([1]);
    expect(searchOf({ held: [SALE, changed('stock')], rival: [SALE] }).heldAt).toEqual([1, 2]);
  });

  it('takes no rival for kept out that writes as much as before the first query', () => {
    const keptOutOf = (rival: Sent[]) =>
      searchOf({ held: [...READS, SALE], rival, keptOut: 'refused' })
        .races.coveredOn(1)
        .at(-1)?.outcome.race?.keptOut;
    expect([keptOutOf([SALE]), keptOutOf([same('stock')])]).toEqual([undefined, 'refused']);
  });

  it('tells keys apart', () => {
    const held = [redis('SET', 'cart:1'), redis('SET', 'cart:2'), redis('GET', 'user'), SALE];
    expect(searchOf({ held, rival: [redis('GET', 'cart:2')] }).heldAt).toEqual([4, 1, 3]);
  });

  it('lets one race stand for the places that it has skipped, since faults aim by them', () => {
    const { races } = searchOf({ held: [...READS, SALE], rival: [SALE] });
    expect(races.coveredOn(1)).toHaveLength(6);
  });
});

describe('the cause', () => {
  const LOST = ['stock.units'];

  it('is the read after which the harm begins, once the race before it has passed', () => {
    const harm = { 4: LOST, 5: LOST, 6: LOST };
    const { heldAt, causes } = searchOf({ held: [...READS, SALE], rival: [SALE], harm });
    expect({ heldAt, causes }).toEqual({ heldAt: [6, 1, 4, 3], causes: ['stale-read 3, write 6'] });
  });

  it('is not a read whose changed answer does no harm', () => {
    const held = [changed('visits'), changed('stock'), SALE];
    const { causes } = searchOf({ held, rival: [sql('UPDATE visits'), SALE], harm: { 3: LOST } });
    expect(causes).toEqual(['stale-read 2, write 3']);
  });

  it('is found for each of two lost updates', () => {
    const writes = [SALE, sql('UPDATE tills')];
    const harm = { 2: LOST, 3: [...LOST, 'tills.cash'], 4: ['tills.cash'] };
    const { causes } = searchOf({
      held: [changed('stock'), changed('tills'), ...writes],
      rival: writes,
      harm,
    });
    expect(causes).toEqual(['stale-read 1, write 3', 'stale-read 2, write 4']);
  });

  it('stays one if a further read only changes the form of the harm', () => {
    const held = [changed('stock'), changed('stock'), SALE];
    const { causes } = searchOf({ held, rival: [SALE], harm: { 2: ['orders'], 3: LOST } });
    expect(causes).toEqual(['stale-read 1, write 3']);
  });

  it('has the write within a transaction that concerns the harm', () => {
    const writes = [inTransaction('INSERT audit'), inTransaction('UPDATE stock'), commit()];
    const harm = { 2: LOST, 3: LOST, 4: LOST };
    const { causes } = searchOf({ held: [changed('stock'), ...writes], rival: writes, harm });
    expect(causes).toEqual(['stale-read 1, write 3']);
  });

  it('is the snapshot if the harm begins after a read whose own answer stays', () => {
    const writes = [inTransaction('UPDATE stock'), commit()];
    const held = [same('users'), same('prices'), changed('stock'), ...writes];
    const harm = { 2: LOST, 3: LOST, 4: LOST, 5: LOST };
    expect(searchOf({ held, rival: writes, harm, hasSnapshot: true }).causes).toEqual([
      'old-snapshot 1, write 4',
    ]);
  });

  it('may be an UPDATE that found no row', () => {
    const insert = sql('INSERT stock');
    const held = [{ ...SALE, ...EMPTY, afterRival: {} }, insert];
    expect(searchOf({ held, rival: [insert], harm: { 2: ['stock'] } }).causes).toEqual([
      'stale-read 1, write 2',
    ]);
  });

  it('is not the poll of a queue that happened to come between two queries of the call', () => {
    const held = [same('users'), redis('RPUSH', 'jobs'), redis('LPOP', 'jobs'), SALE];
    const script = { held, rival: [SALE], harm: { 4: LOST }, ofBackground: [3] };
    expect(searchOf(script).causes).toEqual(['exposure 2']);
  });

  it('is no stale read if the rival has written nothing that it reads', () => {
    const { causes } = searchOf({ held: [same('users'), SALE], rival: [SALE], harm: { 2: LOST } });
    expect(causes).toEqual(['exposure 1']);
  });

  describe('among parallel branches', () => {
    const TILL = sql('UPDATE tills');

    it('is the read, and not the query before the branches', () => {
      const { causes, races } = searchOf({
        held: [sql('INSERT orders'), changed('stock'), changed('stock'), SALE, SALE],
        rival: [SALE],
        overtaking: { 2: [3, 4], 3: [4], 4: [5] },
        harm: { 4: LOST, 5: LOST },
      });
      expect(causes).toEqual(['stale-read 2, write 4']);
      expect(races.mistakes[0]?.proof.trial.data.cause?.window).toEqual({
        opensWith: 0,
        closesWith: 4,
      });
    });

    it('is found if the call begins with them', () => {
      const held = [changed('stock'), changed('stock'), SALE, SALE];
      const overtaking = { 1: [2, 3], 2: [3], 3: [4] };
      const { causes } = searchOf({ held, rival: [SALE], overtaking, harm: { 3: LOST, 4: LOST } });
      expect(causes).toEqual(['stale-read 1, write 3']);
    });

    it('stays one if the branches take turns', () => {
      const held = [changed('stock'), changed('stock'), SALE, sql('INSERT audit'), SALE];
      const overtaking = { 1: [2, 3, 4], 2: [3, 4], 3: [4, 5], 4: [5] };
      const { causes } = searchOf({ held, rival: [SALE], overtaking, harm: { 3: LOST, 5: LOST } });
      expect(causes).toEqual(['stale-read 1, write 3']);
    });

    it('is in the branch that does the harm', () => {
      const held = [changed('tills'), changed('stock'), TILL, SALE];
      const overtaking = { 1: [2, 4], 2: [3], 3: [4] };
      const { causes } = searchOf({ held, rival: [TILL, SALE], overtaking, harm: { 4: LOST } });
      expect(causes).toEqual(['stale-read 2, write 4']);
    });
  });

  it('is unknown if no race has passed before the harm', () => {
    const harm = { 1: LOST, 2: LOST };
    expect(searchOf({ held: [changed('stock'), SALE], rival: [SALE], harm }).causes).toEqual([]);
  });
});

describe('without any evidence', () => {
  const played = (calls: CallProfile): { races: PairRaces; cases: DataCase[] } => {
    const outcomes = new Map<string, TrialOutcome>();
    const races = new PairRaces({ pair: [0, 0], service: SERVICE, profile: calls, outcomes });
    for (let race = races.next; race; race = races.next) outcomes.set(race.name, HOLDS);
    return { races, cases: races.cases };
  };

  it('every query is held, and the races that name no cause come last', () => {
    expect(namesOf(played(profileOf(['read', 'other', 'statement'])).cases)).toEqual([
      'race-at-3-statement',
      'race-at-1-read',
      'race-at-2-other',
      'race-at-3-statement-before-its-commit',
      'race-at-3-statement-in-one-instance',
      'race-at-1-read-in-one-instance',
      'race-plain',
      'race-plain-in-one-instance',
    ]);
  });

  it('an instance that works in a loop gets no two calls', () => {
    const { cases } = played(profileOf(['read', 'command'], { loop: place('read') }));
    expect(namesOf(cases)).toEqual(['race-at-2-command', 'race-at-1-read', 'race-plain']);
  });

  it.each([
    [1, 10],
    [170, 5],
    [60_000, 3],
  ])('plain calls of %i ms get %i rounds', (duration, rounds) => {
    expect(played(profileOf(['command'], { duration })).cases.at(-1)?.trial.data.rounds).toBe(
      rounds,
    );
  });

  it('a very long call loses its later places, and they are counted', () => {
    const reads = Array.from({ length: 250 }, () => place('read'));
    expect(played(profileOf([...reads, 'command'])).races.leftOut).toBe(51);
  });

  it('a few of the writes that only a first call makes get fresh instances', () => {
    const firstOnly = Array.from({ length: 6 }, () => place('statement', { isFirstOnly: true }));
    const { races, cases } = played(profileOf([...firstOnly, 'command']));
    expect(namesOf(cases.filter(({ isCold, isAlone }) => isCold && isAlone))).toEqual(
      [6, 5, 4, 3].map((number) => `race-at-${number}-statement`),
    );
    expect(races.leftOut).toBe(2);
  });
});

it('keeps the conclusions of a finished pair without its traces', () => {
  const { races, outcomes } = searchOf({ held: [...READS, SALE], rival: [SALE] });
  const conclusions = () => [namesOf(races.cases), races.headway, races.coveredOn(1).length];
  const before = conclusions();
  for (const { name } of races.finish()) outcomes.delete(name);
  expect([outcomes.size, conclusions()]).toEqual([0, before]);
  expect(races.coveredOn(1).filter(({ outcome }) => outcome.trace)).toEqual([]);
});

describe('a proved mistake', () => {
  const raceAt = (position: number, ...held: Query[]) => ({
    ...outcomeOf(
      { held, rival: [SALE] },
      profileOf([], profileOfCall(recorded(...held))),
      position,
    ),
    race: { names: ['buy', 'reserve'] as const },
  });
  const mistakes = new ProvedMistakes();
  mistakes.add(raceAt(1, changed('stock'), SALE), { kind: 'stale-read', opensWith: 0, write: 1 }, [
    'stock.units',
  ]);
  const other = raceAt(2, same('users'), changed('stock'), SALE);

  it('is recognised in another pair that makes the same read and write', () => {
    expect(mistakes.harmShownBy(other, undefined)).toEqual(['stock.units']);
  });

  it('is not recognised with a request that has had no part in its proofs', () => {
    expect(
      mistakes.harmShownBy({ ...other, race: { names: ['buy', 'raffle'] } }, undefined),
    ).toEqual([]);
  });

  it('is not recognised after a fresh read, with another write, or in the proof of another cause', () => {
    expect([
      mistakes.harmShownBy(raceAt(0, same('users'), changed('stock'), SALE), undefined),
      mistakes.harmShownBy(raceAt(1, changed('stock'), sql('DELETE stock')), undefined),
      mistakes.harmShownBy(other, { kind: 'stale-read', opensWith: 0, write: 2 }),
    ]).toEqual([[], [], []]);
  });
});
