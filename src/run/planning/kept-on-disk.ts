/**
 * Most built-in scenarios restart Redis empty. The servers of a program that sends WAITAOF have an
 * append-only file, so what such a scenario says and expects must change for it.
 */

import { holds } from '../../model/expectation.ts';
import { faultsOf, restartsFromDisk } from '../../model/scenario.ts';
import type { ScenarioPlan } from '../workload.ts';

const SENTENCE = 'Redis restarts with its append-only file, because the lock sends WAITAOF.';

export const withKeysKeptOnDisk = <Plan extends ScenarioPlan>(plan: Plan): Plan => {
  const { scenario, story, topology, reference } = plan;
  const losesWrites = faultsOf(story).some((fault) => fault.kind === 'kill' && fault.lose);
  if (!restartsFromDisk(topology, story) || losesWrites) return plan;
  const expected = reference?.expectation;
  const expectsLoss = expected?.kind === 'violations' && expected.required.length > 0;
  const isSlowDisk = faultsOf(story).some(({ kind }) => kind === 'slow-disk');
  const sentence = isSlowDisk
    ? 'Redis is killed while its disk is slow, and the lock sends WAITAOF.'
    : SENTENCE;
  // An application's own story of `crash-restart` already expects the key to survive.
  if (!reference || !(expectsLoss || scenario.name === 'crash-restart')) return plan;
  return {
    ...plan,
    scenario: {
      ...scenario,
      sentence,
      story: `${sentence} A key that WAITAOF has confirmed survives that.`,
    },
    ...(expectsLoss && {
      reference: {
        ...reference,
        expectation: holds('WAITAOF confirms that the key is on the disk'),
      },
    }),
  };
};
