/** Each duty, with a history that breaks it and the nearest ones that do not. */

import { describe, expect, it } from 'vitest';
import { KEY } from '../../history/history-builder.fixture.ts';
import type { Begin } from '../../model/stored/begin-line.ts';
import { millisToNanos } from '../../model/time.ts';
import { breachesIn } from './breaches.ts';
import { grantedToBoth } from './connection-locks.ts';
import { CREATED, DELETED, RENEWED, Talk } from './talk.fixture.ts';

type Case = readonly [what: string, talk: () => Talk, breach?: string];

const judge = (cases: readonly Case[]) =>
  it.each(cases.map(([what, talk, breach]) => ({ what, talk, breach })))(
    '$what',
    ({ talk, breach }) => {
      expect(talk().breaches).toEqual(breach ? [breach] : []);
    },
  );

const EXPIRED = { what: 'expired' } as const;
const THREE = ['redis-1', 'redis-2', 'redis-3'];
const redlock = () => new Talk({ topology: 'independent', nodes: THREE });
const onEach = (talk: Talk, nodes: readonly string[], ...query: Parameters<Talk['send']>) => {
  for (const node of nodes) talk.send(query[0], query[1], query[2], query[3], { node });
  return talk;
};
const heldOnThree = () =>
  onEach(redlock().ask('c1'), THREE, 'c1', 'SET', 'OK', CREATED).enter('c1');
const queue = () => new Talk({ topology: 'etcd-single', isStore: true });
const place = (entry: string) =>
  ({ what: 'created', entry, queued: true, ephemeral: true }) as const;
const inLine = () =>
  queue().take('c2', place('b')).ask('c1').send('c1', 'create', 'ok', place('a')).wait(500);
const leaveLine = (talk: Talk) =>
  talk.give('c2', () => talk.send('c2', 'delete', 'ok', { ...DELETED, entry: 'b' }));

