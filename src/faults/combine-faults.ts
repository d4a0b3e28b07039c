/** Combines several faults into one, for a step that hits several servers or processes. */

import type { AimedFault, Proof } from './fault.ts';

/**
 * If several proofs fail, the detail describes the first and counts the others, since they mostly
 * fail for the same reason.
 */
export const combineProofs = async (proofs: readonly Promise<Proof>[]): Promise<Proof> => {
  const all = await Promise.all(proofs);
  const [failed, ...more] = all.filter(({ proved }) => !proved);
  if (!failed) return { proved: true, detail: all.map(({ detail }) => detail).join('; ') };
  return {
    proved: false,
    detail:
      more.length === 0 ? failed.detail : `${failed.detail}; and ${more.length} more like this`,
  };
};

export const combineFaults = (faults: readonly AimedFault[], words: string): AimedFault => ({
  targets: faults.flatMap(({ targets }) => targets),
  nodes: [...new Set(faults.flatMap(({ nodes }) => nodes))],
  words,
  async inject() {
    await Promise.all(faults.map((fault) => fault.inject()));
  },
  prove: () => combineProofs(faults.map((fault) => fault.prove())),
  async heal() {
    await Promise.all(faults.map((fault) => fault.heal()));
  },
  proveHealed: () => combineProofs(faults.map((fault) => fault.proveHealed())),
  healLimit: Math.max(...faults.map(({ healLimit = 0 }) => healLimit)),
});
