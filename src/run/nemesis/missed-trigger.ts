/** Explains why the trigger of a step has not come. It names only a cause that the history shows. */

import { type Entry, expiryOf, storedEndOf } from '../../history/entries.ts';
import type { RunState } from '../../history/run-state.ts';
import { NEVER } from '../../history/time-span.ts';
import type { Trigger } from '../../model/scenario.ts';
import type { Nanos } from '../../model/time.ts';

const neverExpires = (entry: Entry): boolean =>
  expiryOf(entry) === NEVER && !entry.created.ephemeral && storedEndOf(entry) === undefined;

/** A sentence without its full stop, or undefined if there is nothing to say about this wait. */
export const whyTriggerMissed = (
  trigger: Trigger,
  { key, from, to }: { readonly key: string; readonly from: Nanos; readonly to: Nanos },
  { begin, entries, pauses }: RunState,
): string | undefined => {
  if (trigger.on === 'key' && trigger.state === 'absent') {
    const owner = entries.ofKey(key, to).find(neverExpires)?.owner;
    if (owner !== undefined) return `${owner} had set ${key} without an expiry`;
  }
  // No fault stops the proxy, whereas the pause of a contender may be the test's own doing.
  if (pauses.starvedProxy(from, to)) {
    return 'The machine was too busy to pass the queries on in time';
  }
  return begin.isOwnScenario ? 'Check its `when`, or raise its `limit`' : undefined;
};
