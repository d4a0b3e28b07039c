/**
 * `redlock-chaos hunt` looks for bugs of a lock for which nobody has written a scenario. It first
 * makes a sweep with single faults, and then with `further` faults, such as pairs. It then runs
 * randomly drawn schedules of faults until the time is over. Each find is written as a scenario
 * file.
 */

import type { Command } from 'commander';
import { LOCKS } from '../../locks/built-in/catalogue.ts';
import { sourceInWords } from '../../model/custom-lock.ts';
import { UsageError } from '../../model/errors.ts';
import type { LockDefinition } from '../../model/lock.ts';
import { oneOf } from '../../model/options/parsers.ts';
import { HUNT_PARTS } from '../../model/options/run-options.ts';
import type { Scenario } from '../../model/scenario.ts';
import { findByName } from '../../run/planning/find-by-name.ts';
import { planRun } from '../../run/planning/plan-run.ts';
import { planStory } from '../../search/story-runner.ts';
import { workloadOf } from '../../workloads/catalogue.ts';
import { CAUSES } from '../../workloads/lock/hunt/cause.ts';
import { hunt } from '../../workloads/lock/hunt/hunter.ts';
import type { Find } from '../../workloads/lock/hunt/investigate.ts';
import { huntProfileOf } from '../../workloads/lock/hunt/profile.ts';
import { combinationsOn, drawSchedule } from '../../workloads/lock/hunt/schedule.ts';
import { storyOf } from '../../workloads/lock/hunt/schedule-story.ts';
import { type HuntTally, NOTHING_TRIED } from '../../workloads/lock/hunt/tally.ts';
import { contractOf } from '../../workloads/lock/planning/for-contract.ts';
import { lockOn } from '../../workloads/lock/planning/plan-lock-run.ts';
import { Sweep, type SweepProgress } from '../../workloads/lock/sweep/sweep.ts';
import { configurationFor } from '../configuration/choose-subject.ts';
import { configurationNotices } from '../configuration/configuration-notices.ts';
import { checkCopiedAddresses } from '../configuration/copied-addresses.ts';
import { withConfiguration } from '../configuration/with-configuration.ts';
import { contractIn } from '../contract-options.ts';
import { loadCustomLock, sourcesOf } from '../custom-lock/load-lock.ts';
import { usersServersIn } from '../external-servers/external-servers.ts';
import type { HelpPage } from '../help/help-page.ts';
import { CAUSE_NAMES, groupsOf } from '../help/options-of-table.ts';
import { withHelpPage } from '../help/with-help-page.ts';
import { handBack } from '../hunt/hand-back.ts';
import { type HuntBed, onHuntBed } from '../hunt/hunt-bed.ts';
import {
  exitCodeOfHunt,
  overallInWords,
  progressInWords,
  STAGE_IN_WORDS,
  summaryAsData,
  summaryInWords,
  type WrittenFind,
} from '../hunt/hunt-report.ts';
import { readHunt, writeHunt } from '../hunt/hunt-state.ts';
import { say } from '../output/output.ts';
import { terminalOptions } from '../output/terminal.ts';
import { withSecretsKnown } from '../private-flags.ts';
import type { CommandContext } from '../run/run-context.ts';
import { type RunFlags, withDefaults } from '../run-flags.ts';
import { seedIn } from '../selection/cells.ts';
import type { Cell, Selection } from '../selection/selection.ts';
import { shardOptionsOf } from '../selection/shard-options.ts';
import { withStoredOptions } from '../stored-runs/replay-options.ts';
import { buildProgram } from './build-program.ts';

/** The one lock to hunt: the user's own program or module, or else a built-in lock. */
const lockFor = async (
  command: readonly string[],
  { flags, progress, say, signal, commandGuard }: CommandContext,
): Promise<LockDefinition> => {
  const [customSource, ...otherSources] = sourcesOf(flags, command);
  if (customSource && otherSources.length === 0) {
    using statusLine = progress.ofRun(sourceInWords(customSource));
    return await loadCustomLock(customSource, flags, {
      commandGuard,
      say,
      signal,
      doing: statusLine.doing,
    });
  }
  const [name, ...otherNames] = flags.lock ?? [];
  if (name === undefined || otherNames.length > 0) {
    throw new UsageError('hunt needs exactly one lock to test', {
      hint: 'Name a module with --lock ./lock.mjs, or a program with --on sentinel -- python worker.py.',
    });
  }
  const lock = findByName('lock', name, LOCKS);
  const askedContract = contractIn(flags);
  if (!lock.contract && !askedContract) return lock;
  return { ...lock, contract: contractOf(lock, askedContract) };
};

/**
 * A hunt makes up its runs as it goes. One sample stands in for them here: planning it refuses
 * wrong options, and shows which servers to prepare.
 */
const selectSample = async (
  command: readonly string[],
  context: CommandContext,
): Promise<Selection> => {
  const { flags } = context;
  const { infra, server, ttl, lockOption, topologyFile } = flags;
  if (infra === 'external' && !server) {
    throw new UsageError('hunt kills Redis servers, and so cannot use those of --own-redis', {
      hint: 'Add --infra auto.',
    });
  }
  const seed = seedIn(flags);
  const lock = await lockFor(command, context);
  const workload = workloadOf(lock);
  // The lock's servers and lease decide which random faults are possible.
  const profile = huntProfileOf(lock, ttl);
  const firstSchedule = drawSchedule(profile, seed, 0);
  const { scenario } = planStory(
    storyOf(firstSchedule, profile),
    { workload, topology: profile.topology },
    seed,
  );
  const overrides = { lockOptions: lockOption };
  const cells = [{ plan: planRun(scenario, workload, overrides, seed), overrides, seed }];
  return {
    cells,
    skipped: [],
    maySkip: () => true,
    infra,
    usersServers: usersServersIn(flags, lock.customLock?.source),
    topologyFile,
  };
};

