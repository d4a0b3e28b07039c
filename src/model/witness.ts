/** What a trial of a failover must have seen, so that its correct data counts as a pass. */

/** Each text follows "because". */
export const WITNESSES = {
  'followed-up': 'the next request met the forgotten write, and ended without an error',
  repaired: 'the application put back a forgotten key whose loss does harm',
  'not-confirmed': 'the request was not confirmed while the replica lagged',
  'nothing-written': 'the request wrote nothing to the server whose replica lagged',
  'got-in': 'the other request got to the data while the write of the old holder was held back',
  'kept-out': 'the other request kept trying, and was kept out for the whole fault',
  'new-leader': "an instance got the leader's lock from the new primary",
  'idle-task':
    "an instance got a task's lock from the new primary. The request gave that task no work, so only an invariant could have failed",
} as const;

export type Witness = keyof typeof WITNESSES;
export const WITNESS_NAMES = Object.keys(WITNESSES) as [Witness, ...Witness[]];
