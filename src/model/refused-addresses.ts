/** The addresses outside the test that the user's commands have tried in vain to reach. */

import { list } from './phrases.ts';
import type { RefusedAddress } from './stored/test-facts.ts';

/** The advice for a request that fails without a fault. After a refusal it would mislead. */
export const NAME_ANOTHER_REQUEST = 'name a request that can be repeated';

/** Follows "has refused", as in `to let --setup reach localhost:9000 (S3_ENDPOINT)`. */
export const refusedInWords = (refused: readonly RefusedAddress[]): string =>
  list(
    [...new Set(refused.map(({ by }) => by))].map((command) => {
      const addresses = refused
        .filter(({ by }) => by === command)
        .map(({ address, variables }) =>
          variables.length > 0 ? `${address} (${variables.join(', ')})` : address,
        );
      return `to let ${command} reach ${list(addresses)}`;
    }),
  );

export const refusalsInAnswer = (refused: readonly RefusedAddress[] = []): string[] =>
  refused.length === 0
    ? []
    : [
        `The test refused ${refusedInWords(refused)}. Work that needs such an address was not tested.`,
      ];
