/** One short run of a built-in lock on PostgreSQL, etcd, ZooKeeper and Consul. */
// @module-tag quick
import { testPairs } from './run-pairs.fixture.ts';

testPairs('quick');
