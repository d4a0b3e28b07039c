/**
 * Finds the roles of an application that ignore SIGTERM. Every deploy ends such a role with
 * SIGKILL, so the user gets a warning, and a trial of a deploy would only repeat that of a kill.
 */

import type { CallProfile } from '../../../model/data.ts';
import { INSTANCES_PER_ROLE } from '../../../model/roles.ts';
import type { DataBed } from '../calls/data-bed.ts';

/** Call it when the instances are ready, and so have installed their signal handlers. */
export const learnDeafRoles = async (bed: DataBed): Promise<Pick<CallProfile, 'deafRoles'>> => {
  const deafRoles: [string, string][] = [];
  for (const [index, role] of bed.roles.entries()) {
    const instance = bed.instances[index * INSTANCES_PER_ROLE] as string;
    const firstProcess = await bed.testbed.contenders.firstProcessOf(instance);
    const why = await firstProcess?.whyDeaf();
    if (!firstProcess || why === undefined) continue;
    deafRoles.push([role, why]);
    bed.warn(
      `${role} ignores SIGTERM, because ${why}. Every deploy waits in vain, and then kills it in the middle of its work. ${firstProcess.remedy}`,
    );
  }
  return deafRoles.length > 0 ? { deafRoles: Object.fromEntries(deafRoles) } : {};
};
