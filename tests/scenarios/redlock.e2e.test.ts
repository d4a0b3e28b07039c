/**
 * The stories on independent Redis nodes. Redlock gives each node 50 ms, which a machine with other
 * test files often misses.
 */
// @module-tag alone
import { testPairs } from './run-pairs.fixture.ts';

testPairs('redlock');