describe('enter only on a grant', () => {
  const waited = (answer: string, wanted = 1) =>
    new Talk({ topology: 'sentinel', nodes: THREE })
      .ask('c1')
      .send('c1', 'SET', 'OK', CREATED)
      .send('c1', `WAIT ${wanted} 100`, answer)
      .enter('c1');
  const failedOver = (talk: Talk) =>
    talk.wait(500).ask('c2').send('c2', 'SET', 'OK', CREATED, { node: 'redis-2' }).enter('c2');
  const expiresAsFirst = (talk: Talk) =>
    talk
      .wait(500)
      .change({ ...EXPIRED, entry: 'a' })
      .wait(100);
  /** c1 reads the queue when it is first, and the reply comes when its place has expired. */
  const readsAcrossCut = (direction: 'upstream' | 'downstream' | 'both', isProved = true) => {
    const fault = {
      type: 'fault',
      step: 'cut',
      fault: 'cut',
      targets: ['c1>redis-1'],
      nodes: ['redis-1'],
      detail: 'cut',
    } as const;
    const talk = inLine().line('nemesis', { ...fault, phase: 'inject', direction });
    const prove = () => talk.line('nemesis', { ...fault, phase: 'proved' });
    if (isProved) prove();
    leaveLine(talk).send('c1', 'read', undefined);
    if (!isProved) prove();
    expiresAsFirst(talk).line('nemesis', { ...fault, phase: 'healed' });
    return talk.answer('c1', '0 keys').enter('c1');
  };
  judge([
    [
      'a refusal is ignored',
      () => new Talk().take('c2').ask('c1').send('c1', 'SET', 'nil').enter('c1'),
      'grant:no-grant',
    ],
    [
      'a grant that has expired on its way was a grant',
      () =>
        new Talk()
          .ask('c1')
          .send('c1', 'SET', 'OK', CREATED)
          .wait(1_000)
          .change(EXPIRED)
          .enter('c1'),
    ],
    [
      'a watch may report the grant late',
      () =>
        new Talk()
          .ask('c1')
          .send('c1', 'SET', 'OK')
          .enter('c1')
          .change({ ...CREATED, by: 'c1', request: 1 }),
    ],
    [
      "it enters on its sibling's key",
      () => new Talk().take('c1').ask('c1/2').enter('c1/2').exit('c1/2').give('c1'),
      'grant:no-grant',
    ],
    [
      'its sibling hands the key over',
      () => new Talk().take('c1').ask('c1/2').exit('c1').enter('c1/2').exit('c1/2'),
    ],
    [
      "its sibling's key has expired",
      () =>
        new Talk()
          .take('c1')
          .wait(1_000)
          .change(EXPIRED)
          .ask('c1/2')
          .send('c1', 'SET', 'OK', CREATED)
          .enter('c1/2')
          .exit('c1'),
    ],
    [
      'nothing follows without a watch',
      () => new Talk().watch('off').ask('c1').send('c1', 'SET', 'OK').enter('c1'),
    ],
    [
      'a release may hand the lock over',
      () =>
        new Talk()
          .take('c2')
          .ask('c1')
          .give('c2', (talk) => talk.send('c2', 'SET', 'OK', { what: 'overwritten' }))
          .enter('c1'),
    ],
    [
      'one of three servers is no majority',
      () => redlock().ask('c1').send('c1', 'SET', 'OK', CREATED).enter('c1'),
      'grant:minority',
    ],
    [
      'a server without a watch may have granted it',
      () =>
        onEach(
          redlock().watch('off', 'redis-2').ask('c1'),
          THREE.slice(0, 2),
          'c1',
          'SET',
          'OK',
          CREATED,
        ).enter('c1'),
    ],
    ['the first in the queue enters', () => leaveLine(inLine()).enter('c1')],
    ['the second in the queue enters', () => inLine().enter('c1').wait(500), 'grant:out-of-turn'],
    [
      'its place has expired',
      () => leaveLine(inLine().change({ ...EXPIRED, entry: 'a' })).enter('c1'),
      'grant:lost-place',
    ],
    ['no replica has confirmed', () => waited('0'), 'grant:ignored-wait'],
    ['a replica has confirmed', () => waited('1')],
    ['one of two replicas has confirmed', () => waited('1', 2)],
    [
      'the replica that had not confirmed takes over',
      () => failedOver(waited('1', 2)),
      'grant:ignored-wait',
    ],
    [
      'the replica that had confirmed takes over',
      () =>
        failedOver(
          waited('1', 2)
            .change({ ...CREATED, replicated: true }, 'redis-2')
            .change(EXPIRED, 'redis-2'),
        ),
    ],
    ['it had asked for no more than it got', () => failedOver(waited('1'))],
    [
      'it reads the queue when its place has expired',
      () => expiresAsFirst(leaveLine(inLine())).send('c1', 'read', '0 keys').enter('c1'),
      'grant:lost-place',
    ],
    [
      'its place expires after it has read the queue',
      () => expiresAsFirst(leaveLine(inLine()).send('c1', 'read', '1 key')).enter('c1'),
    ],
    [
      'a cut holds its query until its place has expired',
      () => readsAcrossCut('both'),
      'grant:lost-place',
    ],
    [
      'a cut of queries alone is proved only afterwards',
      () => readsAcrossCut('upstream', false),
      'grant:lost-place',
    ],
    ['a cut holds only the reply', () => readsAcrossCut('downstream')],
    ['the cut may have held only the reply', () => readsAcrossCut('both', false)],
  ]);
});

describe('advice', () => {
  const adviceOn = (talk: Talk) => breachesIn(talk.run).map(({ breach }) => breach?.advice);

  it.each([
    ['put a', /its own identity/],
    ['put b', /Enter only on a reply/],
  ])('on an entry without a grant fits the query "%s"', (query, advice) => {
    const talk = queue()
      .ask('c2')
      .send('c2', 'put a', 'ok', place('a'))
      .enter('c2')
      .ask('c1')
      .send('c1', query, 'failed')
      .enter('c1');
    expect(adviceOn(talk)).toEqual([expect.stringMatching(advice)]);
  });

  it.each([
    ['a failed release', (talk: Talk) => talk.enter('c1'), /Stop the renewal/],
    [
      'a hold on the grant of a failed attempt',
      (talk: Talk) => talk.refused('c1').ask('c1').enter('c1'),
      /Undo an attempt/,
    ],
  ])('on a key that is still renewed after %s', (_, hold, advice) => {
    const left = hold(new Talk().ask('c1').send('c1', 'SET', 'OK', CREATED)).give('c1', () => {});
    expect(adviceOn(left.wait(1_100).send('c1', 'renew', '1', RENEWED))).toEqual([
      expect.stringMatching(advice),
    ]);
  });

  it.each([
    [
      'a lost connection',
      (talk: Talk) =>
        talk.disconnect('c1').send('c1', 'ping', 'ok', undefined, { topic: 'heartbeat' }),
      /set the watch again/,
    ],
    [
      'an undone attempt',
      (talk: Talk) => talk.send('c1', 'SET', 'OK', CREATED).send('c1', 'DEL', '1', DELETED),
      /After you undo an attempt/,
    ],
    [
      'a subscription',
      (talk: Talk) => talk.send('c1', 'BLPOP', undefined, undefined, { listens: true }),
      /Begin to listen first/,
    ],
    ['nothing', (talk: Talk) => talk, /Put a time limit/],
  ])('on a waiter that sleeps after %s', (_, before, advice) => {
    expect(adviceOn(before(new Talk().ask('c1')).wait(8_000))).toEqual([
      expect.stringMatching(advice),
    ]);
  });
});

