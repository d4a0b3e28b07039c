import { expect, it } from 'vitest';
import { serversAmong } from './dependencies.ts';

it.each([
  'arq',
  'saq',
  'flask-rq2',
  'django_rq',
  'django-cacheops',
  'celery-redbeat',
  'aioredis',
  '@nestjs/bullmq',
  '@keyv/redis',
  '@socket.io/redis-adapter',
  'sidekiq-cron',
  'spring-boot-starter-data-redis-reactive',
])('knows that %s needs Redis', (name) => {
  expect(serversAmong([name]).hasRedis).toBe(true);
});

it.each([
  'celery',
  'fakeredis',
  'ioredis-mock',
  '@upstash/redis',
  'pyarrow',
  'bullet',
  'redistribute',
  'redlock-chaos',
])('takes %s for no sign of Redis', (name) => {
  expect(serversAmong([name]).hasRedis).toBe(false);
});
