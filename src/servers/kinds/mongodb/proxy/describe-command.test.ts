import { expect, it } from 'vitest';
import { describeCommand } from './describe-command.ts';

const SECRET = 'ann@example.com';
const update = (u: object, more = {}) => ({
  update: 'Users',
  updates: [{ q: { _id: 1 }, u, ...more }],
});

it.each([
  [{ find: 'users', filter: { email: SECRET }, limit: 1 }, 'users.findOne({email: ?})'],
  [
    {
      find: 'users',
      filter: { $or: [{ a: { $in: [SECRET] } }, { a: { $in: [] } }, { b: /ann/ }] },
    },
    'users.find({$or: [{a: {$in: ?}}, {b: ?}]})',
  ],
  [{ find: 'users', filter: { owner: { [SECRET]: 1 } } }, 'users.find({owner: ?})'],
  [
    { insert: 'users', documents: [{ _id: 1, profile: { [SECRET]: 1 }, __v: 0 }] },
    'users.insertOne({profile: ?})',
  ],
  [
    update({
      $set: { 'votes.ann': 1, 'lines.2.count': 1 },
      $setOnInsert: { a: 1 },
    }),
    'Users.updateOne({_id: ?}, {$set: {votes.*: ?, lines.*: ?}})',
  ],
  [update({ name: SECRET }), 'Users.replaceOne({_id: ?}, {name: ?})'],
  [
    { findAndModify: 'jobs', query: { state: SECRET }, update: [{ $set: { by: SECRET } }] },
    'jobs.findOneAndUpdate({state: ?}, [{$set: {by: ?}}])',
  ],
  [
    { aggregate: 'users', pipeline: [{ $match: { a: SECRET } }, { $group: { _id: SECRET } }] },
    'users.aggregate([{$match: {a: ?}}, {$group: ?}])',
  ],
  [{ saslStart: 1, payload: SECRET }, 'saslStart()'],
  [{ mapReduce: 'users', map: SECRET }, 'users.mapReduce()'],
])('writes %j without its values', (command, text) => {
  const described = describeCommand(command);
  expect(described.text).toBe(text);
  expect(JSON.stringify(described)).not.toContain('ann');
});

it.each([
  [update({ $set: { 'Cart.total': 1 }, $inc: { __v: 1 } }), { writes: ['users'], sets: ['cart'] }],
  [update({ $addToSet: { 'Roles.admins': 1 } }), { addsToSets: ['roles'] }],
  [update({ $inc: { posts: 1 } }), { verb: 'UPDATE', isRelative: true }],
  [update({ $set: { a: 1 } }, { upsert: true }), { updatesOnConflict: true }],
  [
    { findAndModify: 'jobs', remove: true },
    { verb: 'DELETE', returnsRows: true },
  ],
  [
    {
      aggregate: 'a',
      pipeline: [
        { $facet: { all: [{ $lookup: { from: 'b', pipeline: [{ $unionWith: 'c' }] } }] } },
        { $count: 'n' },
      ],
    },
    { use: 'read', reads: ['a', 'b', 'c'], aggregates: true },
  ],
  [{ aggregate: 'a', pipeline: [{ $merge: 'b' }] }, { hasUnknownEffects: true }],
  [{ bulkWrite: 1 }, { use: 'unknown', hasUnknownEffects: true }],
  [{ createIndexes: 'users' }, { use: 'chatter' }],
  [{ insert: 'quota', $db: 'config' }, { unreadDatabase: 'config' }],
])('knows what %j does', (command, traits) => {
  expect(describeCommand(command).traits).toMatchObject(traits);
});

it('lists no fields for a write that may change others too', () => {
  const commands = [
    update({ name: 1 }),
    update({ $rename: { a: 'b' } }),
    update({ $set: { a: 1 } }, { upsert: true }),
  ];
  for (const command of commands) expect(describeCommand(command).traits?.sets).toBeUndefined();
});

it('gives the repetitions of a command one shape, and another command another', () => {
  const shapeOf = (command: object) => describeCommand(command).shape;
  expect(shapeOf(update({ $set: { a: 1, b: 2 } }))).toBe(shapeOf(update({ $set: { b: 3, a: 4 } })));
  expect(shapeOf(update({ $set: { a: 1 } }))).not.toBe(shapeOf(update({ $inc: { a: 1 } })));
  expect(shapeOf({ insert: 'a', documents: [{ b: 1 }] })).toBe(
    shapeOf({ insert: 'a', documents: [{ c: 1 }, { d: 1 }] }),
  );
});