describe('touch only your own', () => {
  const WALL = Date.parse((new Talk().events[0] as Begin).startedAt);
  const takenOver = (value: string, after: number) =>
    new Talk()
      .take('c2', { what: 'created', value, ttl: 3_600_000 })
      .wait(after)
      .take('c1', OVERWRITTEN);
  const outstayed = () => new Talk().take('c1').wait(1_000).change(EXPIRED).take('c2').wait(100);
  const OVERWRITTEN = { what: 'overwritten', ttl: 1_000 } as const;
  judge([
    ['a late release deletes the next key', () => outstayed().give('c1'), 'release:foreign-delete'],
    [
      'a late release compares',
      () => outstayed().give('c1', (talk) => talk.send('c1', 'DEL', '0')),
    ],
    [
      'a late renewal prolongs the next key',
      () => outstayed().send('c1', 'PEXPIRE', '1', RENEWED),
      'release:foreign-renewal',
    ],
    [
      'a renewal follows the grant at once',
      () => new Talk().take('c2').send('c1', 'PEXPIRE', '1', RENEWED),
      'release:foreign-renewal',
    ],
    [
      'a renewal of the next key comes just before a handover',
      () =>
        new Talk().take('c2').wait(200).send('c1', 'PEXPIRE', '1', RENEWED).give('c2').take('c1'),
      'release:foreign-renewal',
    ],
    [
      'a write keeps the end of the lease',
      () =>
        new Talk()
          .take('c2')
          .wait(200)
          .send('c1', 'SET', 'OK', { ...RENEWED, ttl: 800 }),
    ],
    [
      'a waiter repairs a missing expiry just after its owner',
      () =>
        new Talk()
          .take('c2', { what: 'created' })
          .send('c2', 'PEXPIRE', '1', RENEWED)
          .send('c1', 'PEXPIRE', '1', RENEWED),
    ],
    [
      'an acquire overwrites a fresh key',
      () => new Talk().take('c2').take('c1', OVERWRITTEN),
      'release:foreign-overwrite',
    ],
    [
      'an acquire takes an old record over',
      () =>
        new Talk().take('c2', { what: 'created' }).wait(1_100).take('c1', { what: 'overwritten' }),
    ],
    [
      'an acquire takes over a record whose value has expired',
      () => takenOver(`owner ${WALL + 2_000}`, 2_100),
    ],
    [
      'an acquire takes over a record with an old heartbeat',
      () => takenOver(`owner ${WALL}`, 2_100),
    ],
    [
      'an acquire overwrites a lease in the value',
      () => takenOver(`owner ${WALL + 8_000}`, 2_100),
      'release:foreign-overwrite',
    ],
    [
      'an acquire overwrites a key without a time in its value',
      () => takenOver('owner', 2_100),
      'release:foreign-overwrite',
    ],
    [
      'a waiter only counts itself',
      () => new Talk().take('c2').ask('c1').send('c1', 'INCR', '2', OVERWRITTEN).give('c2'),
    ],
  ]);
});

