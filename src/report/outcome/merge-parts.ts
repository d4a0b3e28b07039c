/** Merges the parts of a sharded command, and names the runs that are missing. */
import { CALLS_IN_TURN } from '../../model/data.ts';
import { EXIT } from '../../model/errors.ts';
import { grouped } from '../../model/grouped.ts';
import { plural } from '../../model/phrases.ts';
import type { Shard, SharedRun } from '../../model/shard.ts';
import {
  DATA_PREFIX,
  type DataFacts,
  SWEEP_PREFIX,
  type TestFacts,
  trialsLeftIn,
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
  extends Pick<Runs, 'runs' | 'skipped' | 'test'>,
    Pick<Shard, 'options'> {
  /** Why the merged report is incomplete, one sentence for each problem. */
  readonly troubles: readonly string[];
}

const keyOf = ({ scenario, lock, trial }: Pick<SharedRun, 'scenario' | 'lock' | 'trial'>): string =>
  JSON.stringify([scenario, lock, trial]);

/** Equal for all parts of one command. */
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
const difference = (part: ShardReport, other: ShardReport): string => {
  if (part.version !== other.version) {
    return `it is of version ${part.version}, and the others are of ${other.version}`;
  }
  if (!part.test !== !other.test) return 'parts of `run` and of `test` do not go together';
  const rulesOf = ({ test }: ShardReport): string =>
    JSON.stringify([test?.required, test?.ignored]);
  if (rulesOf(part) !== rulesOf(other)) {
    return 'its --require or --ignore differs from that of the others';
  }
  const shard = part.shard;
  const otherShard = other.shard;
  if (shard.total !== otherShard.total) {
    return `it is one of ${shard.total} parts, and the others are of ${otherShard.total}`;
  }
  const option = Object.keys({ ...shard.options, ...otherShard.options }).find(
    (name) => shard.options[name] !== otherShard.options[name],
  );
  const valueIn = (options: Shard['options']): string =>
    option === undefined ? '' : (options[option] ?? 'not given');
  if (option !== undefined) {
    return `its ${option} is ${valueIn(shard.options)}, and that of the others ${valueIn(otherShard.options)}`;
  }
  const known = new Set(otherShard.runs.map(keyOf));
  const stray = shard.runs.find((run) => !known.has(keyOf(run)));
  return stray
    ? `its command runs ${titleOf(stray)}, and that of the others does not`
    : 'its command does not run all that the others do';
};

const skippedInWords = ({ runs }: ShardReport): string => {
  const violations = runs.filter(({ exitCode }) => exitCode === EXIT.violated).length;
  return `It is skipped${violations > 0 ? `, with ${plural(violations, 'violation')} in it` : ''}.`;
};

/** The parts of the most frequent command, each once, and why the other files are skipped. */
const partsOfOneCommand = (
  parts: readonly ShardReport[],
): { readonly partsOfCommand: readonly ShardReport[]; readonly troubles: readonly string[] } => {
  const [largest = []]: readonly (readonly ShardReport[])[] = [
    ...grouped(parts, commandKey).values(),
  ].toSorted((one, other) => other.length - one.length);
  const partsOfCommand = largest.filter(
    (part, at) => largest.findIndex(({ shard }) => shard.index === part.shard.index) === at,
  );
  const troubles = parts.flatMap((part) => {
    if (partsOfCommand.includes(part)) return [];
    const twin = largest.includes(part)
      ? partsOfCommand.find(({ shard }) => shard.index === part.shard.index)
      : undefined;
    const why = twin
      ? `part ${part.shard.index} is there twice, also as ${twin.file}`
      : `of another command: ${largest[0] ? difference(part, largest[0]) : ''}`;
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
  const which = `part ${shard} of ${total}`;
  if (!part) return [`Part ${shard} of ${total} is missing, and with it ${titlesOf(absent)}.`];
  const without = absent.length > 0 ? ` Not run: ${titlesOf(absent)}.` : '';
  if (part.failure !== undefined) {
    return [`${part.file}, ${which}: ${part.failure.replace(/\.$/, '')}.${without}`];
  }
  return without === '' ? [] : [`${part.file}, ${which}: not all of its runs are there.${without}`];
};

const joinSweeps = (one: TestFacts['sweep'], other: TestFacts['sweep']): TestFacts['sweep'] => {
  const leftOut = Math.max(one.leftOut ?? 0, other.leftOut ?? 0);
  return {
    ...one,
    ...other,
    // A part whose sweep did not begin has no requests, and its share is missing.
    requests: Math.min(one.requests, other.requests),
    ...(leftOut > 0 && { leftOut }),
    trials: one.trials + other.trials,
    tried: one.tried + other.tried,
  };
};

const joinData = (one: DataFacts, other: DataFacts): DataFacts => {
  const faults = Object.entries(one.faults).map(([fault, own]) => {
    const more = other.faults[fault] ?? { trials: 0, held: 0 };
    return [
      fault,
      {
        ...own,
        ...more,
        trials: own.trials + more.trials,
        held: own.held + more.held,
        ...((own.left ?? more.left) !== undefined && {
          left: trialsLeftIn(own) + trialsLeftIn(more),
        }),
      },
    ];
  });
  return { ...other, ...one, faults: Object.fromEntries(faults) };
};

const joinTests = (one: TestFacts, other: TestFacts): TestFacts => ({
  ...other,
  ...one,
  occasional: [...one.occasional, ...other.occasional],
  unfinished: [...one.unfinished, ...other.unfinished],
  isOutOfTime: one.isOutOfTime || other.isOutOfTime,
  ...(one.data && other.data && { data: joinData(one.data, other.data) }),
  sweep: joinSweeps(one.sweep, other.sweep),
});

/** The runs are in the order of the command, as if one machine had made them all. */
export const mergeParts = (parts: readonly ShardReport[]): MergedRuns => {
  const { partsOfCommand, troubles } = partsOfOneCommand(parts);
  const whole = partsOfCommand[0]?.shard;
  if (!whole) return { runs: [], skipped: [], options: {}, troubles };
  const runKey = (shard: number, run: Pick<SharedRun, 'scenario' | 'lock' | 'trial'>): string =>
    `${shard} ${keyOf(run)}`;
  const made = grouped(
    partsOfCommand.flatMap(({ shard, runs }) =>
      runs.map((run) => ({ key: runKey(shard.index, run), run })),
    ),
    ({ key }) => key,
  );
  const absent: SharedRun[] = [];
  const runs = whole.runs.flatMap((run) => {
    const found = made.get(runKey(run.shard, run))?.shift();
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
  /** There is a reason why the part did not make this run. */
  const isExplained = (run: SharedRun, { runs: partRuns, skipped, test }: ShardReport): boolean => {
    const isSame = ({ scenario, lock }: Pick<SharedRun, 'scenario' | 'lock'>): boolean =>
      scenario === run.scenario && lock === run.lock;
    // `--until-violation` ends the trials.
    const hasEnded =
      whole.options['untilViolation'] !== undefined &&
      partRuns.some((made) => isSame(made) && made.verdict === 'violated');
    return hasEnded || skipped.some(isSame) || test?.unfinished.includes(run.scenario) === true;
  };
  const missing = Array.from({ length: whole.total }, (_, at) => at + 1).flatMap((shard) => {
    const part = partsOfCommand.find(({ shard: { index } }) => index === shard);
    const unexplained = absent.filter(
      (run) => run.shard === shard && !(part && isExplained(run, part)),
    );
    return missingRunsInWords(shard, whole, part, unexplained);
  });
  const [first, ...others] = partsOfCommand.flatMap(({ test }) => test ?? []);
  const finds = first
    ? partsOfCommand.flatMap((part) =>
        part.runs.filter(
          ({ scenario }) =>
            scenario.startsWith(SWEEP_PREFIX) ||
            scenario.startsWith(DATA_PREFIX) ||
            scenario === CALLS_IN_TURN,
        ),
      )
    : [];
  return {
    runs: [...runs, ...finds],
    ...(first && { test: others.reduce(joinTests, first) }),
    skipped: skipped.flatMap(([first]) => first ?? []),
    options: whole.options,
    troubles: [...troubles, ...missing],
  };
};
