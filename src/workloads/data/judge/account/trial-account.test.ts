import { describe, expect, it } from 'vitest';
import { WORK_NODE } from '../../../../model/work-route.ts';
import { changedRow, newRow } from '../../learn/facts/observations.fixture.ts';
import { tablesOf } from '../../learn/facts/row-changes.ts';
import { EXPIRES } from '../serial/key-rows.ts';
import { namesOf, provedAmong } from './account.ts';
import { type Act, resultOf, type Service, usualOf } from './follow-up.fixture.ts';
import { accountOfTrial, type StoredWork } from './trial-account.ts';

const ORDER = newRow('orders', {});
const INVOICE = newRow('invoices', {});
const PAYMENT = newRow('payments', { cents: '1250' });
const AUDIT = newRow('audit', { action: 'pay' });
const LOOKUP = newRow('lookups', {});
const CHARGE = newRow(WORK_NODE, {});
const wallet = (cents: number) => changedRow('wallets', '1', { cents: String(cents) });

type Case = Service & Partial<StoredWork>;

const accountOf = (service: Case, ...acts: Act[]) => {
  const usual = usualOf(service);
  const trial = resultOf(...acts);
  const tables = tablesOf([trial, ...usual.alone].flatMap(({ changes }) => changes));
  const identity = service.new && 'job';
  return accountOfTrial({ mismatch: { trial, tables }, usual, queues: [], identity, ...service });
};

/** For a follow-up that comes after a failover has forgotten the request's keys. */
const verdictOn = (service: Case & { afterFailover: Act }): string => {
  const { first, afterFailover } = service;
  const { repeated } = accountOf({ ...service, hazard: 'forgotten-keys' }, first, afterFailover);
  const proved = provedAmong(repeated);
  if (proved.length > 0) return `bug repeated ${proved}`;
  return repeated[0] ? `warning repeated ${namesOf(repeated)} ${repeated[0].excuse}` : 'none';
};

describe('a write that is made again', () => {
  const pay: Act = [201, PAYMENT];
  const paysTwice = { first: pay, retry: [201], new: pay, afterFailover: pay } as const;

  it('is a bug behind an idempotency key', () => {
    expect(verdictOn(paysTwice)).toBe('bug repeated payments');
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
    expect(verdictOn(service)).toBe('warning repeated lookups attempts');
  });

  it('is a bug if the retry has changed a balance before it is refused', () => {
    const service = {
      first: [201, wallet(70), PAYMENT],
      retry: [409],
      afterFailover: [409, wallet(40)],
    } as const;
    expect(verdictOn(service)).toBe('bug repeated wallets');
  });

  it('cannot be decided without a new request', () => {
    const service = {
      first: pay,
      retry: [201],
      afterFailover: pay,
    } as const;
    const verdict = 'warning repeated payments no-new-request';
    expect(verdictOn(service)).toBe(verdict);
    expect(verdictOn({ ...service, counted: ['payments'] })).toBe('bug repeated payments');
    // The service has ignored the key that the test made up.
    expect(verdictOn({ ...service, identity: 'key', new: [201] })).toBe(verdict);
  });
});

describe('a retry that a unique index keeps from its payment', () => {
  const stopped = (first: Act, afterFailover: Act, fresh = first) =>
    verdictOn({ first, retry: [201], new: fresh, afterFailover });

  it('may record its attempt', () => {
    expect(stopped([201, AUDIT, PAYMENT], [201, AUDIT])).toBe('warning repeated audit attempts');
  });

  it.for<Act>([
    [200, AUDIT],
    [201, newRow('audit', { action: 'duplicate' })],
  ])('may record that it was a duplicate', (act) => {
    expect(stopped([201, PAYMENT, AUDIT], act)).toBe('warning repeated audit attempts');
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

describe('an interrupted request', () => {
  const first: Act = [201, ORDER, INVOICE];
  const interrupted = (service: Partial<Case>, ...acts: Act[]) =>
    accountOf({ first, retry: first, hazard: 'interruption', ...service }, ...acts);
  const owed = (...parameters: Parameters<typeof interrupted>) =>
    provedAmong(interrupted(...parameters).missing);

  it('owes each of its usual rows, unless it has failed', () => {
    expect(owed({}, [201, ORDER])).toEqual(['invoices']);
    expect(owed({}, [500, ORDER])).toEqual([]);
  });

  it('owes only the tables of --count, if that names any', () => {
    expect(owed({ counted: ['orders'] }, [201, ORDER])).toEqual([]);
    expect(owed({ counted: ['invoices'] }, [201, ORDER])).toEqual(['invoices']);
  });

  it('owes a key only if that does not expire', () => {
    const rate = newRow('key:rate:*', { expiry: EXPIRES });
    const withKeys: Act = [201, ORDER, rate, newRow('key:points:*', { expiry: 'no expiry' })];
    const service = { first: withKeys, retry: withKeys, attempted: ['rate:7', 'points:7'] };
    expect(owed(service, [201, ORDER])).toEqual(['key:points:*']);
  });

  it('does not owe what a throttle may have skipped, unless its write was tried', () => {
    const retry: Act = [201, ORDER];
    expect(owed({ retry }, retry)).toEqual([]);
    expect(owed({ retry, attempted: ['invoices'] }, retry)).toEqual(['invoices']);
  });

  it('owes what its retry has skipped, which took half of the work for all of it', () => {
    expect(owed({ retry: [201] }, [500, ORDER], [201])).toEqual(['invoices']);
  });

  it('owes its call to an API, unless a throttle or --delivery excuses that', () => {
    const charging = { first: [201, ORDER, CHARGE], retry: [201] } as const;
    expect(owed(charging, [500, ORDER], [201])).toEqual([WORK_NODE]);
    expect(owed(charging, [500, ORDER, CHARGE], [201])).toEqual([]);
    expect(owed({ ...charging, mayLoseCalls: true }, [500, ORDER], [201])).toEqual([]);
    expect(owed({ ...charging, retry: [201, ORDER] }, [201, ORDER])).toEqual([]);
  });

  it.for<[string, Act, string]>([
    ['all of its work twice', [201, ORDER, INVOICE, ORDER, INVOICE], 'repeated'],
    ['all of it twice, although it failed', [500, ORDER, INVOICE, ORDER, INVOICE], 'repeated'],
    ['a row twice that may log its attempts', [201, ORDER, ORDER, INVOICE], 'unknown'],
    ['the record of a failure', [201, newRow('orders', { error: 'x' }), ORDER, INVOICE], 'whole'],
  ])('with %s', ([, act, state]) => {
    expect(interrupted({}, act).state).toBe(state);
  });

  it('may be stored again by a retry only if a usual retry does so', () => {
    const acts: Act[] = [[500, ORDER, INVOICE], first];
    expect(interrupted({}, ...acts).state).toBe('whole');
    expect(interrupted({ retry: [201] }, ...acts).state).toBe('repeated');
  });
});
