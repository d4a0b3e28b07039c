import { expect, it } from 'vitest';
import type { EventOf } from '../../model/event.ts';
import { classifyCommand } from './classify-command.ts';
import { createTraitsReader } from './classify-other.ts';

it.each(['HKEYS', 'HVALS', 'LINDEX', 'ZCOUNT', 'ZREVRANGE', 'SCAN', 'XRANGE', 'XREAD'])(
  'takes %s for a read, except in the line of an older version',
  (shape) => {
    expect(classifyCommand(shape).use).toBe('read');
    const olderLine = { shape, text: shape, topic: 'lock' } as EventOf<'request'>;
    expect(createTraitsReader()(olderLine).use).toBe('unknown');
  },
);

it('takes no command that may write for a read', () => {
  const shapes = ['ZRANGESTORE', 'SINTERSTORE', 'XREADGROUP', 'GETDEL', 'GETEX', 'SORT'];
  expect(shapes.filter((shape) => classifyCommand(shape).use === 'read')).toEqual([]);
});

it.each(['READONLY', 'READWRITE', 'ASKING'])('does not take %s for work', (shape) => {
  expect(classifyCommand(shape).use).toBe('chatter');
});
