import { describe, expect, it } from 'vitest';
import { mismatchOf, type Result } from '../serial/comparison.ts';
import { changedRow, newRow } from '../serial/observations.fixture.ts';
import {
  type Act,
  DAY,
  evidenceOf,
  familyOf,
  MINUTE,
  resultOf,
  type Service,
} from './follow-up.fixture.ts';
import { gravestSurplusIn, hasStoredWork, type Loss, tablesLackingWork } from './harm.ts';
import { isBug } from './surplus.ts';

const PAYMENT = newRow('payments', { cents: '1250' });
const AUDIT = newRow('audit', { action: 'pay' });
const LOOKUP = newRow('lookups', {});
const wallet = (cents: number) => changedRow('wallets', '1', { cents: String(cents) });
const NO_LOSS: Loss = { shapes: [], hasForgotten: () => false };

const verdictOn = (service: Service, changes = {}): string => {
  const evidence = { ...evidenceOf(service), ...changes };
  const surplus = gravestSurplusIn(evidence);
  if (!surplus) return 'none';
  const level = isBug(surplus) ? 'bug' : 'warning';
  return [level, surplus.kind, surplus.tables, surplus.doubt].filter(Boolean).join(' ');
};

describe('a write that is made again', () => {
  const pay: Act = [201, PAYMENT];
  const paysTwice = { first: pay, retry: [201], new: pay, afterFailover: pay } as const;

  it.for([MINUTE, DAY])('is a bug behind an idempotency key that lives %i ms', (lifetime) => {
    expect(verdictOn({ ...paysTwice, key: familyOf('key', lifetime) })).toBe(
      'bug repeated payments',
    );
  });

  it('is blamed alone, and not with an audit log or the miss of a cache', () => {
    const first: Act = [201, AUDIT, LOOKUP, PAYMENT];
    const service = {
      first,
      retry: [201, AUDIT],
      new: [201, AUDIT, PAYMENT],
      afterFailover: first,
    } as const;
    expect(verdictOn(service)).toBe('bug repeated payments');
  });

  it('is none if the failover has forgotten the first one', () => {
    expect(verdictOn(paysTwice, { forgottenShapes: ['WRITE payments'] })).toBe('none');
  });

  it('is none if it changes nothing', () => {
    const markAsPaid: Act = [200, wallet(70)];
    expect(verdictOn({ first: markAsPaid, retry: [409], afterFailover: markAsPaid })).toBe('none');
  });

  it.for([
    [429, 'warning repeated payments throttle'],
    [201, 'warning repeated payments throttle'],
    [409, 'bug repeated payments'],
    [410, 'bug repeated payments'],
  ] as const)('from which every further request is kept with %i: %s', ([status, verdict]) => {
    for (const followUp of ['retry', 'new'] as const) {
      expect(verdictOn({ ...paysTwice, followUp, retry: [status], new: [status] })).toBe(verdict);
    }
  });

  it('is a bug if a retry gets its stored reply, although a new request is throttled', () => {
    expect(verdictOn({ ...paysTwice, retry: [200], new: [429] })).toBe('bug repeated payments');
  });

  it('is a warning if the same bytes usually do their other work again', () => {
    const first: Act = [201, LOOKUP, PAYMENT];
    expect(verdictOn({ first, retry: pay, afterFailover: first })).toBe(
      'warning repeated lookups throttle',
    );
  });

  it('is a warning if the retry is refused as usual', () => {
    const service = {
      first: [200, LOOKUP, wallet(70)],
      retry: [409],
      afterFailover: [409, LOOKUP],
    } as const;
    expect(verdictOn(service)).toBe('warning repeated lookups stopped');
  });

  it('is a bug if the retry has changed a balance before it is refused', () => {
    const service = {
      first: [201, wallet(70), PAYMENT],
      retry: [409],
      afterFailover: [409, wallet(40)],
    } as const;
    expect(verdictOn(service)).toBe('bug repeated wallets');
  });

  it.for([DAY, MINUTE])('cannot be decided without a new request (%i ms)', (lifetime) => {
    const service = {
      first: pay,
      retry: [201],
      afterFailover: pay,
      key: familyOf('key', lifetime),
    } as const;
    const verdict = 'warning repeated payments no-new-request';
    expect(verdictOn(service)).toBe(verdict);
    // The service has ignored the key that the test made up.
    expect(verdictOn({ ...service, identity: 'key', new: [201] })).toBe(verdict);
  });
});

