/**
 * The data check: it runs a service on real servers, and stalls its writes for longer than any of
 * its timeouts. No server fails, so whatever is wrong with the data afterwards is the client's doing.
 */
import { growthOf, type Tally } from './harms.ts';
import { sendThroughStall, sendUntilConfirmed, warmPool } from './requests.ts';
import { programOf, type Row, stallOf } from './rows.ts';
import { type Role, rolesOf, type ServiceOptions, withService } from './service.ts';

/**
 * The processes of a queue are stalled one after the other. Otherwise a job that was stored without
 * a confirmation could make up for a confirmed one that the worker has lost.
 */
export type Tallies = Partial<Record<Role, Tally>>;

export const checkData = async (row: Row, options: ServiceOptions): Promise<Tallies> => {
  const { signal } = options;
  const subject = { row, program: programOf(row), roles: rolesOf(row.client), hasOwnUrl: false };
  const tallies: Tallies = {};
  await withService(subject, options, async (service) => {
    const { routes, stock, checkRunning } = service;
    const url = `${service.url}/orders`;
    await sendUntilConfirmed(url, signal, checkRunning);
    let latest = await stock(1);
    for (const [role, route] of routes) {
      const warming = await warmPool(url, route, signal);
      const before = await stock((latest.distinct ?? 0) + warming.confirmed);
      const answers = await sendThroughStall(url, route, stallOf(row.client), signal);
      latest = await stock((before.distinct ?? 0) + answers.confirmed);
      checkRunning();
      tallies[role] = { ...answers, ...growthOf(before, latest) };
    }
  });
  return tallies;
};
