/**
 * Checks, before anything starts, that the chosen mode has what a run needs. Local mode runs the
 * servers as processes, so their programs must be installed. Docker mode runs them in containers,
 * so their images must be available.
 */

import { ARRANGEMENTS, type NodeRole, type TopologyKind } from '../model/topology.ts';
import { kindsOf } from './kinds.ts';
import type { ComposeFile } from './runtime/compose/file.ts';
import { connectEngine } from './runtime/docker/engine.ts';
import { checkThrottleCounters } from './runtime/docker/engine-kind.ts';
import { chooseImage } from './runtime/docker/images.ts';
import { localProgram } from './runtime/local/redis-program.ts';
import type { Runtime } from './runtime/runtime.ts';

export interface ModeRequirements {
  readonly topology: TopologyKind;
  /** Whether a fault needs Docker's counters of how often a server's CPU was throttled. */
  readonly counters: boolean;
  readonly compose: ComposeFile;
  /** Prints a line of progress for the user. */
  readonly say: (line: string) => void;
  readonly signal: AbortSignal;
}

/** The pending or finished look-up of each image, so that an image is looked up only once. */
const imageLookups = new Map<string, Promise<unknown>>();

/** @throws UsageError or InfrastructureError */
export const checkMode = async (
  mode: Runtime['mode'],
  { topology, counters, compose, say, signal }: ModeRequirements,
): Promise<void> => {
  const { roles } = ARRANGEMENTS[topology];
  const kinds = kindsOf(roles);
  if (mode === 'local') {
    await Promise.all(
      kinds.map((kind) => kind.check?.(roles, (name) => localProgram(name, compose.redisVersion))),
    );
    return;
  }
  if (counters) await checkThrottleCounters(await connectEngine());
  // Only optional images are checked here. Few runs need them, so they may be missing.
  for (const { image, labels } of Object.values(compose.services)) {
    const role = labels['redlock-chaos.role'] as NodeRole;
    if (!kinds.some((kind) => kind.image.optional && kind.roles.includes(role))) continue;
    const lookup =
      imageLookups.get(image) ?? chooseImage(await connectEngine(), image, say, signal);
    imageLookups.set(image, lookup);
    await lookup;
  }
};
