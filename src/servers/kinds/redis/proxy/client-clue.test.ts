import { expect, it } from 'vitest';
import { clientClueIn } from './client-clue.ts';

it.each([
  ['client setinfo lib-name go-redis(billing,go1.24)', { library: 'go-redis' }],
  ['CLIENT SETINFO LIB-VER 6.2.0', { version: '6.2.0' }],
  ['CLIENT SETNAME billing', undefined],
  ['EVALSHA 3f2a 1 bull:mail:wait', { layer: 'bull-or-bullmq' }],
  ['EVALSHA 3f2a 2 bull:mail:wait bull:mail:meta-paused', { layer: 'bull' }],
  ['BZPOPMIN shop:mail:marker 5', { layer: 'bullmq' }],
  ['BRPOP mail mail\x06\x163 1', { layer: 'celery' }],
  ['SETEX celery-task-meta-7 60 {}', { layer: 'celery-results' }],
  ['RPUSH rq:queue:mail 7', { layer: 'rq' }],
  ['SUBSCRIBE asynq:cancel', { layer: 'asynq' }],
  ['GET :1:price', { layer: 'django' }],
  ['SET shop:1:price \x80\x05K', { layer: 'django' }],
  ['SET user:1:name Ada', undefined],
  ['SET vegetable celery', undefined],
])('reads %j', (command, clue) => {
  expect(clientClueIn(command.split(' '))).toEqual(clue);
});
