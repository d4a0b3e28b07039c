/** Says which groups and failovers a test has, once `withChosenSituations` has decoded its options. */

import { covers } from './name-tree.ts';
import { isChosen, SITUATION_IDS, type SituationId } from './question.ts';

/** The options of a test, or its stored facts. */
export interface SituationChoice {
  readonly only?: readonly string[] | undefined;
  readonly require?: readonly string[] | undefined;
  /** The failovers that `--only` and `--require` name. */
  readonly namedKinds?: readonly string[] | undefined;
  /** The whole situations in `--skip`. */
  readonly skippedSituations?: readonly string[] | undefined;
  /** Without `only`, no kind of `recovery` is left out but the skipped ones. */
  readonly recoveryKinds?: {
    readonly only?: readonly string[];
    readonly skipped: readonly string[];
  };
}

/** Whether `--only` or `--require` names this very failover. Naming its group is not enough. */
export const isKindNamed = (kind: string, { namedKinds = [] }: SituationChoice): boolean =>
  namedKinds.some((name) => covers(name, kind));

// Without the dashes, since the choice may come from a key of the configuration file.
export const LEFT_OUT_BY_ONLY = 'left out by `only` in your command or configuration';
export const LEFT_OUT_BY_SKIP = 'left out by `skip` in your command or configuration';

/** Undefined if the situation is a part of the test. */
export const whyLeftOut = (
  id: SituationId | undefined,
  { only, skippedSituations = [] }: SituationChoice,
): string | undefined => {
  if (!isChosen(id, only)) return LEFT_OUT_BY_ONLY;
  return id !== undefined && skippedSituations.includes(id) ? LEFT_OUT_BY_SKIP : undefined;
};

/** The situations that remain after `--only` and `--skip`. Undefined if neither leaves one out. */
export const remainingSituations = (choice: SituationChoice): readonly string[] | undefined =>
  choice.skippedSituations ? SITUATION_IDS.filter((id) => !whyLeftOut(id, choice)) : choice.only;
