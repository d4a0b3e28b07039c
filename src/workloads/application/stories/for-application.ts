/**
 * Chooses the story of a built-in scenario for an application, whose copies the test cannot direct.
 */

import { applicationOf } from '../../../model/custom-lock.ts';
import type { LockDefinition } from '../../../model/lock.ts';
import { type Objection, UnfitError } from '../../../model/objection.ts';
import type { Scenario, Story } from '../../../model/scenario.ts';
import type { TopologyKind } from '../../../model/topology.ts';
import type { Overrides } from '../../../run/planning/overrides.ts';
import { APPLICATION_STORIES } from './application-stories.ts';
import { slowCopyStory } from './slow-copy.ts';

export interface ApplicationStory {
  readonly topology: TopologyKind;
  readonly story: Story;
}

const NEEDS_PROGRAM: Objection = {
  why: 'must decide when each copy asks for the lock, and an application decides that itself. Test its lock in a small program too',
  inShort: 'needs the lock in a small program (see `init`)',
};

/**
 * The story, or the reason why there is none. A single server starts sooner than several, so it is
 * used where it will do.
 */
const ownStoryOf = (
  { name }: Scenario,
  lock: LockDefinition,
): ApplicationStory | Objection | undefined => {
  const application = applicationOf(lock.customLock?.traits);
  for (const topology of lock.topologies.toReversed()) {
    const story =
      application &&
      (APPLICATION_STORIES[name]?.(application, topology) ?? slowCopyStory(name, application));
    if (story !== undefined) return 'why' in story ? story : { topology, story };
  }
  return undefined;
};

/**
 * Whether the lock is an application, and the scenario has a story for applications on its servers.
 */
export const asksApplication = (scenario: Scenario, lock: LockDefinition): boolean =>
  ownStoryOf(scenario, lock) !== undefined;

/**
 * Undefined if the scenario's usual story is to be adapted. For an application that is done only if
 * the user has named the scenario, since such a run often proves nothing.
 * @throws UsageError if the application cannot be asked this
 */
export const applicationStoryOf = (
  scenario: Scenario,
  lock: LockDefinition,
  chosen: Overrides['chosen'],
): ApplicationStory | undefined => {
  const application = applicationOf(lock.customLock?.traits);
  if (!application || chosen === undefined) return undefined;
  const own = ownStoryOf(scenario, lock);
  if (own && 'story' in own) return own;
  if (chosen === 'by-name' && (own === undefined || !application.callsWork)) return undefined;
  throw new UnfitError(scenario.name, own ?? NEEDS_PROGRAM);
};