/**
 * Runs the sweep and the random schedules, and prints the summary. Resolves to the exit code.
 * @param bed what all runs of the hunt share, such as the runner, the time limit and the display
 * @param sample the planned run of `selectSample`, which supplies the lock, servers and seed
 */
const huntOn = async (bed: HuntBed, sample: Cell, flags: RunFlags): Promise<number> => {
  const { workload, topology } = sample.plan;
  if (!workload.lock) throw new Error('a hunt needs a workload with a lock');
  const lock = lockOn(topology, workload.lock);
  const profile = huntProfileOf(lock, flags.ttl);
  // How many combinations of a moment, a fault and a duration the random schedules can cover.
  const combinationCount = combinationsOn(profile).size;
  const resumedHunt = flags.resume && readHunt(lock.name, topology, flags.seed);
  const seed = resumedHunt?.seed ?? sample.seed;
  // The tally is saved after every change, for `--resume`.
  let tally = resumedHunt?.tally ?? NOTHING_TRIED;
  const finds: WrittenFind[] = [];
  // The progress display ends with this block, before the summary is printed.
  {
    let sweepProgress: SweepProgress | undefined;
    using _ = bed.progress.showOverall(() => overallInWords(bed.timeLeft(), finds, sweepProgress));
    using statusLine = bed.progress.ofRun(`hunt ${seed}`);
    const options = {
      ...bed,
      profile,
      seed,
      shard: flags.shard,
      lockOptions: flags.lockOption,
      ignored: flags.ignore ?? [],
      // `own` counts only the failures that a correct lock of the same kind avoids.
      scope: flags.anyFailure ? 'any' : 'own',
      doing: statusLine.doing,
      onTally: (latest: HuntTally) => {
        tally = latest;
        writeHunt({ lock: lock.name, topology, seed, tally });
      },
    } as const;
    const onFind = async (find: Find): Promise<void> => {
      finds.push(await handBack(find, bed));
    };
    const searches: readonly string[] = flags.only ?? HUNT_PARTS;
    const stages = (['single', 'further'] as const).filter((stage) => searches.includes(stage));
    const onProgress = (progress: SweepProgress): void => {
      sweepProgress = progress;
      statusLine.doing(STAGE_IN_WORDS[progress.stage]);
    };
    if (stages.length > 0) await new Sweep({ ...options, tally, stages, onFind, onProgress }).run();
    sweepProgress = undefined;
    // A safety violation ends the hunt. If the sweep has only found that the lock keeps everybody
    // waiting (a standstill), the random schedules still look for a violation.
    if (searches.includes('drawn') && finds.every(({ cause }) => cause.isStandstill)) {
      const onTally = (latest: HuntTally): void => {
        options.onTally(latest);
        statusLine.doing(progressInWords(latest, combinationCount));
      };
      statusLine.doing(progressInWords(tally, combinationCount));
      for await (const find of hunt({ ...options, tally, onTally })) await onFind(find);
    }
  }
  const summary = { seed, tally, known: combinationCount, finds, failure: bed.record.runs.failure };
  const exitCode = exitCodeOfHunt(summary, resumedHunt?.tally ?? NOTHING_TRIED);
  const data = {
    ...summaryAsData(summary),
    // `merge` recognises the documents of a sharded hunt by this field.
    ...(flags.shard && {
      huntPart: {
        ...flags.shard,
        lock: lock.name,
        topology,
        options: shardOptionsOf(flags, lock.customLock?.source),
        exitCode,
      },
    }),
  };
  process.stdout.write(
    flags.json ? `${JSON.stringify(data, null, 2)}\n` : summaryInWords(summary, terminalOptions()),
  );
  return exitCode;
};

const HELP: HelpPage = {
  summary: 'Search a lock for rarer bugs, with pairs of faults and random faults.',
  description: [
    'Search a lock for bugs that `redlock-chaos test` does not reach. A hunt tries a fault at each query that the lock sends, then pairs of faults and long outages, and then random schedules of faults until its time is over. It writes a small scenario file for each bug, which you can keep as a regression test.',
  ],
  examples: [
    {
      purpose: 'Hunt for half an hour on Redis with Sentinel:',
      lines: ['hunt --for 30m --on sentinel -- python worker.py'],
    },
  ],
  groups: groupsOf('hunt'),
};

/** @param command the user's program, which is everything after `--` */
export const addHuntCommand = (
  program: Command,
  scenarios: readonly Scenario[],
  command: readonly string[],
): void => {
  withHelpPage(program.command('hunt'), HELP)
    .usage('[options] [-- program...]')
    .action((typed: Partial<RunFlags>) => {
      for (const name of typed.ignore ?? []) {
        // A name is either one bug, such as `release:foreign-delete`, or a whole cause. `oneOf`
        // throws for any other name.
        const isBugName = CAUSES.some(({ breach }) => breach === name);
        if (!isBugName) oneOf('--ignore', CAUSE_NAMES)(name);
      }
      const configuration = configurationFor({ flags: typed, command }, scenarios);
      const configured = withConfiguration({ flags: typed, command }, configuration);
      for (const notice of configurationNotices('hunt', configuration, configured, typed))
        say(notice);
      checkCopiedAddresses(configured.flags, typed);
      const flags: RunFlags = withStoredOptions(
        withSecretsKnown(withDefaults(configured.flags), configured.command),
        configuration.flags,
      );
      buildProgram(flags);
      return onHuntBed(
        flags,
        (context) => selectSample(configured.command, context),
        (bed, sample) => huntOn(bed, sample, flags),
      );
    });
};
