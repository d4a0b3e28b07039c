/**
 * The logic of `redlock-chaos merge`. `--shard 2/4` runs one part of a command, and its report also
 * lists which part runs what. This file joins the parts into one list of runs. It skips parts that
 * are duplicates or belong to another command, and names every run that is missing, so that a lost
 * part cannot look like a pass.
 */

import { CALLS_IN_TURN } from '../../model/data.ts';
import { EXIT } from '../../model/errors.ts';
import { grouped } from '../../model/grouped.ts';
import { plural } from '../../model/phrases.ts';
import { joinedRecordings } from '../../model/recording.ts';
import { RECOVERY_PREFIX } from '../../model/recovery.ts';
import { optionDifference, type Shard, type SharedRun } from '../../model/shard.ts';
import type { DataFacts } from '../../model/stored/data-facts.ts';
import type { RecoveryFacts } from '../../model/stored/recovery-facts.ts';
import type { TestFacts } from '../../model/stored/test-facts.ts';
import {
  DATA_PREFIX,
  faultsOfAllRoles,
  joinedFaults,
  joinedPairs,
  joinedRoles,
  joinedSerialFacts,
  SWEEP_PREFIX,
  slowestOf,
} from '../../model/test-facts.ts';
import type { Runs } from '../report.ts';
import { titleOf, titlesOf } from './run-in-words.ts';

/** The JSON report of one `run --shard`. */
export interface ShardReport extends Runs {
  readonly shard: Shard;
  /** The file that it was read from. */
  readonly file: string;
}

export interface MergedRuns
  extends Pick<Runs, 'runs' | 'skipped' | 'test' | 'baseline' | 'occasional'>,
    Pick<Shard, 'options'> {
  /** Why the merged report is incomplete, one sentence for each problem. */
  readonly troubles: readonly string[];
}

const keyOf = ({ scenario, lock, trial }: Pick<SharedRun, 'scenario' | 'lock' | 'trial'>): string =>
  JSON.stringify([scenario, lock, trial]);

/** A fingerprint that is equal for all parts of one command. */
const commandKey = ({ version, test, shard: { total, options, runs } }: ShardReport): string =>
  JSON.stringify([
    version,
    test?.required,
    test?.ignored,
    total,
    Object.entries(options).sort(),
    runs.map((run) => [keyOf(run), run.shard]),
  ]);

/** Why a part belongs to another command: the first difference. */
const firstDifference = (part: ShardReport, reference: ShardReport): string => {
  if (part.version !== reference.version) {
    return `it is of version ${part.version}, and the others are of ${reference.version}`;
  }
  if (Boolean(part.test) !== Boolean(reference.test))
    return 'parts of `run` and of `test` do not go together';
  const rulesOf = ({ test }: ShardReport): string =>
    JSON.stringify([test?.required, test?.ignored]);
  if (rulesOf(part) !== rulesOf(reference)) {
    return 'its --require or --ignore differs from that of the others';
  }
  const shard = part.shard;
  const referenceShard = reference.shard;
  if (shard.total !== referenceShard.total) {
    return `it is one of ${shard.total} parts, and the others are of ${referenceShard.total}`;
  }
  const difference = optionDifference(shard.options, referenceShard.options);
  if (difference !== undefined) return difference;
  const known = new Set(referenceShard.runs.map(keyOf));
  const stray = shard.runs.find((run) => !known.has(keyOf(run)));
  return stray
    ? `its command runs ${titleOf(stray)}, and that of the others does not`
    : 'its command does not run all that the others do';
};

const skippedInWords = ({ runs }: ShardReport): string => {
  const violations = runs.filter(({ exitCode }) => exitCode === EXIT.violated).length;
  return `It is skipped${violations > 0 ? `, with ${plural(violations, 'violation')} in it` : ''}.`;
};

/**
 * Keeps the parts of the command that has the most files, without duplicates. `troubles` says why
 * each other file is skipped.
 */
const partsOfOneCommand = (
  parts: readonly ShardReport[],
): { readonly partsOfCommand: readonly ShardReport[]; readonly troubles: readonly string[] } => {
  const [largestGroup = []]: readonly (readonly ShardReport[])[] = [
    ...grouped(parts, commandKey).values(),
  ].toSorted((first, second) => second.length - first.length);
  const partsOfCommand = largestGroup.filter(
    (part, at) => largestGroup.findIndex(({ shard }) => shard.index === part.shard.index) === at,
  );
  const troubles = parts.flatMap((part) => {
    if (partsOfCommand.includes(part)) return [];
    const duplicateOf = largestGroup.includes(part)
      ? partsOfCommand.find(({ shard }) => shard.index === part.shard.index)
      : undefined;
    const why = duplicateOf
      ? `part ${part.shard.index} is there twice, also as ${duplicateOf.file}`
      : `of another command: ${largestGroup[0] ? firstDifference(part, largestGroup[0]) : ''}`;
    return [`${part.file}: ${why}. ${skippedInWords(part)}`];
  });
  return { partsOfCommand, troubles };
};

