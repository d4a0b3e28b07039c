/**
 * What the test's own listeners see of one contender. It shows whether a pause or a kill has
 * reached its program.
 */
export interface ClientTraffic {
  readonly openConnections: number;
  /** Grows whenever the contender sends something. */
  readonly sent: number;
}
