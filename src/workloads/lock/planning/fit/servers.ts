/**
 * Rules that decide whether a story can run on the servers at hand. They cover servers that the
 * user runs or supplies, and Redlocks that use fewer servers than the story has.
 */

import { checkFault } from '../../../../faults/catalogue.ts';
import { needsMinority, nodeNamesIn } from '../../../../faults/target.ts';
import { plural } from '../../../../model/phrases.ts';
import { runsInContainers } from '../../../../model/roles.ts';
import { type FaultSpec, faultsOf, type Story } from '../../../../model/scenario.ts';
import { nodesNamedIn } from '../../../../run/planning/story-steps.ts';
import { forServerCount } from '../for-server-count.ts';
import type { Rule } from './rule.ts';

/**
 * External servers are the user's own running ones. Faults may hit the network and the contenders,
 * but never those servers.
 */
export const safeOnExternalServers: Rule = ({ story, topology, externalServers }) => {
  if (externalServers === undefined) return undefined;
  const forbidden =
    topology === 'other' ? 'not on servers that run already' : 'not with --infra external';
  // The number of independent servers is no setting of a server. `possibleWithServerCount` checks
  // it.
  const { independent: _, ...settings } = story.servers ?? {};
  if (Object.keys(settings).length > 0) {
    return { why: `changes settings of the servers: ${forbidden}` };
  }
  const fault = faultsOf(story).find((spec) => {
    const { needs } = checkFault(spec);
    // The fault stops or slows a server's process, or acts on its clock or its disk.
    return needs.processes || needs.processControls;
  });
  return (
    fault && { why: `has the fault ${fault.kind}, which acts on a server itself: ${forbidden}` }
  );
};

/**
 * A lock may use fewer than five independent servers, and `--own-redis` may name fewer. The story
 * must not need the missing ones.
 */
export const possibleWithServerCount: Rule = ({ story, lock, topology, externalServers }) => {
  // Undefined if neither the user nor the lock limits the number.
  const servers = externalServers ?? lock.customLock?.traits.servers;
  // Servers of an unknown kind have the user's own names, so the names `redis-N` below do not
  // apply.
  if (topology === 'other' || servers === undefined) return undefined;
  const count = plural(servers, 'server');
  const available =
    externalServers === undefined ? `this lock uses ${count}` : `--own-redis names ${count}`;
  const { independent = servers } = story.servers ?? {};
  if (independent !== servers) {
    return { why: `needs ${plural(independent, 'server')}, and ${available}` };
  }
  // The steps refer to servers by names, such as `redis-4`, or by words, such as `minority`. They
  // are checked as they will be after the story has been adapted to this number of servers.
  const selectors = nodesNamedIn(forServerCount(story, servers));
  const names = Array.from({ length: servers }, (_, index) => `redis-${index + 1}`);
  const missing = selectors.flatMap(nodeNamesIn).find((name) => !names.includes(name));
  if (missing !== undefined) return { why: `needs ${missing}, and ${available}` };
  if (servers < 3 && selectors.some(needsMinority)) {
    return { why: `needs a minority, and ${count} cannot have one` };
  }
  return undefined;
};

/** Only on a server that the test sets up can it change the settings, files, clock or network. */
const needsOurServer = (story: Story): boolean => {
  // `promoteAfter` is a setting of the provider, which is our own code.
  const { independent: _, promoteAfter: __, ...settings } = story.servers ?? {};
  const isInvasive = (spec: FaultSpec): boolean => {
    const { processControls, nodesWithOwnLinks } = checkFault(spec).needs;
    const losesDisk = spec.kind === 'kill' && spec.lose !== undefined;
    return processControls || losesDisk || nodesWithOwnLinks.length > 0;
  };
  return Object.keys(settings).length > 0 || faultsOf(story).some(isInvasive);
};

/**
 * Checks three things that the user's servers may lack:
 * - Those of a compose file do not let the test change their settings, clock or disk.
 * - A story that hits each server in turn needs several of them.
 * - A network fault for one contender needs links that only this contender uses.
 */
export const possibleOnUsersServers: Rule = ({ story, lock, topology }) => {
  const { serverNames = [], sharesLinks } = lock.customLock?.traits ?? {};
  const usesComposeFile = lock.customLock && runsInContainers(lock.customLock.source);
  if (usesComposeFile && topology !== 'other' && needsOurServer(story)) {
    return {
      why: 'changes the settings, the clock or the disk of the server, and yours stays as your compose file has it',
    };
  }
  if (story.inTurn && serverNames.length < 2) {
    return {
      why: `needs several servers of your own, and there is ${serverNames.length === 0 ? 'none' : 'only one'}`,
      inShort: 'needs several --server commands',
      hint: "Repeat --server 'COMMAND' for each member of a cluster.",
    };
  }
  const needsOwnLinks = (fault: FaultSpec): boolean =>
    checkFault(fault).needs.contenders.length > 0;
  // A server that announces the address of one link sends all its clients to that link.
  if (sharesLinks && faultsOf(story).some(needsOwnLinks)) {
    return { why: "needs a contender's own links, and with {announce} all contenders share them" };
  }
  return undefined;
};

/** By default Redis evicts nothing, so most users' locks never meet an eviction. */
export const possibleInProduction: Rule = ({
  story,
  lock: { customLock },
  wantsEviction,
  isReplay,
}) => {
  const isWanted = !customLock || wantsEviction || isReplay || customLock.traits.mayBeEvicted;
  if (isWanted || !story.needs?.includes('eviction')) return undefined;
  return {
    why: 'needs a Redis whose maxmemory-policy evicts keys',
    inShort: 'tested only with --only eviction or --require eviction',
    hint: 'If your Redis in production does that, name this scenario, or give `test` the option --require eviction.',
  };
};
