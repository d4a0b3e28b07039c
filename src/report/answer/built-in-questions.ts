/**
 * Says which question each built-in scenario tests, on which kinds of server. A run normally stores
 * its own question. This table is for cases where only a scenario's name is known: scenarios
 * that were not run, and the migration of results.
 */
import type { Asked } from '../../model/question.ts';
import type { TopologyKind } from '../../model/topology.ts';
import rows from './built-in-questions.json' with { type: 'json' };

interface BuiltInQuestion extends Asked {
  readonly scenario: string;
  readonly on: readonly TopologyKind[];
}

/**
 * In the order of the built-in scenarios. The test beside this file derives the rows from the
 * scenarios.
 */
export const BUILT_IN_QUESTIONS = rows as readonly BuiltInQuestion[];

export const builtInQuestionsOn = (topologies: readonly string[]): BuiltInQuestion[] =>
  topologies.flatMap((topology) =>
    BUILT_IN_QUESTIONS.filter(({ on }) => on.some((kind) => kind === topology)),
  );
