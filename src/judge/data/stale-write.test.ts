import { expect, it } from 'vitest';
import { EMPTY, recorded, type Sent, sql } from '../../history/exchanges.fixture.ts';
import { staleWriteIn } from './stale-write.ts';

const ofRival = (query: Sent): Sent => ({ ...query, by: 'c2', connection: 2 });

const explain = (harm: string, ...sent: Sent[]) => {
  const queries = recorded(...sent);
  const [first = [], rival = []] = ['c1', 'c2'].map((name) =>
    queries.filter(({ by }) => by === name),
  );
  const stale = staleWriteIn({ first, rival, held: undefined, isOneInstance: false, usual: [] }, [
    harm,
  ]);
  return stale && { read: stale.read?.line, write: stale.write.line, remedy: stale.remedy };
};

const READ = sql('SELECT wallets');
const WRITE = sql('UPDATE wallets');
const FOR_UPDATE = expect.stringContaining('FOR UPDATE');

it('marks the write to the harmed column, and not the first late one', () => {
  const sent = [READ, sql('SELECT fees'), ofRival(WRITE), sql('INSERT entries'), WRITE];
  expect(explain('wallets.balance', ...sent)).toEqual({ read: 1, write: 5, remedy: FOR_UPDATE });
});

it("marks the rival's queries if it has written last", () => {
  const sent = [READ, ofRival(READ), WRITE, ofRival(WRITE)];
  expect(explain('wallets.balance', ...sent)).toEqual({ read: 2, write: 4, remedy: FOR_UPDATE });
});

it('advises a unique index for a row that did not exist', () => {
  const insert = sql('INSERT payouts');
  const stale = explain('payouts', sql('SELECT payouts', EMPTY), ofRival(insert), insert);
  expect(stale?.remedy).toContain('Add a unique index');
});

it('marks no read if two different ones fit', () => {
  const sent = [READ, { ...READ, shape: 'SELECT wallets 0b0b0b' }, ofRival(WRITE), WRITE];
  expect(explain('wallets.balance', ...sent)).toEqual({ write: 4 });
});

it('blames no read that has seen the other write', () => {
  expect(explain('wallets.balance', ofRival(WRITE), READ, WRITE)).toBeUndefined();
});

it.each([
  ['UPDATE wallets SET balance = ?', 2],
  ['UPDATE wallets SET balance = balance + ?', undefined],
])('beside a stale check of the order, blames for %s the read in line %s', (text, read) => {
  const write = { ...WRITE, text };
  const sent = [sql('SELECT orders'), READ, ofRival(sql('UPDATE orders')), ofRival(write), write];
  expect(explain('wallets.balance', ...sent)?.read).toBe(read);
});