/** Names the runs that a part should have made, and did not. */
const missingRunsInWords = (
  shard: number,
  { total }: Shard,
  part: ShardReport | undefined,
  absent: readonly SharedRun[],
): string[] => {
  const partName = `part ${shard} of ${total}`;
  // A part of `test` may have only trials, which no part can list in advance.
  const share = absent.length > 0 ? titlesOf(absent) : 'its share of the trials';
  if (!part) return [`Part ${shard} of ${total} is missing, and with it ${share}.`];
  const notRun = absent.length > 0 ? ` Not run: ${titlesOf(absent)}.` : '';
  if (part.failure !== undefined) {
    return [`${part.file}, ${partName}: ${part.failure.replace(/\.$/, '')}.${notRun}`];
  }
  return notRun === ''
    ? []
    : [`${part.file}, ${partName}: not all of its runs are there.${notRun}`];
};

/**
 * The trials are divided among the parts, so they add up. `requests` and `leftOut` count the
 * queries of the one lock, so they do not.
 */
const joinSweeps = (first: TestFacts['sweep'], second: TestFacts['sweep']): TestFacts['sweep'] => {
  const leftOut = Math.max(first.leftOut ?? 0, second.leftOut ?? 0);
  const slowest = slowestOf([first.slowest, second.slowest]);
  return {
    ...first,
    ...second,
    ...(slowest && { slowest }),
    // A part whose sweep did not begin has 0 here. The minimum keeps that 0, to show that a share
    // is missing.
    requests: Math.min(first.requests, second.requests),
    ...(leftOut > 0 && { leftOut }),
    trials: first.trials + second.trials,
    tried: first.tried + second.tried,
  };
};

/**
 * The pairs of requests whose trials were all made. If the test has several pairs, each part gets
 * whole pairs, so their lists add up. The trials of a single pair are divided, so both parts must
 * have finished it.
 */
const searchedIn = (first: DataFacts, second: DataFacts, kind: 'race' | 'fault'): string[] => {
  const [ofFirst = [], ofSecond = []] = [first, second].map(({ searched }) => searched?.[kind]);
  return first.pairs
    ? [...ofFirst, ...ofSecond]
    : ofFirst.filter((pair) => ofSecond.includes(pair));
};

/** Adds up two shares of the trials that check an application's data. */
const joinData = (first: DataFacts, second: DataFacts): DataFacts => {
  const warnings = [...new Set([...(first.warnings ?? []), ...(second.warnings ?? [])])];
  const seenOnce = [...(first.seenOnce ?? []), ...(second.seenOnce ?? [])];
  const occurrences = [first, second].flatMap((part) => part.occurrences ?? []);
  const roles = first.roles && joinedRoles(first.roles, second.roles ?? []);
  return {
    ...second,
    ...first,
    faults: roles ? faultsOfAllRoles(roles) : joinedFaults(first.faults, second.faults),
    ...(roles && { roles }),
    ...(first.pairs && second.pairs && { pairs: joinedPairs(first.pairs, second.pairs) }),
    ...(first.recording &&
      second.recording && { recording: joinedRecordings(first.recording, second.recording) }),
    ...(first.serial && { serial: joinedSerialFacts(first.serial, second.serial) }),
    ...(warnings.length > 0 && { warnings }),
    ...(seenOnce.length > 0 && { seenOnce }),
    ...(occurrences.length > 0 && { occurrences }),
    ...(first.searched && {
      searched: {
        race: searchedIn(first, second, 'race'),
        fault: searchedIn(first, second, 'fault'),
      },
    }),
  };
};

/** A part that ran out of time without a measured pace needs at least its time limit. */
const leastTimeOf = ({ timeNeeded, timeLimit = 0 }: TestFacts): number =>
  timeNeeded?.millis ?? timeLimit;

/** Each part plays its share of the failovers. One that was left to no part counts as unfinished. */
const joinRecoveries = (first: RecoveryFacts, second: RecoveryFacts): RecoveryFacts => {
  const byFailover = grouped([...first.untried, ...second.untried], ({ failover }) => failover);
  const ofAllParts = first.ofAllParts ?? second.ofAllParts;
  const unconfirmed = [first, second].flatMap((part) => part.unconfirmed ?? []);
  const troubleInChains = [first, second].flatMap((part) => part.troubleInChains ?? []);
  const recorded = first.recorded ?? second.recorded;
  const vanishing = first.vanishing ?? second.vanishing;
  return {
    ...(vanishing && { vanishing }),
    ...(recorded && { recorded }),
    ...(troubleInChains.length > 0 && { troubleInChains }),
    ...(ofAllParts && { ofAllParts }),
    ...(unconfirmed.length > 0 && { unconfirmed }),
    planned: (ofAllParts ?? []).filter((name) => !byFailover.has(name)),
    untried: [...byFailover.values()].map(([entry]) => entry),
  };
};

