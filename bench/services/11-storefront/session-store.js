import session from 'express-session';
import { query, redis } from './stores.js';

/** Sessions are kept in PostgreSQL, and cached in Redis for a minute. */
export class CachedStore extends session.Store {
  get(id, done) {
    this.#load(id).then((value) => done(null, value), done);
  }

  set(id, value, done) {
    query(
      'INSERT INTO sessions (id, data) VALUES ($1, $2) ON CONFLICT (id) DO UPDATE SET data = $2',
      [id, JSON.stringify(value)],
    )
      .then(() => redis.del(`sess:${id}`))
      .then(() => done(), done);
  }

  destroy(id, done) {
    query('DELETE FROM sessions WHERE id = $1', [id])
      .then(() => redis.del(`sess:${id}`))
      .then(() => done(), done);
  }

  async #load(id) {
    const cached = await redis.get(`sess:${id}`).catch(() => null);
    if (cached) return JSON.parse(cached);
    const { rows } = await query('SELECT data FROM sessions WHERE id = $1', [id]);
    if (!rows.length) return null;
    redis.set(`sess:${id}`, JSON.stringify(rows[0].data), 'EX', 60).catch(() => {});
    return rows[0].data;
  }
}
