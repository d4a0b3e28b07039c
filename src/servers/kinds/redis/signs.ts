import type { Signs } from '../../signs.ts';

export const redisSigns: Signs = {
  scheme: /^(redis|valkey)s?$/,
  rareScheme: /^(redis|valkey)(cache|\+(socket|unix|tls|ssl))$/,
  programs: ['redis-server', 'redis-stack-server', 'valkey-server', 'keydb-server', 'dragonfly'],
  word: /(^|_)(REDIS(CLOUD|TOGO)?|VALKEY)(_|HOST)/i,
  image: /^(redis(mod|json|earch)?|valkey|keydb|dragonfly(db)?)\d*$/,
  server: /\b(redis|valkey|keydb)(-stack)?-server\b/,
  client: /\b(redis|valkey|keydb)-(cli|benchmark)\b/,
  port: 6379,
  portVariables: ['REDIS_PORT_NUMBER', 'VALKEY_PORT_NUMBER'],
};