const joinTests = (first: TestFacts, second: TestFacts): TestFacts => {
  // The parts run side by side, so the slowest decides which `--for` is enough. Its times belong
  // together, and are not mixed with those of another.
  const slowest = leastTimeOf(second) > leastTimeOf(first) ? second : first;
  const { timeLimit: _, timeSpent: __, timeNeeded: ___, ...shared } = { ...second, ...first };
  const { timeLimit, timeSpent, timeNeeded } = slowest;
  return {
    ...shared,
    ...(timeLimit !== undefined && { timeLimit }),
    ...(timeSpent && { timeSpent }),
    ...(timeNeeded && { timeNeeded }),
    unfinished: [...first.unfinished, ...second.unfinished],
    isOutOfTime: first.isOutOfTime || second.isOutOfTime,
    ...((first.seenAtEnd ?? second.seenAtEnd) && {
      seenAtEnd: [...(first.seenAtEnd ?? []), ...(second.seenAtEnd ?? [])],
    }),
    ...((first.refusedAddresses ?? second.refusedAddresses) && {
      refusedAddresses: [
        ...(first.refusedAddresses ?? []),
        ...(second.refusedAddresses ?? []),
      ].filter(
        ({ address }, index, all) => all.findIndex((other) => other.address === address) === index,
      ),
    }),
    ...(first.data && second.data && { data: joinData(first.data, second.data) }),
    ...(first.recovery &&
      second.recovery && { recovery: joinRecoveries(first.recovery, second.recovery) }),
    sweep: joinSweeps(first.sweep, second.sweep),
  };
};

/** The runs are in the order of the command, as if one machine had made them all. */
export const mergeParts = (parts: readonly ShardReport[]): MergedRuns => {
  const { partsOfCommand, troubles } = partsOfOneCommand(parts);
  // Every part lists the planned runs of the whole command, each with the number of its part.
  const wholeCommand = partsOfCommand[0]?.shard;
  if (!wholeCommand) return { runs: [], skipped: [], options: {}, troubles };
  const runKey = (shard: number, run: Pick<SharedRun, 'scenario' | 'lock' | 'trial'>): string =>
    `${shard} ${keyOf(run)}`;
  const runsByKey = grouped(
    partsOfCommand.flatMap(({ shard, runs }) =>
      runs.map((run) => ({ key: runKey(shard.index, run), run })),
    ),
    ({ key }) => key,
  );
  const absent: SharedRun[] = [];
  const runs = wholeCommand.runs.flatMap((run) => {
    // `shift` removes the result, so that no result stands for two planned runs.
    const found = runsByKey.get(runKey(run.shard, run))?.shift();
    if (!found) absent.push(run);
    return found ? [found.run] : [];
  });
  // Several parts skip the same run for the same reason: it is listed once.
  const skipped = [
    ...grouped(
      partsOfCommand.flatMap((part) => part.skipped),
      (run) => JSON.stringify([run.scenario, run.lock, run.reason]),
    ).values(),
  ];
  /** Whether the part had a good reason not to make this run. */
  const isExplained = (run: SharedRun, { runs: partRuns, skipped, test }: ShardReport): boolean => {
    const isSame = ({ scenario, lock }: Pick<SharedRun, 'scenario' | 'lock'>): boolean =>
      scenario === run.scenario && lock === run.lock;
    // `--until-violation` stops repeating a run once it was violated.
    const hasStoppedAtViolation =
      wholeCommand.options['untilViolation'] !== undefined &&
      partRuns.some((result) => isSame(result) && result.verdict === 'violated');
    return (
      hasStoppedAtViolation ||
      skipped.some(isSame) ||
      test?.unfinished.includes(run.scenario) === true
    );
  };
  const missing = Array.from({ length: wholeCommand.total }, (_, at) => at + 1).flatMap((shard) => {
    const part = partsOfCommand.find(({ shard: { index } }) => index === shard);
    const unexplained = absent.filter(
      (run) => run.shard === shard && !(part && isExplained(run, part)),
    );
    return missingRunsInWords(shard, wholeCommand, part, unexplained);
  });
  const [firstTest, ...otherTests] = partsOfCommand.flatMap(({ test }) => test ?? []);
  // `test` also makes runs that no part could list in advance: the findings of the sweep and of the
  // data's trials, and the first check of the data, with one call at a time.
  const unplannedRuns = firstTest
    ? partsOfCommand.flatMap((part) =>
        part.runs.filter(
          ({ scenario }) =>
            scenario.startsWith(SWEEP_PREFIX) ||
            scenario.startsWith(DATA_PREFIX) ||
            scenario.startsWith(RECOVERY_PREFIX) ||
            scenario === CALLS_IN_TURN,
        ),
      )
    : [];
  return {
    runs: [...runs, ...unplannedRuns],
    ...(firstTest && { test: otherTests.reduce(joinTests, firstTest) }),
    skipped: skipped.flatMap(([first]) => first ?? []),
    ...(partsOfCommand[0]?.baseline && { baseline: partsOfCommand[0].baseline }),
    occasional: partsOfCommand.flatMap(({ occasional = [] }) => occasional),
    options: wholeCommand.options,
    troubles: [...troubles, ...missing],
  };
};
