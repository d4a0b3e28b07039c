/** What a story needs of the user's own servers: several to take turns, and links that hit one contender alone. */
import { checkFault } from '../../faults/catalogue.ts';
import { faultsOf } from '../../model/scenario.ts';
import type { Rule } from './objection.ts';

export const possibleOnUsersServers: Rule = ({ story, lock }) => {
  const { serverNames = [], sharesLinks } = lock.customLock?.traits ?? {};
  if (story.inTurn && serverNames.length < 2)
    return {
      why: `needs several servers of your own, and there is ${serverNames.length === 0 ? 'none' : 'only one'}`,
      hint: "Repeat --server 'COMMAND' for each member of a cluster.",
    };
  if (sharesLinks && faultsOf(story).some((fault) => checkFault(fault).needs.contenders.length > 0))
    return { why: "needs a contender's own links, and with {announce} all contenders share them" };
  return undefined;
};
