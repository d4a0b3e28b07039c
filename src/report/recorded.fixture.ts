/**
 * The folder of a recorded run, for tests: a server's clock jumps, and two processes hold the lock
 * at once. Later versions must still be able to read this run.
 */
import { fileURLToPath } from 'node:url';

export const RECORDED = fileURLToPath(new URL('recorded/clock-jump', import.meta.url));
