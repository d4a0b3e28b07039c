/**
 * What the test's own listening sockets see of one contender. This shows whether a pause or a kill
 * has really reached its program: a paused one sends nothing, and a killed one has no connections.
 */
export interface ClientTraffic {
  readonly openConnections: number;
  /** Grows whenever the contender sends something. */
  readonly sent: number;
}
