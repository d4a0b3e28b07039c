/** Proves that a demoted server keeps its clients' connections, and refuses their writes. */

import { InfrastructureError, messageOf } from '../model/errors.ts';
import type { Millis } from '../model/time.ts';
import { FAILOVER_ERRORS } from '../model/topology.ts';
import type { FaultContext, Proof } from './fault.ts';
import { findPrimary } from './target.ts';

const CONNECT_LIMIT: Millis = 10_000;
const READ_ONLY_ERRORS = FAILOVER_ERRORS.filter(({ error }) => error === 'READONLY');

/**
 * Connects to the primary as a client does.
 * @returns the proof, which is to be called after the demotion
 */
export const prepareKeptConnection = async (
  context: FaultContext,
): Promise<() => Promise<Proof>> => {
  const { cluster, signal } = context;
  const { name } = await findPrimary(context);
  const link = cluster.links.find(({ to, ofContenders }) => ofContenders && to === name);
  if (!link) throw new InfrastructureError(`no client has a link to ${name}`);
  const probe = cluster.probe(link);
  await probe.answered(CONNECT_LIMIT, signal);
  const { connection } = probe;
  return async () => {
    await using _ = probe;
    const error = await probe.write?.().then(() => undefined, messageOf);
    const subject = `a connection to ${name} from before`;
    if (probe.connection !== connection) return { proved: false, detail: `${subject} was closed` };
    const [refusal] = READ_ONLY_ERRORS.flatMap(
      ({ pattern }) => pattern.exec(error ?? '')?.[0] ?? [],
    );
    return {
      proved: refusal !== undefined,
      detail: `${subject} gets ${refusal ?? error ?? 'no error'} for a write`,
    };
  };
};
