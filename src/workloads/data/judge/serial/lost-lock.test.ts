/** The verdict on two withdrawals of 30 from a balance of 100, of which the first lost its lock. */

import { describe, expect, it } from 'vitest';
import type { RequestOutcome, Side } from '../../../../model/app-request.ts';
import type { DataFault } from '../../../../model/data.ts';
import { callOf } from '../../learn/facts/observations.fixture.ts';
import type { Observation, ObservedCall } from '../../service/rows/observation.ts';
import { withCommittedCalls } from './committed-calls.ts';
import { Samples } from './samples.ts';
import { answerOn } from './serial-answer.ts';

const REQUEST = { name: 'withdraw', http: { method: 'POST', path: '/' } };
const WRITE = 'UPDATE wallets balance';
const STAMP = 'UPDATE wallets token';
const DRAW = { increments: [{ key: 'tokens', verb: 'INCR' }] };

const call = (side: Side, outcome: RequestOutcome, ...shapes: string[]): ObservedCall => {
  const made = callOf(side, outcome, ...shapes);
  return { ...made, writes: made.writes.map((write) => ({ ...write, isCertain: true })) };
};

const leaving = (calls: ObservedCall[], balance: number, token = 0): Observation => ({
  calls,
  changes: [
    {
      table: 'wallets',
      key: ['id'],
      added: [{ id: '1', balance: `${balance}`, token: `${token}` }],
      removed: [{ id: '1', balance: '100', token: '0' }],
    },
  ],
});

const verdictOn = (
  inTurn: (sides: Side[]) => Observation,
  observed: Observation,
  fault: DataFault = 'pause',
): string => {
  const options = { requests: [REQUEST] };
  const samples = new Samples(options, { data: 'overwritten', ofBackground: [] }, () => 0);
  const orders: Side[][] = [[1], [2], [1, 2], [2, 1]];
  for (const sample of [...orders, ...orders].map(inTurn)) {
    samples.add({ pair: [0, 0], calls: sample.calls }, [sample]);
  }
  const reference = samples.referenceOf([0, 0]);
  const trial = withCommittedCalls(reference.resultOf(observed), reference.serial, fault);
  const evidence = { trial, reference, requests: [REQUEST, REQUEST], options, fault, queues: [] };
  const { result, harm, warnings } = answerOn(evidence);
  return harm ? `bug in ${harm}` : (warnings?.[0]?.kind ?? result);
};

describe('a request that does not succeed', () => {
  const inTurn = (sides: Side[]) =>
    leaving(
      sides.map((side) => call(side, 'accepted', WRITE)),
      100 - 30 * sides.length,
    );
  const SECOND = call(2, 'accepted', WRITE);
  const LOST = 'bug in wallets.balance';

  it.each<[string, ObservedCall, number, string]>([
    ['fails after it has overwritten the balance', call(1, 'unknown', WRITE), 70, LOST],
    ['is refused after that', call(1, 'refused', WRITE), 70, LOST],
    ['logs its error after that', call(1, 'unknown', WRITE, 'INSERT errors'), 70, LOST],
    ['fails after an atomic update', call(1, 'unknown', WRITE), 40, 'holds'],
    ['is refused after an atomic update', call(1, 'refused', WRITE), 40, 'holds'],
    ['has written nothing', call(1, 'unknown'), 70, 'holds'],
    ['has taken its write back', call(1, 'unknown', WRITE, WRITE), 70, 'holds'],
    ['may not have made the write itself', callOf(1, 'unknown', WRITE), 70, 'holds'],
  ])('is judged by its writes if it %s', (_, first, balance, verdict) => {
    expect(verdictOn(inTurn, leaving([first, SECOND], balance))).toBe(verdict);
  });

  it.each([
    [70, 'bug in wallets.balance,ledger'],
    [40, 'half-done'],
  ])(
    'is judged by its guarded writes if it skips the later ones, and leaves %i',
    (balance, verdict) => {
      const ENTRY = { shape: 'INSERT ledger', table: 'ledger', isCertain: true, isAfterLock: true };
      const withLedger = ({ calls, changes }: Observation): Observation => {
        const accepted = calls.filter(({ outcome }) => outcome === 'accepted');
        const added = accepted.map(() => ({ cents: '30' }));
        return {
          calls: calls.map((one) =>
            accepted.includes(one) ? { ...one, writes: [...one.writes, ENTRY] } : one,
          ),
          changes: [...changes, { table: 'ledger', key: [], added, removed: [] }],
        };
      };
      const observed = withLedger(leaving([call(1, 'unknown', WRITE), SECOND], balance));
      expect(verdictOn((sides) => withLedger(inTurn(sides)), observed)).toBe(verdict);
    },
  );

  it('may take effect only once together with its retry', () => {
    const calls = [call(1, 'unknown', WRITE), call(1, 'accepted', WRITE)];
    expect(verdictOn(inTurn, leaving(calls, 70), 'lost-reply')).toBe('holds');
  });

  it('has the harm that a released baseline knows, if only one request should succeed', () => {
    const once = (sides: Side[]) =>
      leaving(
        sides.map((side, at) => (at === 0 ? call(side, 'accepted', WRITE) : call(side, 'refused'))),
        70,
      );
    expect(verdictOn(once, leaving([call(1, 'unknown', WRITE), SECOND], 40))).toBe(LOST);
    expect(verdictOn(once, leaving([call(1, 'unknown', WRITE), SECOND], 70))).toBe(
      'bug in replies',
    );
  });
});

