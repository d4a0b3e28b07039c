import { expect, it } from 'vitest';
import { connectionsInWords } from './up-command.ts';

const here = (port: number) => ({ host: '127.0.0.1', port });

it('tells how to reach each kind of server, as clients want to be told', () => {
  const sentinel = {
    sentinels: [here(5), here(6)],
    group: 'main',
    natMap: { 'redis-6:6406': here(7) },
  };
  expect(
    connectionsInWords({ independent: [here(1), here(2)], sentinel, toxiproxies: [here(8)] }),
  ).toMatchInlineSnapshot(`
    "One Redis      redis://127.0.0.1:1
    Redlock        redis://127.0.0.1:1,redis://127.0.0.1:2
    Sentinel       127.0.0.1:5,127.0.0.1:6
      master name  main
      natMap       {"redis-6:6406":{"host":"127.0.0.1","port":7}}
    Toxiproxy      http://127.0.0.1:8"
  `);
});

it('leaves out what is not there', () => {
  expect(
    connectionsInWords({
      independent: [],
      sentinel: { sentinels: [], natMap: {} },
      toxiproxies: [here(8)],
    }),
  ).toBe('Toxiproxy      http://127.0.0.1:8');
});
