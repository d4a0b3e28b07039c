import { expect, it } from 'vitest';
import { clientClueIn } from './client-clue.ts';

it.each([
  ['client setinfo lib-name go-redis(billing,go1.24)', { library: 'go-redis' }],
  ['CLIENT SETINFO LIB-VER 6.2.0', { version: '6.2.0' }],
  ['CLIENT SETNAME billing', undefined],
  ['EVALSHA 3f2a 1 bull:mail:wait', { queue: 'bullmq' }],
  ['BZPOPMIN shop:mail:marker 5', { queue: 'bullmq' }],
  ['BRPOP mail mail\x06\x163 1', { queue: 'celery' }],
  ['SET vegetable celery', undefined],
])('reads %j', (command, clue) => {
  expect(clientClueIn(command.split(' '))).toEqual(clue);
});
