/**
 * Explains requests that the user has given and that will not be sent. Only `test` races several
 * requests, and only if it checks the data.
 */

import { RedlockChaosError } from '../../model/errors.ts';
import { checksData, type ServiceOptions } from '../../model/service.ts';

/** The notice for a command that races nothing. Undefined unless `--load` is repeated. */
export const unusedLoadsNotice = (options: ServiceOptions): string | undefined => {
  const { requests = [], load, verifySerial } = options;
  if (load === undefined || requests.length < 2 || verifySerial) return undefined;
  const remedy = checksData(options)
    ? 'use `redlock-chaos test`'
    : 'use `redlock-chaos test` with --verify-serial, or with an invariant (--verify-sql or --verify)';
  return `--load is given ${requests.length} times, and only the last is used (${requests.at(-1)?.name}). To race them against each other, ${remedy}.`;
};

/**
 * Extends an error that asks for `--load`, for a user whose configuration file already has
 * requests. Other errors are returned unchanged.
 */
export const withUnsentRequests = (error: unknown): unknown => {
  if (!(error instanceof RedlockChaosError) || error.suggests !== '--load') return error;
  return error.withHint(
    `${error.hint} The requests of the configuration file are sent only by \`redlock-chaos test\`, which also sets PORT.`,
  );
};
