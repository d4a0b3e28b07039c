/** Checks, before anything starts, that this machine or its engine has what a run needs. */

import { ARRANGEMENTS, type NodeRole, type TopologyKind } from '../model/topology.ts';
import { kindsOf } from './kinds.ts';
import type { ComposeFile } from './runtime/compose/file.ts';
import { connectEngine } from './runtime/docker/engine.ts';
import { checkCounters } from './runtime/docker/engine-kind.ts';
import { chooseImage } from './runtime/docker/images.ts';
import { ownProgram } from './runtime/programs.ts';
import type { Runtime } from './runtime/runtime.ts';

export interface ModeRequirements {
  readonly topology: TopologyKind;
  /** Whether a fault needs to know how often a server was throttled. */
  readonly counters: boolean;
  readonly compose: ComposeFile;
  readonly say: (line: string) => void;
  readonly signal: AbortSignal;
}

/** Each image is looked up once. */
const images = new Map<string, Promise<unknown>>();

/** @throws UsageError or InfrastructureError */
export const checkMode = async (
  mode: Runtime['mode'],
  { topology, counters, compose, say, signal }: ModeRequirements,
): Promise<void> => {
  const { roles } = ARRANGEMENTS[topology];
  const kinds = kindsOf(roles);
  if (mode === 'local') await Promise.all(kinds.map((kind) => kind.check?.(roles, ownProgram)));
  if (mode === 'local') return;
  if (counters) await checkCounters(await connectEngine());
  // An image that few runs need may be missing.
  for (const { image, labels } of Object.values(compose.services)) {
    const role = labels['redlock-chaos.role'] as NodeRole;
    if (!kinds.some((kind) => kind.image.optional && kind.roles.includes(role))) continue;
    const chosen = images.get(image) ?? chooseImage(await connectEngine(), image, say, signal);
    images.set(image, chosen);
    await chosen;
  }
};