describe('heed a refusal', () => {
  const lost = () =>
    new Talk()
      .take('c1')
      .send('c1', 'renew', '1', RENEWED)
      .during('c1>redis-1', (talk) => talk.wait(1_000).change(EXPIRED));
  const refusedTwice = () => lost().send('c1', 'renew', '0').wait(300).send('c1', 'renew', '0');
  const retakenAfterRival = () =>
    lost().take('c2').give('c2').send('c1', 'renew', '1', CREATED).wait(20);
  const neverRenewed = (more: { setsExpiry?: true }) => {
    const refused = (talk: Talk) => talk.wait(300).send('c1', 'script', '0', undefined, more);
    return refused(refused(new Talk().take('c1').wait(1_000).change(EXPIRED))).wait(600);
  };
  const onMinority = () => {
    const talk = heldOnThree().send('c1', 'renew', '1', RENEWED);
    return talk.during('c1>redis-2', () =>
      talk.wait(1_000).change(EXPIRED, 'redis-2').change(EXPIRED, 'redis-3'),
    );
  };
  judge([
    [
      'a renewal sets the key again',
      () => lost().send('c1', 'renew', '1', CREATED).wait(600).give('c1'),
      'continuity:silent-retake',
    ],
    [
      'it then reports the loss',
      () => lost().send('c1', 'renew', '1', CREATED).wait(100).lose('c1'),
    ],
    [
      'it sets the key again after a rival has held it, and leaves at once',
      () =>
        retakenAfterRival()
          .line('c1', { type: 'ok', op: 0, f: 'extend', key: KEY })
          .give('c1')
          .take('c1'),
      'continuity:silent-retake',
    ],
    ['it leaves before it can report that', () => retakenAfterRival().give('c1')],
    [
      'its first renewals are refused',
      () => neverRenewed({ setsExpiry: true }),
      'continuity:ignored-refusal',
    ],
    ['its script only reads', () => neverRenewed({})],
    ['it goes on after two refusals', () => refusedTwice().wait(600), 'continuity:ignored-refusal'],
    ['it reports the second refusal', () => refusedTwice().wait(100).lose('c1')],
    ['it stops renewing after one refusal', () => lost().send('c1', 'renew', '0').wait(2_000)],
    [
      'it renews on one of three',
      () =>
        onMinority()
          .send('c1', 'renew', '1', RENEWED)
          .wait(300)
          .send('c1', 'renew', '1', RENEWED)
          .wait(600),
      'continuity:minority-renewal',
    ],
    [
      'it sets its key again on one of three',
      () => heldOnThree().change({ what: 'dropped' }).send('c1', 'renew', '1', CREATED).wait(600),
    ],
  ]);
});

