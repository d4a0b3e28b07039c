/** Finds the server whose death would hit an instance hardest. */

import { grouped } from '../model/grouped.ts';
import { processOf } from '../model/incarnation.ts';
import type { RunState } from './run-state.ts';

/** The server that the last holder has asked most, or that all instances have if none has held. */
export const busiestNodeIn = ({ begin, holds, traffic }: RunState): string | undefined => {
  const holder = holds.all.at(-1)?.contender;
  const queries = traffic.all.filter(({ node }) => begin.nodes.includes(node));
  const ofHolder = queries.filter(({ by }) => holder !== undefined && by === processOf(holder));
  const byNode = [...grouped(ofHolder.length > 0 ? ofHolder : queries, ({ node }) => node)];
  return byNode.sort(([, one], [, other]) => other.length - one.length)[0]?.[0];
};
