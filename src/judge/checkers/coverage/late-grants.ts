/**
 * Checks that a run has really tested what a service does with a late grant. The fault holds back
 * the server's reply that grants the lock, and delivers it when the lease is over and a rival has
 * the key. A correct service does not use that grant.
 *
 * If the client times out first, the reply never arrives. That is a pass only if its timeout is
 * shorter than the lease, because it can then never see an expired grant.
 */
import type { RunState } from '../../../history/run-state.ts';
import { NEVER } from '../../../history/time-span.ts';
import { effectsOf } from '../../../model/fault-kinds.ts';
import { span } from '../../../model/phrases.ts';

/**
 * Why the run is inconclusive. Undefined unless a client gave up on a withheld grant after waiting
 * for more than a lease. A run that kills an instance is not checked.
 */
export const whyLateGrantIsUntested = ({
  entries,
  faults,
  traffic,
  lock: { lease = NEVER },
}: RunState): string | undefined => {
  if (faults.all.some(({ kind }) => effectsOf(kind).killsContender)) return undefined;
  // The queries that created a key with an expiry while replies were held back.
  const withheld = entries.all.flatMap(({ created: { exchange, what, ttl, line, at } }) => {
    const isWithheld =
      what === 'created' &&
      ttl !== undefined &&
      faults.between(line, line).some(({ kind }) => effectsOf(kind).holdsReplies);
    return exchange && isWithheld ? { ...exchange, grantedAt: at } : [];
  });
  // A reply that arrived more than a lease after its grant has tested the service. The time counts
  // from the grant, since the query itself may have been held back too.
  if (withheld.some(({ reply, grantedAt }) => reply && reply.at - grantedAt > lease)) {
    return undefined;
  }
  for (const { by, at, connection, reply } of withheld) {
    const closed = traffic
      .connectionsOf(by, at, NEVER)
      .find((event) => event.connection === connection && event.state === 'closed');
    if (!reply && closed && closed.at - at > lease) {
      return `${by} gave up waiting for its grant after ${span(at, closed.at)}, before another instance had the key. That is longer than its lease, so nothing shows whether it would use a late grant. Run it again, or give the client a timeout below the lease.`;
    }
  }
  return undefined;
};
