/**
 * Classifies a Redis command by its shape, such as `SET NX`, in the same words as an SQL query. The
 * keys that it uses are recorded beside its traits.
 */

import type { QueryTraits, QueryUse } from '../../model/query-traits.ts';

const USES: readonly (readonly [QueryUse, RegExp])[] = [
  ['commit', /^EXEC$/],
  ['control', /^(?:MULTI|DISCARD|UNWATCH)$/],
  ['chatter', /^(?:PING|RESET|SELECT|AUTH|HELLO|INFO|QUIT|ECHO|ROLE)$/],
  ['chatter', /^(?:CLIENT|COMMAND|CONFIG|CLUSTER|SCRIPT)\b/],
  [
    'read',
    /^(?:[HM]*GET(?:ALL)?|H?EXISTS|P?TTL|TYPE|WATCH|\w+(?:LEN|CARD)|SISMEMBER|SMEMBERS|[LZ]RANGE\w*|ZSCORE|\w*SUBSCRIBE)$/,
  ],
  ['write', /^(?:[HMP]*SET|H?INCR|DECR|H?DEL\b|UNLINK|[LR]PUSH|[LRS]POP|[SXZ]ADD|[LSZ]REM|APPEND)/],
];

export const classifyCommand = (shape: string): QueryTraits => ({
  use: USES.find(([, pattern]) => pattern.test(shape))?.[0] ?? 'unknown',
  verb: shape.split(' ', 1)[0] ?? shape,
  ...(/^SET ?NX/.test(shape) && { takesLock: 'key' }),
  ...(shape === 'MULTI' && { transaction: 'begin' }),
  ...(shape === 'DISCARD' && { transaction: 'rollback' }),
});
