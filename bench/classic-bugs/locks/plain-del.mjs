// The release does not check whose key it deletes.
import { KEY, lock, redis } from '../redis.mjs';

export default lock({ release: () => redis.del(KEY) });
