import { describe, expect, it } from 'vitest';
import { type LockKeySpec, LockKeys } from '../../../links/tap/lock-keys.ts';
import { KeyChanges } from './key-changes.ts';
import { parseMonitorLine } from './monitor-line.ts';

/** A client, its command, and the events of the key `orders`. Without a client, the server has caused the events. */
type Step = readonly [client: string, command: string, events?: string];

describe.each([true, false])('where events come before their command: %s', (eventsComeFirst) => {
  const changesOf = (steps: readonly Step[], keys: LockKeySpec = { exact: ['orders'] }): string[] => {
    const seen: string[] = [];
    const changes = new KeyChanges(
      { at: 0, replication: '', keys: [] },
      {
        keys: new LockKeys(keys),
        eventsComeFirst,
        identify: ({ client: by, words }) => ({ by, words, isAnswered: false, request: { id: 1, topic: 'lock', text: '', shape: '' } }),
        onChange: ({ by, what, entry, value, ttl }) =>
          seen.push([by, what, entry, value, ttl].filter((part) => part !== undefined).join(' ')),
        onLost: () => seen.push('lost'),
      },
    );
    for (const [at, [client, command, events]] of steps.entries()) {
      const show = (): void => void (client && changes.onCommand({ at, db: '0', client, words: command.split(' ') }));
      if (!eventsComeFirst) show();
      for (const event of events?.split(' ') ?? []) changes.onEvent({ db: '0', key: 'orders', event });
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
    ).toEqual(['c1 created a 3000', 'c2 renewed a 1000', 'c1 renewed a 999', 'expired', 'c3 created c 5', 'expired']);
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

  it('asks for a snapshot where it cannot tell which entry has gone', () => {
    expect(
      changesOf([
        ['c1', 'SADD orders a b', 'sadd'],
        ['c2', 'SPOP orders', 'spop'],
      ]),
    ).toEqual(['c1 created a', 'c1 created b', 'lost']);
  });

  it('shows neither fields nor values of a key that only * matches', () => {
    const [change] = changesOf([['c1', 'HSET orders Smith 4711', 'hset']], { exact: [], patterns: ['*'] });
    expect(change).toMatch(/^c1 created [\da-f]{8}$/);
  });
});

it('reads the escapes of MONITOR', () => {
  expect(parseMonitorLine(String.raw`17.5 [3 [::1]:50412] "SET" "gr\xc3\xb6\xc3\x9fe" "a\"b\\\n" ""`)).toEqual({
    at: 17_500,
    db: '3',
    client: '[::1]:50412',
    words: ['SET', 'größe', 'a"b\\\n', ''],
  });
});
