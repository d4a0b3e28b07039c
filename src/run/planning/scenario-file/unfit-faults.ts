/**
 * Finds faults in a story that cannot act on its servers, such as a replication fault on a single
 * Redis, or a clock step aimed at a sentinel. The story has not been validated yet, so nothing is
 * assumed about its shape.
 */

import { checkFault } from '../../../faults/catalogue.ts';
import type { CheckedFault } from '../../../faults/fault.ts';
import { UsageError } from '../../../model/errors.ts';
import { isRecord } from '../../../model/is-record.ts';
import type { FaultSpec } from '../../../model/scenario.ts';
import type { TopologyKind } from '../../../model/topology.ts';
import { missingAmong } from '../abilities.ts';
import { type FileMistake, quote } from './mistakes.ts';
import { at, entriesOf, textsIn } from './raw-scenario.ts';

interface FaultInStory extends Pick<CheckedFault, 'needs'> {
  readonly path: FileMistake['path'];
  readonly spec: FaultSpec;
}

/**
 * Looks up what the fault needs from its servers. Empty for a malformed fault, which is reported
 * elsewhere.
 */
const withNeeds = (path: FileMistake['path'], value: unknown): FaultInStory[] => {
  if (!isRecord(value)) return [];
  const spec = value as FaultSpec;
  try {
    return [{ path, spec, needs: checkFault(spec).needs }];
  } catch (error) {
    if (error instanceof UsageError) return [];
    throw error;
  }
};

const faultsIn = (story: unknown): FaultInStory[] => [
  ...entriesOf(at(story, 'steps')).flatMap(([index, step]) =>
    withNeeds(['steps', index, 'inject'], at(step, 'inject')),
  ),
  ...entriesOf(at(at(story, 'random'), 'faults')).flatMap(([index, fault]) =>
    withNeeds(['random', 'faults', index], fault),
  ),
];

/**
 * Names a fault for a message. The option `lose` (the loss of data on disk) is named too, because
 * the same fault may fit without it.
 */
const inWords = ({ kind, lose }: FaultSpec): string =>
  lose === undefined ? kind : `${kind} with \`lose\``;

/** Finds faults that need an ability, such as replication, which these servers lack. */
export const unsupportedFaults = (topology: TopologyKind, story: unknown): FileMistake[] =>
  faultsIn(story).flatMap(({ path, spec, needs }) => {
    const objection = missingAmong(needs.abilities, topology);
    return objection
      ? [
          {
            path: [...path, 'kind'],
            message: `${inWords(spec)} does not fit: the scenario ${objection.why}`,
          },
        ]
      : [];
  });

/**
 * Finds faults that need a server with keys, but name a sentinel.
 * @param sentinels the names of the sentinels, and the word that stands for all of them
 */
export const misplacedSentinels = (story: unknown, sentinels: readonly string[]): FileMistake[] =>
  faultsIn(story)
    .filter(({ needs }) => needs.keyServers)
    .flatMap(({ path, spec }) =>
      // These two fields of a fault can name servers.
      ['nodes', 'to']
        .flatMap((key) => textsIn(spec[key], [...path, key]))
        .filter(([, name]) => sentinels.includes(name))
        .map(([where, name]) => ({
          path: where,
          message: `${quote(name)}: ${inWords(spec)} needs a server that stores keys, and a sentinel has none`,
        })),
    );
