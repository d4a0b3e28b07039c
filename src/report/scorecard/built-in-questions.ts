/**
 * What the built-in scenarios ask. Results of earlier releases, and scenarios that were not run,
 * are known only by their names.
 */
import type { Asked } from '../../model/question.ts';
import type { TopologyKind } from '../../model/topology.ts';
import rows from './built-in-questions.json' with { type: 'json' };

interface BuiltInQuestion extends Asked {
  readonly scenario: string;
  readonly on: readonly TopologyKind[];
}

/** In the order of the catalogue. The test beside this file derives them from the stories. */
export const BUILT_IN_QUESTIONS = rows as readonly BuiltInQuestion[];

export const builtInQuestionsOn = (topologies: readonly string[]): BuiltInQuestion[] =>
  topologies.flatMap((topology) =>
    BUILT_IN_QUESTIONS.filter(({ on }) => on.some((kind) => kind === topology)),
  );