describe('keep it', () => {
  const renewedWith = (...leases: number[]) =>
    leases.reduce(
      (talk, ttl) => talk.wait(500).send('c1', 'renew', '1', { what: 'renewed', ttl }),
      new Talk().take('c1'),
    );
  const secondHold = () =>
    new Talk().take('c1').wait(300).send('c1', 'renew', '1', RENEWED).give('c1').take('c1');
  const afterLateRenewal = () =>
    new Talk()
      .take('c1')
      .wait(1_000)
      .change(EXPIRED)
      .send('c1', 'renew', '0')
      .give('c1')
      .take('c1');
  const renewing = () => renewedWith(1_000, 1_000).give('c1').take('c1').wait(500);
  const afterError = (kind = 'server-error') =>
    renewing().during('c1>redis-1', (talk) => talk.send('c1', 'renew', 'READONLY'), kind);
  const expired = (talk: Talk) => talk.wait(500).change(EXPIRED);
  const afterOutage = () => heldOnThree().during('c1>redis-2', (talk) => talk.wait(50));
  const givenUp = (talk: Talk) =>
    onEach(talk, THREE.slice(1), 'c1', 'DEL', '1', DELETED).lose('c1');
  judge([
    [
      'it deletes its key and works on',
      () => new Talk().take('c1').send('c1', 'DEL', '1', DELETED).wait(800),
      'continuity:early-release',
    ],
    [
      'its exit was read late',
      () => {
        const talk = new Talk().take('c1').send('c1', 'DEL', '1', DELETED);
        const since = talk.now;
        return talk.wait(800).line('c1', { type: 'exit', op: 0, key: KEY, since });
      },
    ],
    [
      'it deletes its key and reports that',
      () => new Talk().take('c1').send('c1', 'DEL', '1', DELETED).wait(20).lose('c1'),
    ],
    [
      'it gives up because one of three fails',
      () => heldOnThree().during('c1>redis-1', givenUp),
      'continuity:early-release',
    ],
    [
      'it gives up because two of three fail',
      () => heldOnThree().during('c1>redis-1', (talk) => talk.during('c1>redis-2', givenUp)),
    ],
    [
      'a server that had failed has confirmed a renewal since',
      () =>
        afterOutage()
          .send('c1', 'renew', '1', RENEWED, { node: 'redis-2' })
          .during('c1>redis-1', givenUp),
      'continuity:early-release',
    ],
    ['that server has confirmed nothing since', () => afterOutage().during('c1>redis-1', givenUp)],
    [
      'its second hold is not renewed',
      () => secondHold().wait(1_000).change(EXPIRED),
      'continuity:stopped-renewing',
    ],
    [
      'a fault met its second hold',
      () =>
        secondHold()
          .during('c1>redis-1', (talk) => talk.wait(50))
          .wait(1_000)
          .change(EXPIRED),
    ],
    [
      'the machine starved it',
      () =>
        secondHold()
          .wait(1_000)
          .change(EXPIRED)
          .line('c1', { type: 'gap', from: millisToNanos(500), to: millisToNanos(1_200), cpu: 0 }),
    ],
    [
      'it has not renewed since a renewal came too late',
      () => afterLateRenewal().wait(1_000).change(EXPIRED).wait(1_000),
      'continuity:stopped-renewing',
    ],
    [
      'it only looks at its key, in each hold',
      () => afterLateRenewal().wait(1_000).change(EXPIRED).send('c1', 'renew', '0').wait(1_000),
    ],
    [
      'an error ends its renewals',
      () => expired(afterError()).wait(6_000),
      'continuity:abandoned-renewal',
    ],
    [
      'a closed connection ends its renewals',
      () => expired(renewing().send('c1', 'renew', undefined).disconnect('c1')).wait(6_000),
      'continuity:abandoned-renewal',
    ],
    [
      'the fault outlasts its key',
      () =>
        renewing()
          .send('c1', 'renew', undefined)
          .during('c1>redis-1', expired, 'late-request')
          .wait(6_000),
    ],
    [
      'a late reply ends its renewals',
      () =>
        expired(
          renewing()
            .send('c1', 'renew', undefined)
            .during('c1>redis-1', (talk) => talk.wait(250), 'late-reply')
            .answer('c1', '1'),
        ).wait(6_000),
      'continuity:abandoned-renewal',
    ],
    [
      'it never renews, and a look at its key fails',
      () => expired(new Talk().take('c1').wait(500).send('c1', 'GET', 'LOADING')).wait(6_000),
    ],
    [
      'it renews only once in any hold',
      () =>
        expired(
          secondHold()
            .wait(500)
            .during('c1>redis-1', (talk) => talk.send('c1', 'renew', 'READONLY'), 'server-error'),
        ).wait(6_000),
    ],
    [
      'it tells its holder after the error',
      () => expired(afterError()).wait(1_000).lose('c1').wait(6_000),
    ],
    [
      'it backs off after the error',
      () => expired(afterError()).wait(4_000).send('c1', 'renew', '0').wait(6_000),
    ],
    [
      'its retry succeeds, and is its last renewal',
      () => expired(afterError().send('c1', 'renew', '1', RENEWED).wait(500)).wait(6_000),
    ],
    ['the error came with an outage', () => expired(afterError('refuse')).wait(6_000)],
    [
      'its renewals fall behind',
      () => renewedWith(850, 700, 550, 400).wait(400).change(EXPIRED),
      'continuity:shrinking-lease',
    ],
    [
      'one renewal was delayed',
      () => renewedWith(1_000, 1_000, 1_000, 400).wait(400).change(EXPIRED),
    ],
    [
      'it limits how long a hold lasts',
      () => renewedWith(1_000, 1_000, 1_000, 600, 100).wait(100).change(EXPIRED),
    ],
    [
      'it never renews',
      () => new Talk().take('c1').give('c1').take('c1').wait(1_000).change(EXPIRED),
    ],
  ]);
});

