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
import { at, below, entriesOf, fieldOf, storiesIn, textsIn } from './raw-scenario.ts';
import { misplacedSentinels, unsupportedFaults } from './unfit-faults.ts';

/** What the names in a scenario refer to. If a field is absent, its names are not checked. */
export interface KnownNames {
  readonly locks?: readonly string[];
  readonly compose?: ComposeFile;
}

type NamesWithPaths = ReturnType<typeof textsIn>;

const keysOf = (value: unknown, ...path: readonly string[]): NamesWithPaths =>
  Object.keys(isRecord(value) ? value : {}).map((key) => [[...path, key], key]);

const unknownAmong = (
  known: readonly string[],
  used: NamesWithPaths,
  describe: (name: string) => string,
): FileMistake[] =>
  used
    .filter(([, name]) => !known.includes(name))
    .map(([path, name]) => ({ path, message: describe(name) }));

const didYouMean = (name: string, known: readonly string[]): string | undefined => {
  const similar = similarName(name, known);
  return similar && `Did you mean ${similar}?`;
};

/** A scenario names locks in the list `locks`, in the keys of `expect`, and in `broken[].lock`. */
const lockNamesIn = (scenario: unknown): NamesWithPaths => [
  // A name has a path such as `['locks', 0]`. The schema already rejects anything deeper.
  ...textsIn(at(scenario, 'locks'), ['locks']).filter(([path]) => path.length <= 2),
  ...keysOf(at(scenario, 'expect'), 'expect'),
  ...entriesOf(at(scenario, 'broken')).flatMap(([index, broken]) =>
    textsIn(at(broken, 'lock'), ['broken', index, 'lock']),
  ),
];

/** The values of every field of this name in the steps and the random faults of a story. */
const valuesOf = (story: unknown, field: string): NamesWithPaths =>
  ['steps', 'random']
    .flatMap((part) => textsIn(at(story, part), [part]))
    .filter(([path]) => fieldOf(path) === field);

interface StoryNode {
  readonly name: string;
  readonly role: NodeRole;
}

/** The nodes of the compose file on which the story would run. */
const nodesFor = (topology: TopologyKind, story: unknown, compose: ComposeFile): StoryNode[] => {
  // A story may choose the number of independent Redis servers.
  const independent = at(at(story, 'servers'), 'independent');
  const services = servicesFor(compose, {
    topologies: [topology],
    ...(typeof independent === 'number' && { servers: { independent } }),
  });
  return services.map(([name, { labels }]) => ({
    name,
    role: labels['redlock-chaos.role'] as NodeRole,
  }));
};

/**
 * The selectors in the story's `nodes` fields. A story with `inTurn` is repeated for each server.
 * Its `TURN_WORDS` ("this server" and "the others") are then replaced by names, so they need no
 * check.
 */
const selectorsIn = (story: unknown): NamesWithPaths => {
  const placeholders = at(story, 'inTurn') ? TURN_WORDS : [];
  return valuesOf(story, 'nodes').filter(([, selector]) => !placeholders.includes(selector));
};

/**
 * A hint for an unknown selector that was probably meant as a word, such as `primry` for `primary`.
 */
const hintAboutWord = (selector: string, nodes: readonly StoryNode[]): string | undefined => {
  if (TURN_WORDS.includes(selector)) return 'That word needs `inTurn: true`';
  // The names of servers differ only in their last digit, so a guess among them would not help.
  const looksLikeServerName = /\d$/.test(selector);
  return looksLikeServerName ? undefined : didYouMean(selector, nodeWordsFor(nodes));
};

/**
 * Checks the three places where a story refers to servers: the selectors in `nodes`, the names in a
 * fault's `to`, and the settings of single servers (`servers.nodes`).
 */
export const wrongServers = (
  topology: TopologyKind,
  story: unknown,
  compose: ComposeFile,
): FileMistake[] => {
  const nodes = nodesFor(topology, story, compose);
  const hasEveryRole = ARRANGEMENTS[topology].roles.every((needed) =>
    nodes.some(({ role }) => role === needed),
  );
  // A missing role is a mistake of the compose file, which `checkNodes` reports.
  if (!hasEveryRole) return [];

  const allServers = nodes.map(({ name }) => name);
  // The ledger may be configured, but no fault may aim at it.
  const faultTargets = nodes.filter(({ role }) => role !== 'ledger').map(({ name }) => name);
  const sentinels = nodes.filter(({ role }) => role === 'sentinel').map(({ name }) => name);
  const onServers = `on ${topologyInWords(topology)}`;
  const noSuchServer = (
    name: string,
    hint = `The servers are ${faultTargets.join(', ')}`,
  ): string => `no server is called ${quote(name)} ${onServers}. ${hint}`;

  const selectors = selectorsIn(story);
  // Every selector but a known word counts as a name, so these include misspelt words.
  const selectedNames = selectors.filter(([, selector]) => nodeNamesIn(selector).length > 0);
  // These are known words that fit none of the servers, such as `primary` on a single Redis.
  const unmatchedWords = selectors.filter(([, selector]) => !isAvailable(selector, nodes));
  const configuredNames = keysOf(at(at(story, 'servers'), 'nodes'), 'servers', 'nodes');
  return [
    ...(sentinels.length > 0 ? misplacedSentinels(story, [...sentinels, 'sentinels']) : []),
    ...unknownAmong(faultTargets, selectedNames, (name) =>
      noSuchServer(name, hintAboutWord(name, nodes)),
    ),
    ...unmatchedWords.map(([path, word]) => ({
      path,
      message: `${quote(word)} matches no server ${onServers}`,
    })),
    ...unknownAmong(faultTargets, valuesOf(story, 'to'), noSuchServer),
    ...unknownAmong(allServers, configuredNames, noSuchServer),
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
        // The user's own servers (`other`) are not in the compose file.
        ...(compose && topology !== 'other' ? wrongServers(topology, story, compose) : []),
      ],
    ),
  ),
];
