/** Names the client that has kept an instance from working, and what the benchmark knows of it. */

import { failingTopologyOf } from '../../history/failover/failing-server.ts';
import type { RunState } from '../../history/run-state.ts';
import { remedyFor } from '../../model/clients/remedy.ts';
import { isInterruption } from '../../model/failovers.ts';
import { grouped } from '../../model/grouped.ts';
import type { RecoveryResult } from '../../model/recovery.ts';
import type { ClientClue, RecoveryAdvice } from '../../model/recovery-advice.ts';
import { type NeedyInstance, needyInstancesIn } from './client-need.ts';
import { troubleOf } from './command-trouble.ts';
import { type Candidate, recogniseClient } from './recognise-client.ts';

const UNMEASURED = { kind: 'unmeasured' } as const;

/** The connections that still fail or hang at the end, or that have stayed open since they did. */
const stuckConnectionsOf = (instance: NeedyInstance): number[] => {
  const { record, need, from, latelyFrom, to } = instance;
  if (need === 'stay-up') return [];
  const lately = Math.max(latelyFrom, (from + to) / 2);
  return troubleOf(instance)
    .filter(({ command, ...trouble }) => {
      const staysBehind =
        record.servers.formerPrimaries.includes(command.node) &&
        record.traffic.staysConnected(command, to);
      return trouble.from <= to && (trouble.to >= lately || staysBehind);
    })
    .map(({ command }) => command.connection);
};

const clientsOf = (instance: NeedyInstance, product: string | undefined): Candidate[] => {
  const { name, record, to } = instance;
  const dependencies = (record.dependencies.get(name) ?? []).filter(
    (client) => client.product === product,
  );
  const clues = new Map<number, ClientClue>();
  for (const { connection, client } of record.traffic.sentBy(name, 0, to)) {
    if (client) clues.set(connection, { ...clues.get(connection), ...client });
  }
  const stuck = stuckConnectionsOf(instance);
  const used = record.commandsOf(name, 0, record.faultAt).map(({ connection }) => connection);
  const candidates = [...new Set(stuck.length > 0 ? stuck : used)].flatMap((connection) =>
    recogniseClient(clues.get(connection) ?? {}, dependencies),
  );
  const clients = [...grouped(candidates, (client) => client.name).values()].map(
    (alike) => alike.find(({ isUncertain }) => !isUncertain) ?? alike[0],
  );
  // After a crash, or without any traffic, nothing shows which of several clients is at fault.
  const isAmbiguous = stuck.length === 0 && clients.length > 1;
  return isAmbiguous ? clients.map((client) => ({ ...client, isUncertain: true })) : clients;
};

/** Empty if all went well, or if no setting of a client is about what went wrong. */
export const adviceOn = (run: RunState, recovery: RecoveryResult): RecoveryAdvice[] => {
  const record = run.rollCall.afterFailover;
  if (!record || record.blindness || recovery.instances.length === 0) return [];
  const setup = isInterruption(recovery.failover) ? 'single' : failingTopologyOf(run.begin);
  const advice = needyInstancesIn(run, record, recovery).flatMap((instance): RecoveryAdvice[] => {
    const { need } = instance;
    const clients = clientsOf(instance, recovery.product);
    if (clients.length === 0) return [{ need, remedy: UNMEASURED }];
    return clients.map(({ id, ...client }) => ({
      need,
      client,
      remedy: id ? remedyFor(id, setup, recovery.failover) : UNMEASURED,
    }));
  });
  return [...grouped(advice, ({ need, client }) => `${need} ${client?.name}`).values()].map(
    (alike) => alike.find(({ client }) => !client?.isUncertain) ?? alike[0],
  );
};
