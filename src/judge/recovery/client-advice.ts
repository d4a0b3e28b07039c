/** Names the client that has kept an instance from working, and what the benchmark knows of it. */

import { failingTopologyOf } from '../../history/failover/failing-server.ts';
import type { RunState } from '../../history/run-state.ts';
import type { ClientNeed } from '../../model/clients/client-needs.ts';
import { type FailoverId, isInterruption } from '../../model/failovers.ts';
import { grouped } from '../../model/grouped.ts';
import type { FittedRemedy, RecoveryAdvice } from '../../model/stored/recovery-advice.ts';
import type { RecoveryResult } from '../../model/stored/recovery-result.ts';
import { type NeedyInstance, needyInstancesIn } from './client-need.ts';
import { cluesIn } from './connection-clues.ts';
import { fitKeepalives, fitRemedy } from './fit-remedy.ts';
import { projectEvidenceOf } from './project-evidence.ts';
import { type Candidate, recogniseClient } from './recognise-client.ts';
import {
  stuckConnectionsOf,
  untriedConnectionsOf,
  workingConnectionsOf,
} from './suspect-connections.ts';

const UNMEASURED: FittedRemedy = { remedy: { kind: 'unmeasured' } };
const UNPROVED: FittedRemedy = { remedy: { kind: 'unfit', reason: 'client' } };

const SILENT_KINDS: readonly FailoverId[] = [
  'frozen',
  'frozen-with-sentinel',
  'vanished',
  'silent',
];
const NEEDS_IN_SILENCE: readonly ClientNeed[] = ['time-out', 'renew-pool', 'watch-subscription'];

const adviceFor = (
  instance: NeedyInstance,
  { product, failover, outcome }: RecoveryResult,
  setup: string,
): RecoveryAdvice[] => {
  const { name, record, need, to } = instance;
  const { clients = [], project } = record.dependencies.get(name) ?? {};
  const dependencies = clients.filter((client) => client.product === product);
  const clues = cluesIn(record.traffic.sentBy(name, 0, to));
  const evidence = projectEvidenceOf(record, name, clues.values());
  const clientsOn = (connections: readonly number[]): Candidate[] => {
    const candidates = [...new Set(connections)].flatMap((connection) =>
      recogniseClient(clues.get(connection) ?? {}, dependencies, project?.clientsInCode),
    );
    return [...grouped(candidates, (client) => client.name).values()].map(
      (alike) => alike.find(({ isUncertain }) => !isUncertain) ?? alike[0],
    );
  };
  const keepalivesIf = (need: ClientNeed, keepalives: FittedRemedy) =>
    SILENT_KINDS.includes(failover) && NEEDS_IN_SILENCE.includes(need) && { keepalives };
  const advise = ({ id, isUnproved, ...client }: Candidate, need: ClientNeed): RecoveryAdvice => {
    if (!id || isUnproved) {
      const unfitted = id ? UNPROVED : UNMEASURED;
      return { need, client, ...unfitted, ...keepalivesIf(need, unfitted) };
    }
    const question = { client: id, setup, failover, need };
    const keepalives = keepalivesIf(need, fitKeepalives(question, evidence));
    return { need, client, ...fitRemedy(question, evidence), ...keepalives };
  };
  const unrecognised = [{ need, ...UNMEASURED, ...keepalivesIf(need, UNMEASURED) }];

  const stuck = stuckConnectionsOf(instance);
  if (stuck.length === 0) {
    // After a crash, or without any traffic, nothing shows which of several clients is at fault.
    const used = clientsOn(record.commandsOf(name, 0, record.faultAt).map((own) => own.connection));
    if (used.length === 0) return unrecognised;
    const doubt = used.length > 1 && ({ isUncertain: true } as const);
    return used.map((client) => advise({ ...client, ...doubt }, need));
  }
  const culprits = clientsOn(stuck);
  if (culprits.length === 0) return unrecognised;
  const working = clientsOn(workingConnectionsOf(instance));
  const untried = (outcome === 'recovered' ? [] : untriedConnectionsOf(instance)).flatMap((own) =>
    clientsOn([own.connection])
      .filter((client) => ![...culprits, ...working].some((other) => other.name === client.name))
      .map((client): RecoveryAdvice => ({ ...advise(client, own.need), isUntried: true })),
  );
  return [
    ...culprits.map((client) => advise(client, need)),
    ...untried.filter(({ client, remedy }) => remedy.kind === 'settings' && !client?.isUncertain),
  ];
};

const doubtOf = ({ client, isUntried }: RecoveryAdvice): number =>
  Number(client?.isUncertain === true) * 2 + Number(isUntried === true);

/** As the benchmark names it. */
const setupOf = ({ begin }: RunState, { failover }: RecoveryResult): string => {
  if (isInterruption(failover)) return 'single';
  const topology = failingTopologyOf(begin);
  return topology === 'mysql-pair' ? 'mysql' : topology;
};

/** Empty if all went well, or if no setting of a client is about what went wrong. */
export const adviceOn = (run: RunState, recovery: RecoveryResult): RecoveryAdvice[] => {
  const record = run.rollCall.afterFailover;
  if (!record || record.blindness || recovery.instances.length === 0) return [];
  const setup = setupOf(run, recovery);
  const advice = needyInstancesIn(run, record, recovery).flatMap((instance) =>
    adviceFor(instance, recovery, setup).map((one) => ({
      ...one,
      instances: [record.shownName(instance.name)],
    })),
  );
  return [...grouped(advice, ({ need, client }) => `${need} ${client?.name}`).values()].map(
    (alike) => {
      const best = alike.reduce((one, other) => (doubtOf(other) < doubtOf(one) ? other : one));
      const asCertain = alike.filter((one) => doubtOf(one) === doubtOf(best));
      return { ...best, instances: asCertain.flatMap(({ instances }) => instances) };
    },
  );
};
