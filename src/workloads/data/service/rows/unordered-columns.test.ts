import { expect, it } from 'vitest';
import { UnorderedColumns } from './unordered-columns.ts';

it('sorts only the arrays of a column to which a query has added as to a set', () => {
  const columns = new UnorderedColumns();
  columns.see({ target: 'rooms', addsToSets: ['memberids', 'roles'] });
  const row = { memberIds: '["b","a"]', roles: '{"admins":[2,1]}', queue: '["b","a"]' };
  const changes = { table: 'rooms', key: [], added: [row], removed: [{ memberIds: '[oops' }] };
  expect(columns.sorted(changes)).toMatchObject({
    added: [{ memberIds: '["a","b"]', roles: '{"admins":[1,2]}', queue: '["b","a"]' }],
    removed: [{ memberIds: '[oops' }],
  });
  expect(columns.sorted({ ...changes, table: 'teams' }).added).toEqual([row]);
});
