import { expect, it } from 'vitest';
import {
  expiring,
  recorded,
  redis,
  type Sent,
  sql,
  zookeeper,
} from '../../../../history/exchanges.fixture.ts';
import { classifySql } from '../../../../history/queries/classify-sql.ts';
import type { DataFault } from '../../../../model/data.ts';
import { profileOfCall } from '../../learn/requests/places.ts';
import { profileOf, SERVICE } from '../../service/service.fixture.ts';
import { type FaultPlanning, planFault } from './plan-faults.ts';

const READ = sql('SELECT wallets');
const WRITE = sql('UPDATE wallets');
const LOCK = expiring('SET NX', 'lock', 2_000);
const UNLOCK = redis('DEL', 'lock');

/** The planned trials that hold the rival back too, each with the shape at which they do. */
const earlyTrialsOf = (fault: DataFault, call: Sent[], details: Partial<FaultPlanning> = {}) => {
  const profile = profileOf([], profileOfCall(recorded(...call)));
  const { cases } = planFault(fault, {
    service: SERVICE,
    fewestServers: 'single',
    profile,
    barriers: ['redis-1'],
    safePlaces: profile.requests.map((at) => ({ at, keptOut: 'refused' })),
    hasRace: false,
    isMain: true,
    takeover: { kind: 'after', delay: 2_000 },
    ...details,
  });
  return cases.flatMap(({ name, trial: { data } }) =>
    data.rivalAt ? `${name}, ${data.rivalAt.touches}` : [],
  );
};

it('pauses a call before it reads from the server of its lock', () => {
  const call = [LOCK, redis('GET', 'token'), READ, WRITE, redis('GET', 'lock'), UNLOCK];
  expect(earlyTrialsOf('pause', call)).toEqual(['pause-at-2-get, wallets']);
  expect(earlyTrialsOf('cut', call, { isMain: false })).toEqual([]);
  expect(earlyTrialsOf('pause', call, { isMixedPair: true })).toEqual([]);
});

it('takes no read of the data for that of a token', () => {
  expect(earlyTrialsOf('pause', [LOCK, READ, WRITE, UNLOCK])).toEqual([]);
  const inRedis = [LOCK, redis('GET', 'balance'), redis('SET', 'balance'), UNLOCK];
  expect(earlyTrialsOf('pause', inRedis)).toEqual([]);
});

it('pauses a call after the listing of its queue too', () => {
  const call = [
    zookeeper('create', '/lock/a-', { use: 'lock', takesLock: 'queue' }),
    zookeeper('getChildren', '/lock'),
    zookeeper('exists', '/lock/a-01'),
    READ,
    WRITE,
    zookeeper('delete', '/lock/a-01', { use: 'write', deletesPaths: true }),
  ];
  expect(earlyTrialsOf('pause', call)).toEqual([
    'pause-at-3-exists, wallets',
    'pause-at-2-getchildren, wallets',
  ]);
});

it('restarts the server while it grants an advisory lock that outlasts a transaction', () => {
  const trialsWith = (lock: string): string[] => {
    const { traits } = classifySql(`select ${lock}(?)`);
    return earlyTrialsOf('restart', [sql('SELECT lock', { traits }), READ, WRITE]);
  };
  expect(trialsWith('pg_advisory_lock')).toEqual([
    'restart-at-1-select-lock-before-its-reply, wallets',
  ]);
  expect(trialsWith('pg_advisory_xact_lock')).toEqual([]);
});
