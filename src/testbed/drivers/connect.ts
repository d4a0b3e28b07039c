/**
 * The ways in which a contender starts the user's code. They share this module, so that a child
 * process loads them with one import: when it first needs one, or in advance if it is a spare.
 */

export { connectCustomLock } from './connect-lock.ts';
export { startWork } from './start-driver.ts';
export { startService } from './start-service.ts';
export { FIRST_ACQUIRE } from './warm-up.ts';
