import { describe, expect, it } from 'vitest';
import { readRunningServers } from './running-server.ts';

describe('--server', () => {
  it('names servers, so that --env can refer to them', () => {
    const named = (...texts: string[]) =>
      readRunningServers(texts, false).map(
        ({ other, endpoint: { host, port } }) => `${other?.name} ${host} ${port}`,
      );
    expect(named('localhost:6443')).toEqual(['server 127.0.0.1 6443']);
    expect(named('127.0.0.1:1', '[::1]:2')).toEqual(['server-1 127.0.0.1 1', 'server-2 ::1 2']);
    expect(named('mongo-1=127.0.0.1:27017', 'mongo-2=127.0.0.1:27018')).toEqual([
      'mongo-1 127.0.0.1 27017',
      'mongo-2 127.0.0.1 27018',
    ]);
  });

  it.each([
    ['127.0.0.1', /not host:port/],
    ['http://127.0.0.1:80', /not host:port/],
    ['127.0.0.1:70000', /70000 is no port/],
    ['c1=127.0.0.1:80', /c1 means something else in a run/],
    ['ledger=127.0.0.1:80', /ledger means something else/],
  ])('refuses %s', (text, why) => {
    expect(() => readRunningServers([text], true)).toThrow(why);
  });

  it('refuses two servers of one name', () => {
    expect(() => readRunningServers(['a=127.0.0.1:1', 'a=127.0.0.1:2'], false)).toThrow(
      /two servers are called a/,
    );
  });

  it.each(['192.0.2.1:6443', '127.0.0.1.example:6443', 'db.example:3306'])(
    'wants --yes for another machine: %s',
    (text) => {
      expect(() => readRunningServers([text], false)).toThrow(/not on this machine/);
      expect(readRunningServers([text], true)).toHaveLength(1);
    },
  );
});
