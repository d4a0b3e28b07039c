import { expect, it } from 'vitest';
import { KEY } from '../../history/history-builder.fixture.ts';
import { CREATED, DELETED, RENEWED, Talk } from './talk.fixture.ts';

/** What the queries of a contender were for, and how they came out. */
const meaningsOf = (process: string, talk: Talk): string[] =>
  talk.run.traffic.all
    .filter(({ by }) => by === process)
    .map(({ meaning }) => (meaning ? `${meaning.purpose} ${meaning.outcome}` : 'none'));

const refuse = (talk: Talk, writer: string): Talk =>
  talk.line(writer, { type: 'fail', op: 0, f: 'acquire', key: KEY, reason: 'taken' });

it('knows a refusal by its effect, whatever the reply looks like', () => {
  const talk = new Talk().take('c1').ask('c2').send('c2', 'SET', '737');
  expect(meaningsOf('c2', talk)).toEqual(['ask refused']);
});

it('does not know the outcome of a query that got an error or no reply', () => {
  const talk = new Talk().take('c1').ask('c2');
  talk.send('c2', 'SET', 'READONLY').send('c2', 'SET', undefined);
  expect(meaningsOf('c2', talk)).toEqual(['ask unknown', 'ask unknown']);
});

it('counts an expiry that is set before the hold as part of the attempt', () => {
  const talk = new Talk().ask('c1').send('c1', 'SETNX', '1', CREATED);
  talk.send('c1', 'PEXPIRE', '1', RENEWED).enter('c1');
  expect(meaningsOf('c1', talk)).toEqual(['ask done', 'ask done']);
});

it('knows a renewal that changes nothing by the renewals that did', () => {
  const talk = new Talk().take('c1').send('c1', 'extend', '1', RENEWED);
  talk.change({ what: 'expired' }).send('c1', 'extend', '-2').send('c1', 'GET', 'nil');
  expect(meaningsOf('c1', talk)).toEqual(['ask done', 'renew done', 'renew refused', 'none']);
});

it('tells the clean-up of a failed attempt from a release with the same script', () => {
  const talk = new Talk().take('c1').give('c1').ask('c1').send('c1', 'SET', 'OK', CREATED);
  refuse(talk.send('c1', 'DEL', '1', DELETED), 'c1');
  expect(meaningsOf('c1', talk)).toEqual(['ask done', 'release done', 'ask done', 'clean-up done']);
});

/** One thread of c1 has left, and another is refused. The process then sends a DEL in vain. */
const deletionBesideFailedAttempt = (talk: Talk): string | undefined => {
  talk.ask('c1/1').send('c1', 'SET', 'OK', CREATED).enter('c1/1').exit('c1/1');
  talk.ask('c1/2').send('c1', 'SET', 'nil').send('c1', 'DEL', '0');
  return meaningsOf('c1', talk).at(-1);
};

it('gives a deletion to the thread that asks only if failed attempts of this lock clean up', () => {
  const cleansUp = new Talk().take('c2').ask('c3').send('c3', 'SET', 'nil').send('c3', 'DEL', '0');
  expect(deletionBesideFailedAttempt(refuse(cleansUp, 'c3').give('c2'))).toBe('clean-up refused');
  expect(deletionBesideFailedAttempt(new Talk().take('c2').give('c2'))).toBe('release refused');
});
