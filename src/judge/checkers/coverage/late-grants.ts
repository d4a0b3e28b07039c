/**
 * A fault that holds replies back tests whether a service uses a grant that comes after its lease.
 * The test delivers it when a rival has the key. A client that has timed out by then has passed
 * only if it never waits for as long as a lease.
 */
import type { RunState } from '../../../history/run-state.ts';
import { NEVER } from '../../../history/time-span.ts';
import { effectsOf } from '../../../model/fault-kinds.ts';
import { span } from '../../../model/phrases.ts';

/** Undefined if nothing is missing. */
export const whyLateGrantIsUntested = ({
  entries,
  faults,
  traffic,
  lock: { lease = NEVER },
}: RunState): string | undefined => {
  if (faults.all.some(({ kind }) => effectsOf(kind).killsContender)) return undefined;
  const withheld = entries.all.flatMap(({ created: { exchange, what, ttl, line, at } }) => {
    const isWithheld =
      what === 'created' &&
      ttl !== undefined &&
      faults.between(line, line).some(({ kind }) => effectsOf(kind).holdsReplies);
    return exchange && isWithheld ? { ...exchange, grantedAt: at } : [];
  });
  // The request itself may have been held back, and its grant is fresh then.
  if (withheld.some(({ reply, grantedAt }) => reply && reply.at - grantedAt > lease)) {
    return undefined;
  }
  for (const { by, at, connection, reply } of withheld) {
    const closed = traffic
      .connectionsOf(by, at, NEVER)
      .find((one) => one.connection === connection && one.state === 'closed');
    if (!reply && closed && closed.at - at > lease) {
      return `${by} gave up waiting for its grant after ${span(at, closed.at)}, before a rival had the key. That is longer than its lease, so nothing shows whether it would use a late grant. Run it again, or give the client a timeout below the lease.`;
    }
  }
  return undefined;
};
