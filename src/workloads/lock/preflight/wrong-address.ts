/**
 * Adds a hint when the user's program crashes in its preflight because it cannot connect. Such a
 * program probably looks for its server at a default address, such as localhost:6379, instead of
 * the one in a variable such as REDIS_URL.
 */

import { CrashError } from '../../../model/errors.ts';
import type { TopologyKind } from '../../../model/topology.ts';
import { clientsOf } from '../../../servers/kinds.ts';

const NO_CONNECTION =
  /connection refused|ECONNREFUSED|(?:could not|cannot|unable to|failed to) connect/i;

/**
 * Call it only if the program has sent no byte to a server of the test. Other errors pass
 * unchanged.
 */
export const withAddressHint = (error: unknown, on: TopologyKind): unknown => {
  const variable = clientsOf(on)?.variable;
  if (!(error instanceof CrashError) || !variable) return error;
  // The `choices` of a crash are the last lines that the program printed.
  const couldNotConnect = [error.message, ...error.choices].some((line) =>
    NO_CONNECTION.test(line),
  );
  if (!couldNotConnect) return error;
  const hint = `Nothing was tested: it did not reach the servers that the test has started. Let it take their address from ${variable}.`;
  return new CrashError(error.message, error.choices, hint);
};