describe('let go', () => {
  const cancelledRelease = (
    outcome: { type: 'ok' } | { type: 'info'; reason: string; cancelled: true },
  ) => {
    const fault = {
      type: 'fault',
      step: 'fault',
      fault: 'cancel',
      targets: ['c1'],
      nodes: [],
      detail: 'cancel',
    } as const;
    const talk = afterOneRelease()
      .line('nemesis', { ...fault, phase: 'inject' })
      .exit('c1');
    const op = talk.invoke('c1', 'release');
    return talk
      .line('c1', { ...outcome, op, f: 'release', key: KEY })
      .wait(1_000)
      .change(EXPIRED);
  };
  const failedRelease = () =>
    new Talk().take('c1').give('c1', (talk) => talk.send('c1', 'DEL', 'READONLY'));
  const orphan = (talk: Talk, effect: Parameters<Talk['take']>[1]) =>
    talk.ask('c1').send('c1', 'SET', undefined, effect).refused('c1').ask('c2');
  const afterOneRelease = () => new Talk().take('c1').give('c1').take('c1');
  const onSlowLink = (meanwhile: (talk: Talk) => unknown) =>
    afterOneRelease().during(
      'c1>redis-1',
      (talk) => talk.give('c1', meanwhile).wait(1_000).change(EXPIRED),
      'latency',
    );
  judge([
    [
      'it renews for a lease after its release',
      () => failedRelease().wait(1_100).send('c1', 'renew', '1', RENEWED),
      'residue:still-renewed',
    ],
    [
      'one renewal was under way',
      () => failedRelease().wait(300).send('c1', 'renew', '1', RENEWED).wait(2_000),
    ],
    [
      'its key has no expiry',
      () => orphan(new Talk(), { what: 'created' }).wait(3_000),
      'residue:no-expiry',
    ],
    [
      'the waiter has not waited for long',
      () => orphan(new Talk(), { what: 'created' }).wait(1_500),
    ],
    [
      'its key expires',
      () =>
        orphan(new Talk(), CREATED)
          .wait(1_000)
          .change(EXPIRED)
          .send('c2', 'SET', 'OK', CREATED)
          .enter('c2'),
    ],
    [
      'its session keeps its place',
      () => orphan(queue(), place('a')).wait(3_000),
      'residue:abandoned-entry',
    ],
    [
      'a fault keeps the waiter out',
      () => orphan(queue(), place('a')).during('c2>redis-1', (talk) => talk.wait(3_000)),
    ],
    [
      'it sends no release',
      () =>
        afterOneRelease()
          .give('c1', () => {})
          .wait(1_000)
          .change(EXPIRED),
      'residue:never-released',
    ],
    [
      'it repeats a cancelled release, and sends nothing',
      () => cancelledRelease({ type: 'ok' }),
      'residue:never-released',
    ],
    [
      'it does not repeat a cancelled release',
      () => cancelledRelease({ type: 'info', reason: 'it was cancelled', cancelled: true }),
    ],
    [
      'it sends no release over a slow link that works',
      () => onSlowLink((talk) => talk.send('c1', 'SET', 'nil')),
      'residue:never-released',
    ],
    ['its slow link may be busy', () => onSlowLink(() => {})],
    [
      'its release fails',
      () =>
        afterOneRelease()
          .give('c1', (talk) => talk.send('c1', 'DEL', 'READONLY'))
          .wait(1_000)
          .change(EXPIRED),
    ],
    [
      'its lease is nearly over',
      () =>
        afterOneRelease()
          .wait(800)
          .give('c1', () => {})
          .wait(200)
          .change(EXPIRED),
    ],
  ]);
});

