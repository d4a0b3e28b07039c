/**
 * A *problem* is one cause of bad news. Each part of a command hands in its problems, and
 * `judge/decision/decide.ts` turns them into the exit code.
 */

import type { Harm } from './harm.ts';

/** One place in which a problem has shown. */
export interface Sighting {
  /** A situation, a kind of failover or a pair of requests, such as `recovery/demoted`. */
  readonly where: string;
  readonly harm: Harm;
  /** The columns, tables and keys that differ. */
  readonly columns?: readonly string[];
  /** Present if the run of a scenario has shown it. */
  readonly run?: {
    readonly scenario: string;
    readonly lock: string;
    readonly topology: string;
    /** Its failures in the words of `--expect`. Empty if one of them needs no fault. */
    readonly outcomes: readonly string[];
    /** A correct lock has this limit only in some runs, so an earlier test may have missed it. */
    readonly isOccasional: boolean;
    /** It is a bug or a missing precaution of the lock, which belongs to no one situation. */
    readonly isMistakeOfLock?: true;
    /** The problem has kept the scenario from going on, so the run has not tested its situation. */
    readonly wasPrevented?: true;
  };
  /** The id of the problem that this is by itself, if it is only a symptom of the present one. */
  readonly symptom?: string;
  /** The user's reason, if it was accepted while it ran, as by `--accept`. */
  readonly excuse?: string | undefined;
}

export interface Problem {
  /** It stays the same from run to run, such as `race-7f3a` or `release:foreign-delete`. */
  readonly id: string;
  /** The id that it has in a test that learns less about it, as when its client is not recognised. */
  readonly alias?: string | undefined;
  /** The name of its bug, which `--ignore` takes. */
  readonly name?: string | undefined;
  /** A sentence without its full stop. */
  readonly title: string;
  readonly sightings: readonly Sighting[];
  /** Replaces the exit code of its harm, as with 130 after Ctrl-C. */
  readonly exitCode?: number | undefined;
  /** The command exists to find it, as `--recheck` does, so even a warning fails. */
  readonly isSought?: boolean;
}

/** The worst comes first. Only the first two keep a command from passing. */
export const PROBLEM_STATES = ['fails', 'open', 'accepted', 'note'] as const;
export type ProblemState = (typeof PROBLEM_STATES)[number];

export interface BaselineEntry {
  /** The id of the problem. An entry without one accepts any problem that has its `outcomes`. */
  readonly problem?: string;
  readonly alias?: string;
  /** It is only for people who read the file. */
  readonly title?: string;
  /** The worst harm that it accepts. Default: any. */
  readonly harm?: Harm;
  /** Default: any lock, and any servers. */
  readonly lock?: string;
  readonly topology?: string;
  /** Where it is accepted. Each is the `where` of a sighting, or any name of the tree. */
  readonly in: readonly string[];
  readonly columns?: readonly string[];
  readonly outcomes?: readonly string[];
  readonly reason: string;
  /** Such as `2026-12-21`. */
  readonly date: string;
}

export interface Baseline {
  /** It need not exist yet. */
  readonly file: string;
  readonly entries: readonly BaselineEntry[];
}

export const DEFAULT_BASELINE = 'redlock-chaos.baseline.yaml';
