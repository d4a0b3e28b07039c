/** Arranges the scenarios and failovers under their groups, for `list` and for its page. */

import { FAILOVER_IDS, type FailoverId } from '../../model/failovers.ts';
import {
  fullNameOf,
  fullNameOfScenario,
  groupOf,
  LAGGING_STANDBY,
  onEachServer,
} from '../../model/name-tree.ts';
import { QUESTIONS, SITUATION_IDS, type SituationId } from '../../model/question.ts';
import type { Scenario } from '../../model/scenario.ts';

export interface TreeEntry {
  /** The shortest name that means it in every option. */
  readonly name: string;
  readonly fullName: string;
  readonly sentence: string;
  /** A plain `test` may leave it out. */
  readonly isOnRequest: boolean;
}

export interface TreeSection {
  /** Undefined for the scenarios that belong to no group. */
  readonly group: SituationId | undefined;
  readonly entries: readonly TreeEntry[];
}

const FAILOVER_SENTENCES: Readonly<Record<FailoverId, string>> = {
  killed: 'The primary is killed.',
  'slow-election': 'No primary exists for 15 s.',
  demoted: 'The primary becomes read-only, with its connections open.',
  frozen: 'The primary stops answering.',
  'frozen-with-sentinel': 'A sentinel freezes with the primary.',
  vanished: "The primary's host drops all packets.",
  'sentinels-restart': 'All sentinels restart before a failover.',
  'subscription-killed': "A subscription's cluster node is killed.",
  planned: 'An operator promotes the replica.',
  twice: 'The new primary is killed too.',
  'leader-killed': "The servers' elected leader is killed.",
  'leader-frozen': 'That leader stops answering.',
  'member-killed': "An instance's server is killed.",
  'rolling-restart': 'The servers restart in turn.',
  'quorum-lost': 'Most servers stay down until sessions expire.',
  closed: 'Connections are closed, and refused for 15 s.',
  silent: 'Open connections get no more replies.',
  'long-outage': 'The server is away for 90 s.',
};

const ONLY_IF_NAMED = 'A test has it only if you name it.';

/** When a test has the scenarios that are not always a part of it. */
export const CONDITIONS: Readonly<Record<string, string>> = {
  [onEachServer('vanished')]: ONLY_IF_NAMED,
  [onEachServer('closed')]: 'A server that can fail over gets it only if you name it.',
  [onEachServer('silent')]:
    'A server that can fail over gets it only if you name it. Any other gets it also if you name recovery.',
  [onEachServer('long-outage')]:
    'A test has it only if you name it or recovery. --outage sets its length.',
  [LAGGING_STANDBY]: `${ONLY_IF_NAMED} It needs PostgreSQL or MySQL, and a service with requests.`,
  'eviction/eviction':
    'A test has it only if you name it, or if the Redis of your compose file may evict keys.',
};

const entryOf = (short: string, fullName: string, sentence: string): TreeEntry => ({
  name: fullNameOf(short) === fullName ? short : fullName,
  fullName,
  sentence,
  isOnRequest: fullName in CONDITIONS,
});

export const treeEntriesOf = (scenarios: readonly Scenario[]): TreeEntry[] => [
  ...scenarios.map(({ name, sentence }) => entryOf(name, fullNameOfScenario(name), sentence)),
  entryOf('lagging-standby', LAGGING_STANDBY, "A database's standby lacks the last commits."),
  ...FAILOVER_IDS.map((id) => entryOf(id, onEachServer(id), FAILOVER_SENTENCES[id])),
];

/** Leaves out the groups that have none of the entries. */
export const sectionsOf = (entries: readonly TreeEntry[]): TreeSection[] =>
  [...SITUATION_IDS, undefined]
    .map((group) => ({
      group,
      entries: entries.filter(({ fullName }) => groupOf(fullName) === group),
    }))
    .filter((section) => section.entries.length > 0);

export const questionOfGroup = (group: SituationId): string =>
  group === 'recovery'
    ? 'Does each instance work again after a failover?'
    : `What if ${QUESTIONS[group]}?`;
