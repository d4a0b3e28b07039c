import { describe, expect, it } from 'vitest';
import { type LockKeySpec, LockKeys } from '../../../links/proxy/lock-keys.ts';
import { parseCommand } from './describe-command.ts';
import { KeyChanges } from './key-changes.ts';

/**
 * A client, its command, and the events of the key `orders`. Without a client, the server has
 * caused the events.
 */
type Step = readonly [client: string, command: string, events?: string];

describe.each([true, false])('where events come before their command: %s', (eventsComeFirst) => {
  const changesOf = (
    steps: readonly Step[],
    keys: LockKeySpec = { exact: ['orders'] },
  ): string[] => {
    const seen: string[] = [];
    const lockKeys = new LockKeys(keys);
    const changes = new KeyChanges(
      { at: 0, replication: '', keys: [] },
      {
        keys: lockKeys,
        eventsComeFirst,
        identify: ({ client: by, words }) => {
          const query = {
            id: 1,
            topic: 'lock',
            text: '',
            shape: parseCommand(words).shape,
          } as const;
          return { by, words, isRecorded: true, isAnswered: false, query };
        },
        onChange: ({ by, what, entry, value, ttl }) =>
          seen.push([by, what, entry, value, ttl].filter((part) => part !== undefined).join(' ')),
        onLost: () => seen.push('lost'),
      },
    );
    lockKeys.onFollow((key) => changes.reveal(key));
    for (const [at, [client, command, events]] of steps.entries()) {
      const { shape, keys: named = [] } = parseCommand(command.split(' '));
      lockKeys.noteQuery(shape, named);
      const show = (): void =>
        void (client && changes.onCommand({ at, db: '0', client, words: command.split(' ') }));
      if (!eventsComeFirst) show();
      for (const event of events?.split(' ') ?? []) {
        changes.onEvent({ db: '0', key: 'orders', event });
      }
      if (eventsComeFirst) show();
    }
    return seen;
  };

  it('gives each change to its command, and an expiry to none', () => {
    expect(
      changesOf([
        ['c1', 'SET orders a NX EX 3', 'set expire'],
        ['c2', 'SET orders b NX EX 3'],
        ['c2', 'EVALSHA abc 1 orders'],
        ['lua', 'pexpireat orders 1003', 'expire'],
        ['c1', 'SET orders a KEEPTTL', 'set'],
        ['c3', 'SET orders c NX PX 5', 'expired set expire'],
        ['', '', 'expired'],
      ]),
    ).toEqual([
      'c1 created a 3000',
      'c2 renewed a 1000',
      'c1 renewed a 999',
      'expired',
      'c3 created c 5',
      'expired',
    ]);
  });

  it('does not blame a push for the pop of a client that it has woken', () => {
    expect(
      changesOf([
        ['c1', 'RPUSH orders token', 'rpush'],
        ['', '', 'lpop del'],
        ['c1', 'RPUSH orders token', 'rpush'],
      ]),
    ).toEqual(['c1 created', 'overwritten', 'deleted', 'c1 created']);
  });

  it('follows the pop of a blocked client from a sorted set with one member', () => {
    expect(
      changesOf([
        ['c1', 'ZADD orders 0 marker', 'zadd'],
        ['', '', 'zpopmin del'],
        ['c1', 'PING'],
      ]),
    ).toEqual(['c1 created marker', 'deleted marker']);
  });

  it('asks for a reading where it cannot tell which entry has gone', () => {
    expect(
      changesOf([
        ['c1', 'SADD orders a b', 'sadd'],
        ['c2', 'SPOP orders', 'spop'],
      ]),
    ).toEqual(['c1 created a', 'c1 created b', 'lost']);
  });

  it('follows the expiry of a field, and MSETEX', () => {
    expect(
      changesOf([
        ['c1', 'HSETEX orders FNX PX 3000 FIELDS 1 owner a', 'hset hexpire'],
        ['c1', 'HPEXPIRE orders 5000 FIELDS 1 owner', 'hexpire'],
        ['', '', 'hexpired del'],
        ['c2', 'MSETEX 2 other px orders b NX EX 3', 'set expire'],
      ]),
    ).toEqual([
      'c1 created owner a 3000',
      'c1 renewed owner a 5000',
      'expired owner',
      'c2 created b 3000',
    ]);
  });

  const SERVICE = { exact: [], patterns: ['order*'], acquires: ['SET NX'] };

  it('reports nothing of a cache that matches the pattern of a service', () => {
    const steps: Step[] = [
      ['c1', 'SET orders Smith EX 60', 'set expire'],
      ['c1', 'DEL orders', 'del'],
      ['c1', 'SADD orders Smith', 'sadd'],
      ['c1', 'SPOP orders', 'spop'],
    ];
    expect(changesOf(steps, SERVICE)).toEqual([]);
  });

  it('reports what is in the way of an acquire without its value, and then the lock with its value', () => {
    const steps: Step[] = [
      ['c1', 'SET orders Smith', 'set'],
      ['c2', 'SET orders a NX'],
      ['c1', 'DEL orders', 'del'],
      ['c2', 'SET orders b NX', 'set'],
    ];
    expect(changesOf(steps, SERVICE)).toEqual(['created', 'c1 deleted', 'c2 created b']);
  });

  it('shows neither fields nor values of a key that only * matches', () => {
    const [change] = changesOf([['c1', 'HSET orders Smith 4711', 'hset']], {
      exact: [],
      patterns: ['*'],
    });
    expect(change).toMatch(/^c1 created [\da-f]{8}$/);
  });
});
