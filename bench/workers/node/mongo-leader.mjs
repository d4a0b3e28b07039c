/**
 * mongo-leader's election. Old versions cannot resign, so each candidate has its own client, and
 * leaves by closing it.
 */
import { once } from 'node:events';
import election from 'mongo-leader';
import mongodb from 'mongodb';
import { KEY, LEASE, serve, work } from './protocol.mjs';

// The timer of an old version fires once more after its client has closed. It handles no error.
process.on('unhandledRejection', (error) => {
  if (!/topology (is closed|was destroyed)/i.test(error.message)) throw error;
});

await serve(async () => {
  const client = await mongodb.MongoClient.connect(process.env.MONGODB_URI, {
    useUnifiedTopology: true,
  });
  const leader = new election.Leader(client.db('test'), { key: KEY, ttl: LEASE, wait: LEASE / 5 });
  const loss = new AbortController();
  leader.on('revoked', () => loss.abort()).on('error', console.error);
  try {
    await Promise.all([once(leader, 'elected'), leader.start?.()]);
    await work(loss.signal);
  } finally {
    leader.pause?.();
    await client.close();
  }
});
