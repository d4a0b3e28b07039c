/** Says which command a Redis has refused, and how to get a server that has it. */

import { isOlder } from '../../../model/clients/versions.ts';
import { list } from '../../../model/phrases.ts';
import {
  type RedisVersion,
  redisVersionIn,
  versionAsOption,
  versionInWords,
} from '../../../model/redis-version.ts';
import type { Cluster } from '../../cluster.ts';
import type { CommandRefusal } from '../../links/proxy/command-sign.ts';
import type { ClusterPlan } from '../../runtime/plan.ts';
import { RedisServer } from './server.ts';

export interface RefusingServer {
  /** Undefined if the test cannot ask the server. */
  readonly version: RedisVersion | undefined;
  /** Whether `--redis-version` can replace it. */
  readonly isBuiltIn: boolean;
}

export const refusingServerOf = (
  { lockNodes, versions }: Cluster,
  plan: ClusterPlan,
): RefusingServer => {
  // With any other server, the cluster's version of Redis is that of the ledger.
  const isKnown = lockNodes.some(({ server }) => server instanceof RedisServer);
  return {
    version: isKnown ? redisVersionIn(versions['redis']) : undefined,
    isBuiltIn: isKnown && plan.externalNodes.length === 0 && !plan.nodes.some(({ stack }) => stack),
  };
};

type FirstVersions = Partial<Record<RedisVersion['product'], string>>;

/** The first versions with some newer commands. Other commands are named too, without a version. */
const INTRODUCED: readonly (readonly [shape: RegExp, FirstVersions])[] = [
  [/^(?:DELEX|DIGEST)\b|^SET .*\bIF(?:NE|DEQ|DNE)\b/, { redis: '8.4' }],
  [/^SET .*\bIFEQ\b/, { redis: '8.4', valkey: '8.1' }],
  [/^DELIFEQ\b/, { valkey: '9.0' }],
  [/^H[GS]ETEX\b/, { redis: '8.0', valkey: '9.0' }],
  [/^H(?:P?EXPIRE|P?TTL|PERSIST)/, { redis: '7.4', valkey: '9.0' }],
  [/^WAITAOF\b/, { redis: '7.2', valkey: '7.2' }],
  [/^FUNCTION\b|^P?EXPIRE(?:AT)? /i, { redis: '7.0', valkey: '7.2' }],
];

/** A version that has the command. Undefined unless the server is known to lack it. */
const versionWith = (
  command: string,
  server: RedisVersion | undefined,
): RedisVersion | undefined => {
  const first = INTRODUCED.find(([shape]) => shape.test(command))?.[1];
  if (!first || !server) return undefined;
  const number = first[server.product];
  if (number) return isOlder(server.number, number) ? { ...server, number } : undefined;
  const product = server.product === 'redis' ? 'valkey' : 'redis';
  return { product, number: first[product] ?? '' };
};

/** Redis does not say which command of a script it has refused, so this narrows them down. */
const suspectsOf = (
  { command, calls }: CommandRefusal,
  { version }: RefusingServer,
): readonly string[] => {
  if (!calls) return [command];
  const lacking = calls.filter((call) => versionWith(call, version));
  return lacking.length > 0 ? lacking : calls;
};

const REASONS: Readonly<Record<CommandRefusal['reason'], string>> = {
  unknown: 'as unknown',
  arguments: 'because of its options or arguments',
  'no-append-only-file': 'because it keeps no append-only file',
};

const commandInWords = (refusal: CommandRefusal, server: RefusingServer): string => {
  const suspects = suspectsOf(refusal, server);
  const place = refusal.calls ? ` in the Lua ${refusal.command}` : '';
  const names = `${suspects.length > 1 ? 'one of the commands' : 'the command'} ${list(suspects)}`;
  return `${suspects.length > 0 ? names : 'a command'}${place} ${REASONS[refusal.reason]}`;
};

const adviceOn = (refusals: readonly CommandRefusal[], server: RefusingServer): string => {
  if (refusals.every(({ reason }) => reason === 'no-append-only-file')) {
    return `Start that server with --appendonly yes${server.isBuiltIn ? ', in a file for --topology-file' : ''}.`;
  }
  const [needed] = refusals
    .flatMap((refusal) => suspectsOf(refusal, server))
    .flatMap((command) => versionWith(command, server.version) ?? [])
    .sort((one, other) => (isOlder(one.number, other.number) ? 1 : -1));
  const how = server.isBuiltIn
    ? `with --redis-version${needed ? `, as in --redis-version ${versionAsOption(needed)}` : ''}`
    : 'for the server that you give the test';
  return needed
    ? `That needs ${versionInWords(needed)} or later. Choose the version of your production ${how}.`
    : `If that works in production, choose the same version ${how}. A command of a module needs a server with that module.`;
};

const MOST_NAMED = 3;

export const refusalsInWords = (
  refusals: readonly CommandRefusal[],
  server: RefusingServer,
): { readonly message: string; readonly advice: string } => {
  const who = server.version ? versionInWords(server.version) : 'Your Redis';
  const commands = refusals.slice(0, MOST_NAMED).map((refusal) => commandInWords(refusal, server));
  return {
    message: `${who} refused ${commands.join(', and ')}`,
    advice: adviceOn(refusals, server),
  };
};
