/** Proves that a demoted Redis keeps its clients' connections, and refuses their writes. */

import { InfrastructureError, messageOf } from '../model/errors.ts';
import type { Millis } from '../model/time.ts';
import type { FaultContext, Proof } from './fault.ts';
import { findPrimary } from './target.ts';

const CONNECT_LIMIT: Millis = 10_000;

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
    const proved = error?.includes('READONLY') === true;
    return {
      proved,
      detail: `${subject} gets ${proved ? 'READONLY' : (error ?? 'no error')} for a write`,
    };
  };
};
