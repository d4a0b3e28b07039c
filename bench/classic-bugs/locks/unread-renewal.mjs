// Nothing reads the result of a renewal.
import { extend, lock } from '../redis.mjs';

export default lock({ renew: (token) => extend(token).then(() => true) });