describe('wake up', () => {
  const handedOver = () =>
    new Talk()
      .take('c2')
      .ask('c1')
      .give('c2')
      .send('c1', 'SET', 'OK', CREATED)
      .enter('c1')
      .give('c1');
  const waiting = () => handedOver().take('c2').ask('c1').send('c1', 'SET', 'nil');
  const listedAgain = (entry: string) =>
    leaveLine(inLine()).watch('off').wait(100).watch('on').change(place(entry));
  const failing = (error: string, time = 5_000) =>
    new Talk().ask('c1').send('c1', 'script', error).wait(time).send('c1', 'script', error);
  judge([
    [
      'a listener misses the release',
      () =>
        waiting()
          .give('c2')
          .send('c1', 'BLPOP', undefined, undefined, { listens: true })
          .wait(2_000),
      'liveness:lost-wake-up',
    ],
    ['a waiter that polls backs off', () => waiting().give('c2').wait(4_000)],
    [
      'a waiter sleeps beyond any backoff',
      () => waiting().give('c2').wait(7_000),
      'liveness:lost-wake-up',
    ],
    ['a fair queue refuses it', () => waiting().give('c2').send('c1', 'SET', 'nil').wait(7_000)],
    [
      'the first in the queue sleeps',
      () => leaveLine(inLine()).wait(7_000),
      'liveness:lost-wake-up',
    ],
    [
      'a new watch lists its place again',
      () => listedAgain('a').wait(7_000),
      'liveness:lost-wake-up',
    ],
    ['a new watch lists a place of an unknown owner', () => listedAgain('z').wait(7_000)],
    [
      'it waits behind its own abandoned entry',
      () =>
        queue()
          .ask('c1')
          .send('c1', 'create', undefined, place('a'))
          .refused('c1')
          .ask('c1')
          .send('c1', 'create', 'ok', place('b'))
          .wait(7_000),
      'residue:abandoned-entry',
    ],
    [
      'it never connects again',
      () => waiting().disconnect('c1').give('c2').wait(7_000),
      'liveness:no-reconnect',
    ],
    [
      'it connects again after a backoff',
      () =>
        waiting()
          .disconnect('c1')
          .give('c2')
          .wait(7_000)
          .send('c1', 'SET', 'OK', CREATED)
          .enter('c1'),
    ],
    ['its script is gone for good', () => failing('NOSCRIPT'), 'liveness:never-granted'],
    [
      'it loads each of two scripts at once',
      () =>
        new Talk()
          .ask('c1')
          .send('c1', 'a', 'NOSCRIPT')
          .send('c1', 'a', '0')
          .wait(5_000)
          .send('c1', 'b', 'NOSCRIPT'),
    ],
    ['it fails for a short time', () => failing('NOSCRIPT', 2_000)],
    ['another error may need a backoff to pass', () => failing('READONLY')],
    [
      'another error outlasts any backoff',
      () => failing('READONLY', 7_000),
      'liveness:never-granted',
    ],
    ['the server is not ready', () => failing('LOADING', 7_000)],
  ]);
});

it('lets a notified waiter back off after an error', () => {
  const talk = new Talk()
    .take('c2')
    .ask('c1')
    .give('c2')
    .send('c1', 'SET', 'OK', CREATED)
    .enter('c1')
    .give('c1');
  talk
    .take('c2')
    .ask('c1')
    .send('c1', 'SUBSCRIBE', 'ok', undefined, { listens: true })
    .send('c1', 'SET', 'nil')
    .wait(250)
    .give('c2');
  talk.during(
    'c1>redis-1',
    (during) => during.send('c1', 'SET', 'READONLY').wait(300),
    'server-error',
  );
  expect(talk.wait(1_800).send('c1', 'SET', 'OK', CREATED).enter('c1').give('c1').breaches).toEqual(
    [],
  );
});

it('reports a breach although a wrong clock has excused an earlier one of its kind', () => {
  const enterWhenRefused = (talk: Talk, name: string) =>
    talk.ask(name).send(name, 'SET', 'nil').enter(name).exit(name).wait(1_000);
  const talk = new Talk().during(
    'c1',
    (skewed) => enterWhenRefused(skewed, 'c1'),
    'step-contender-clock',
  );
  expect(breachesIn(enterWhenRefused(talk, 'c2').run)).toMatchObject([{ contenders: ['c2'] }]);
});

it.each([
  ['advisory lock 1', 1],
  ['advisory lock 2', 0],
])('sees a shared session behind PgBouncer only on the same lock: %s', (secondKey, count) => {
  const talk = new Talk({ topology: 'postgresql-pooled' });
  const holds = Object.entries({ c1: 'advisory lock 1', c2: secondKey });
  for (const [name, key] of holds) {
    talk
      .line(name, { type: 'invoke', op: 1, f: 'acquire', key })
      .send(name, 'SELECT pg_advisory_lock 3f2a1b', '1 row')
      .line(name, { type: 'enter', op: 1, key });
  }
  for (const [name, key] of holds) talk.line(name, { type: 'exit', op: 1, key });
  expect([...grantedToBoth(talk.run)]).toHaveLength(count);
});
