/**
 * Finds the *deaf* roles of an application: those that ignore SIGTERM. Every deploy ends such a
 * role with SIGKILL, so the user gets a warning, and a trial of a deploy would only repeat that of
 * a kill.
 */

import { INSTANCES_PER_ROLE } from '../../../../model/roles.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import type { Millis } from '../../../../model/time.ts';
import type { DataBed } from '../../service/calls/data-bed.ts';

const HISTORY_LAG_LIMIT: Millis = 5_000;

/**
 * Call it when the instances are ready, and so have installed their signal handlers. With `mayEnd`,
 * the first instance of each role may end, and then starts again.
 */
export const learnDeafRoles = async (
  bed: DataBed,
  options: { readonly mayEnd: boolean },
): Promise<Pick<CallProfile, 'deafRoles'>> => {
  const examine = async (role: string, index: number) => {
    const instance = bed.instances[index * INSTANCES_PER_ROLE] as string;
    const life = bed.lifeOf(instance);
    const firstProcess = await bed.testbed.contenders.firstProcessOf(instance);
    const why = await firstProcess?.whyDeaf(options);
    // The history learns of an end a moment later, and the next trial must know of it.
    if (await firstProcess?.hasExited()) {
      await bed.until(() => bed.lifeOf(instance) !== life, HISTORY_LAG_LIMIT);
    }
    return firstProcess && why !== undefined ? [{ role, why, remedy: firstProcess.remedy }] : [];
  };
  const deaf = (await Promise.all(bed.roles.map(examine))).flat();
  for (const { role, why, remedy } of deaf) {
    bed.warn(
      `${role} ignores SIGTERM, because ${why}. Every deploy waits in vain, and then kills it in the middle of its work. ${remedy}`,
    );
  }
  const deafRoles = Object.fromEntries(deaf.map(({ role, why }) => [role, why]));
  return deaf.length > 0 ? { deafRoles } : {};
};
