/**
 * The folder of a recorded run: a node's clock jumps, and two hold the lock at once. Later versions
 * must still read it.
 */
import { fileURLToPath } from 'node:url';

export const RECORDED = fileURLToPath(new URL('recorded/clock-jump', import.meta.url));
