/** On external servers, faults may hit only links and contenders. */
import { checkFault } from '../../faults/catalogue.ts';
import { faultsOf } from '../../model/scenario.ts';
import type { Rule } from './objection.ts';

export const safeOnExternalServers: Rule = ({ story, topology, externalServers }) => {
  if (externalServers === undefined) return undefined;
  const not = topology === 'other' ? 'not on servers that run already' : 'not with --infra external';
  const { independent: _, ...settings } = story.servers ?? {};
  if (Object.keys(settings).length > 0) return { why: `changes settings of the servers: ${not}` };
  const fault = faultsOf(story).find((one) => {
    const { needs } = checkFault(one);
    return needs.processes || needs.processControls;
  });
  return fault && { why: `has the fault ${fault.kind}, which acts on a server itself: ${not}` };
};