describe('a second holder whose payment a unique index refuses', () => {
  const PAYMENT = 'INSERT payments';
  const ENTRY = 'INSERT entries';
  const leavingEntries = (calls: ObservedCall[], ...events: string[]): Observation => ({
    calls,
    changes: [
      { table: 'payments', key: [], added: [{ cents: '30' }], removed: [] },
      { table: 'entries', key: [], added: events.map((event) => ({ event })), removed: [] },
    ],
  });
  const inTurn = (sides: Side[]) =>
    leavingEntries(
      sides.map((side, at) => call(side, 'accepted', ...(at === 0 ? [PAYMENT, ENTRY] : []))),
      'paid',
    );

  it.each([
    ['may record that', [PAYMENT], 'ignored', 'refused-write'],
    ['may not do the rest of the usual work', [PAYMENT], 'paid', 'bug in entries'],
    ['has no excuse without that refusal', [], 'ignored', 'bug in entries'],
  ])('%s', (_, vainWrites, event, verdict) => {
    const calls = [
      call(1, 'accepted', PAYMENT, ENTRY),
      { ...call(2, 'accepted', ENTRY), vainWrites },
    ];
    expect(verdictOn(inTurn, leavingEntries(calls, 'paid', event))).toBe(verdict);
  });
});

describe.each([
  ['INCR', DRAW, 'holds'],
  ['a counter that the proxy does not see', {}, 'token-gap'],
])('a fencing token from %s', (_, draw, pass) => {
  const accepted = (side: Side) => ({ ...call(side, 'accepted', STAMP, WRITE), ...draw });
  const inTurn = (sides: Side[]) =>
    leaving(sides.map(accepted), 100 - 30 * sides.length, sides.length);
  const refusedAtRead = { ...call(1, 'refused'), vainWrites: [STAMP], ...draw };
  const refusedAtWrite = { ...call(1, 'refused', STAMP), vainWrites: [WRITE], ...draw };

  it.each([refusedAtRead, refusedAtWrite])(
    'may skip the number of a holder that is refused at $vainWrites',
    (first) => {
      expect(verdictOn(inTurn, leaving([first, accepted(2)], 70, 2))).toBe(pass);
    },
  );

  it('excuses no wrong balance', () => {
    expect(verdictOn(inTurn, leaving([refusedAtRead, accepted(2)], 40, 2))).toContain('bug in');
  });

  it('must not be given twice', () => {
    expect(verdictOn(inTurn, leaving([accepted(1), accepted(2)], 40, 1))).toBe(
      'bug in wallets.token',
    );
  });

  it('is not assumed for a count that a refused request raises without any fault', () => {
    expect(verdictOn(inTurn, leaving([refusedAtWrite, accepted(2)], 70, 2), 'race')).toBe(
      'bug in wallets.token',
    );
  });
});
