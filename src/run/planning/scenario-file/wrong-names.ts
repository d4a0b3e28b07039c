/**
 * Finds names in a user's scenario that this command does not know: a lock that is not built in, a
 * server that the compose file lacks, or a fault that these servers do not support. They are kept
 * apart from other mistakes, because they do no harm in a story that is not run. The scenario has
 * not been validated yet, so nothing is assumed about its shape.
 */

import { isAvailable, nodeNamesIn, nodeWordsFor } from '../../../faults/target.ts';
import { isRecord } from '../../../model/is-record.ts';
import {
  ARRANGEMENTS,
  type NodeRole,
  type TopologyKind,
  topologyInWords,
} from '../../../model/topology.ts';
import type { ComposeFile } from '../../../servers/runtime/compose/file.ts';
import { servicesFor } from '../../../servers/runtime/compose/plan-cluster.ts';
import { similarName } from '../find-by-name.ts';
import { TURN_WORDS } from '../in-turn.ts';
import { type FileMistake, quote } from './mistakes.ts';
import { at, below, entriesOf, storiesIn, textsIn } from './raw-scenario.ts';
import { misplacedSentinels, unsupportedFaults } from './unfit-faults.ts';

/** What the names in a scenario refer to. Names of a kind that is left out are not checked. */
export interface KnownNames {
  readonly locks?: readonly string[];
  readonly compose?: ComposeFile;
}

/** Names, each with its path in the file. */
type Named = ReturnType<typeof textsIn>;

const keysOf = (value: unknown, ...path: readonly string[]): Named =>
  Object.keys(isRecord(value) ? value : {}).map((key) => [[...path, key], key]);
const unknownAmong = (
  known: readonly string[],
  named: Named,
  describe: (name: string) => string,
): FileMistake[] =>
  named
    .filter(([, name]) => !known.includes(name))
    .map(([path, name]) => ({ path, message: describe(name) }));

const didYouMean = (name: string, known: readonly string[]): string | undefined => {
  const similar = similarName(name, known);
  return similar && `Did you mean ${similar}?`;
};

const lockNamesIn = (scenario: unknown): Named => [
  // A name has a path such as `locks, 0`. Anything deeper is reported as malformed elsewhere.
  ...textsIn(at(scenario, 'locks'), ['locks']).filter(([path]) => path.length <= 2),
  ...keysOf(at(scenario, 'expect'), 'expect'),
  ...entriesOf(at(scenario, 'broken')).flatMap(([index, broken]) =>
    textsIn(at(broken, 'lock'), ['broken', index, 'lock']),
  ),
];

/** Texts in the steps and random faults of a story, under this key. */
const valuesOf = (story: unknown, key: string): Named =>
  ['steps', 'random']
    .flatMap((part) => textsIn(at(story, part), [part]))
    .filter(([path]) => path.findLast((one) => typeof one === 'string') === key);

/**
 * Checks how a story refers to servers: by names such as `redis-1`, or by words such as `primary`.
 */
export const wrongServers = (
  topology: TopologyKind,
  story: unknown,
  compose: ComposeFile,
): FileMistake[] => {
  // A story may choose the number of independent Redis servers.
  const independent = at(at(story, 'servers'), 'independent');
  const services = servicesFor(compose, {
    topologies: [topology],
    ...(typeof independent === 'number' && { servers: { independent } }),
  });
  const nodes = services.map(([name, { labels }]) => ({
    name,
    role: labels['redlock-chaos.role'] as NodeRole,
  }));
  // If the compose file lacks a kind of node, the mistake is there, and is reported elsewhere.
  if (ARRANGEMENTS[topology].roles.some((wanted) => !nodes.some(({ role }) => role === wanted))) {
    return [];
  }
  const allServers = nodes.map(({ name }) => name);
  // The ledger may be configured, but no fault may aim at it.
  const faultTargets = nodes.filter(({ role }) => role !== 'ledger').map(({ name }) => name);
  const onServers = `on ${topologyInWords(topology)}`;
  // Server names differ by one digit, so the hint lists them all instead of guessing one.
  const noServer = (name: string, hint = `The servers are ${faultTargets.join(', ')}`): string =>
    `no server is called ${quote(name)} ${onServers}. ${hint}`;
  const turnWords = at(story, 'inTurn') ? TURN_WORDS : [];
  const selectors = valuesOf(story, 'nodes').filter(([, text]) => !turnWords.includes(text));
  const hintFor = (name: string): string | undefined => {
    if (TURN_WORDS.includes(name)) return 'That word needs `inTurn: true`';
    return /\d$/.test(name) ? undefined : didYouMean(name, nodeWordsFor(nodes));
  };
  const serverNames = selectors.filter(([, text]) => nodeNamesIn(text).length > 0);
  // Words that fit none of these servers, such as `primary` on a single Redis.
  const unmatchedWords = selectors.filter(([, word]) => !isAvailable(word, nodes));
  const sentinels = nodes.filter(({ role }) => role === 'sentinel').map(({ name }) => name);
  return [
    ...(sentinels.length > 0 ? misplacedSentinels(story, [...sentinels, 'sentinels']) : []),
    ...unknownAmong(faultTargets, serverNames, (name) => noServer(name, hintFor(name))),
    ...unmatchedWords.map(([path, word]) => ({
      path,
      message: `${quote(word)} matches no server ${onServers}`,
    })),
    ...unknownAmong(faultTargets, valuesOf(story, 'to'), noServer),
    ...unknownAmong(
      allServers,
      keysOf(at(at(story, 'servers'), 'nodes'), 'servers', 'nodes'),
      noServer,
    ),
  ];
};

const wrongLocks = (scenario: unknown, locks: readonly string[]): FileMistake[] =>
  unknownAmong(
    locks,
    lockNamesIn(scenario),
    (name) =>
      `no lock is called ${quote(name)}. ${didYouMean(name, locks) ?? '`npx redlock-chaos list` lists them all, and `--lock` takes a module of your own'}`,
  );

export const wrongNamesIn = (scenario: unknown, { locks, compose }: KnownNames): FileMistake[] => [
  ...(locks ? wrongLocks(scenario, locks) : []),
  ...storiesIn(scenario).flatMap(([topology, story]) =>
    below(
      ['stories', topology],
      [
        ...unsupportedFaults(topology, story),
        // The user's own servers are in no file.
        ...(compose && topology !== 'other' ? wrongServers(topology, story, compose) : []),
      ],
    ),
  ),
];