describe('a retry that a unique index keeps from its payment', () => {
  const stopped = (first: Act, afterFailover: Act, fresh = first) =>
    verdictOn({ first, retry: [201], new: fresh, afterFailover });

  it('may record its attempt', () => {
    expect(stopped([201, AUDIT, PAYMENT], [201, AUDIT])).toBe('warning repeated audit stopped');
  });

  it.for<Act>([
    [200, AUDIT],
    [201, newRow('audit', { action: 'duplicate' })],
  ])('may record that it was a duplicate', (act) => {
    expect(stopped([201, PAYMENT, AUDIT], act)).toBe('warning repeated audit stopped');
  });

  it('must not lower a balance again', () => {
    const verdict = stopped(
      [201, wallet(70), PAYMENT],
      [201, wallet(40)],
      [201, wallet(40), PAYMENT],
    );
    expect(verdict).toBe('bug repeated wallets');
  });

  it('must not go on to the rest of its work', () => {
    const parcel = newRow('parcels', {});
    expect(stopped([201, PAYMENT, parcel], [201, parcel])).toBe('bug repeated parcels');
  });
});

describe('a value that two requests share', () => {
  const order = (number: string): Act => [201, newRow('orders', { number })];
  const numbered = (first: Act, next: Act, ...more: Act[]): Service => ({
    first,
    retry: [200],
    new: next,
    afterFailover: first,
    followUp: 'new',
    key: familyOf('counter'),
    ...(more.length > 0 && { series: resultOf(first, next, ...more) }),
  });

  it('is a number given out twice, even without a digit', () => {
    expect(verdictOn(numbered(order('a'), order('b'), order('c')))).toBe('bug number orders');
  });

  it('is that in updated rows too', () => {
    const seat = (id: string, ticket: string): Act => [201, changedRow('seats', id, { ticket })];
    const service = {
      ...numbered(seat('1', 'T1'), seat('2', 'T2')),
      afterFailover: seat('2', 'T1'),
    };
    expect(verdictOn(service)).toBe('bug number seats');
  });

  it('is that if each request has several rows with its number', () => {
    const lines = (number: string): Act => [
      201,
      newRow('lines', { number }),
      newRow('lines', { number }),
    ];
    expect(verdictOn(numbered(lines('1'), lines('2')))).toBe('bug number lines');
  });

  it('is no bug if it comes back in a series of usual requests', () => {
    expect(verdictOn(numbered(order('1'), order('0'), order('0')))).toBe(
      'warning number orders no-counter',
    );
  });

  it('is no bug if no forgotten key is a counter', () => {
    const service = { ...numbered(order('1'), order('2')), key: familyOf('cache') };
    expect(verdictOn(service)).toBe('warning number orders no-counter');
  });

  it('is no bug if it is the count of a rate limit', () => {
    const service = { ...numbered(order('1'), order('2')), key: familyOf('counter', MINUTE) };
    expect(verdictOn(service)).toBe('warning number orders may-restart');
  });

  it('is none in a foreign key', () => {
    const ticket = (agent: string): Act => [
      201,
      { ...newRow('tickets', { agent }), references: { agent: 'agents' } },
    ];
    expect(verdictOn(numbered(ticket('1'), ticket('2')))).toBe('none');
  });

  it('is none in one row that each request overwrites, as with a fencing token', () => {
    expect(verdictOn(numbered([200, wallet(1)], [200, wallet(2)]))).toBe('none');
  });

  it('is none while a job has yet to replace a placeholder', () => {
    const service = numbered(order('1'), order('2'));
    const after = { ...resultOf(order('1'), order('1')), calls: resultOf(order('1'), [201]).calls };
    expect(verdictOn(service, { after })).toBe('none');
  });
});

describe('work that is not there', () => {
  const RECEIPT = newRow('receipts', {});
  const lacking = (trial: Result, sample: Result, loss = NO_LOSS) => {
    const mismatch = mismatchOf(trial, [sample], () => 'client');
    return mismatch && tablesLackingWork(mismatch, loss);
  };

  it('is in the tables whose writes were not made, or were forgotten', () => {
    const whole = resultOf([202, PAYMENT, RECEIPT]);
    expect(lacking(resultOf([202, PAYMENT]), whole)).toEqual(['receipts']);
    const loss = { shapes: [], hasForgotten: (table: string) => table === 'wallets' };
    const behind = resultOf([200, wallet(1)]);
    const usual = resultOf([200, wallet(2)]);
    expect([lacking(behind, usual), lacking(behind, usual, loss)]).toEqual([[], ['wallets']]);
  });

  it('may still follow from a row of the request, but not from the record of an attempt', () => {
    const first: Act = [202, AUDIT, PAYMENT, RECEIPT];
    const { usual } = evidenceOf({ first, retry: [202, AUDIT], new: first, afterFailover: first });
    const isStored = (act: Act): boolean => hasStoredWork(resultOf(act), usual, NO_LOSS);
    expect([isStored([202]), isStored([202, AUDIT]), isStored([202, AUDIT, PAYMENT])]).toEqual([
      false,
      false,
      true,
    ]);
  });
});
