import { describe, expect, it } from 'vitest';
import { changedRow, newRow } from '../../learn/facts/observations.fixture.ts';
import { familyOf, MINUTE } from '../../play/failovers/key-family.fixture.ts';
import { type Act, resultOf, usualOf } from '../account/follow-up.fixture.ts';
import { sharedNumberIn } from './shared-numbers.ts';

const wallet = (cents: number) => changedRow('wallets', '1', { cents: String(cents) });

const numbered = (first: Act, next: Act, ...more: Act[]) => ({
  first,
  retry: [200] as Act,
  new: next,
  afterFailover: first,
  key: familyOf('counter'),
  series: more.length > 0 ? resultOf(first, next, ...more) : undefined,
});

const verdictOn = (
  { key, series, ...service }: ReturnType<typeof numbered>,
  changes = {},
): string => {
  const { tables, doubt } =
    sharedNumberIn({
      trial: resultOf(service.first, service.afterFailover),
      usual: usualOf(service),
      followUp: 'new',
      blamed: [key],
      series,
      isKept: () => true,
      ...changes,
    }) ?? {};
  return tables
    ? [doubt ? 'warning' : 'bug', 'number', tables, doubt].filter(Boolean).join(' ')
    : 'none';
};

describe('a value that two requests share', () => {
  const order = (number: string): Act => [201, newRow('orders', { number })];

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
    expect(verdictOn(service, { trial: after })).toBe('none');
  });
});
