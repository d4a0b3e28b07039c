/**
 * Tells the instances of an application with several roles apart (see roles.ts). The first role
 * gets the requests, and is called *web* here whatever its name is. Every other role is a *worker*.
 *
 * The functions take only the names of the roles, since that is what a history stores. The list is
 * empty for a single command, whose two instances both count as web.
 */

import { INSTANCES_PER_ROLE, positionOf, roleIndexOf } from './roles.ts';
import { RIVAL, VICTIM } from './trial.ts';

export type RoleNames = readonly string[];

export const WEB_INSTANCES: readonly string[] = [VICTIM, RIVAL];

/** The name of the instance's role, or undefined if that role is web. */
export const workerOf = (roles: RoleNames, instance: string): string | undefined =>
  roleIndexOf(instance) > 0 ? roles[roleIndexOf(instance)] : undefined;

/** What users read: `c4` is `worker-2`. Without workers, an instance keeps its name. */
export const instanceInWords = (roles: RoleNames, instance: string): string => {
  const role = roles.length > 1 && /^c\d+$/.test(instance) && roles[roleIndexOf(instance)];
  return role ? `${role}-${(positionOf(instance) % INSTANCES_PER_ROLE) + 1}` : instance;
};
