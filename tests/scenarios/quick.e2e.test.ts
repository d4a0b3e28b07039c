/** One short run of a built-in lock on PostgreSQL, and one on etcd for the consensus servers. */
// @module-tag quick
import { testPairs } from './run-pairs.fixture.ts';

testPairs('quick');
