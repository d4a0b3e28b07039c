/**
 * Whether this machine has the server programs that a built-in lock needs, so that a test can be
 * skipped without them.
 */

import { ARRANGEMENTS } from '../../model/topology.ts';
import { kindsOf } from '../../servers/kinds.ts';
import { findProgram } from '../../servers/runtime/programs.ts';
import { LOCKS } from './catalogue.ts';

export const hasServersFor = (lock: string): boolean => {
  const topologies = LOCKS.find(({ name }) => name === lock)?.topologies ?? [];
  try {
    for (const { image } of kindsOf(topologies.flatMap((kind) => ARRANGEMENTS[kind].roles))) {
      findProgram(image.program);
    }
    return true;
  } catch {
    return false;
  }
};
