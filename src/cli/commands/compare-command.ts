/** Defines `redlock-chaos compare`, which measures what locks and leases cost and survive. */

import { join } from 'node:path';
import type { Command } from 'commander';
import { EXIT, UsageError } from '../../model/errors.ts';
import { LOCK_OPTIONS } from '../../model/options/lock-options.ts';
import { isModule, lengthOfTime, names } from '../../model/options/parsers.ts';
import { flagOf, OPTIONS } from '../../model/options/table.ts';
import { RUNS } from '../../model/runs-folder.ts';
import type { Scenario } from '../../model/scenario.ts';
import type { Millis } from '../../model/time.ts';
import { comparisonPage } from '../../report/compare/comparison-page.ts';
import { drawComparison } from '../../report/compare/draw-comparison.ts';
import { type Comparison, openIn } from '../../report/compare/figures.ts';
import { styleOf } from '../../report/text/style.ts';
import { writeIn } from '../../run/conductor/folder.ts';
import { packageVersion } from '../../servers/runtime/package-root.ts';
import { commandMask } from '../../testbed/privacy/command-mask.ts';
import { compareLocks, type NamedLock } from '../compare/compare-locks.ts';
import { checkCopiedAddresses } from '../configuration/copied-addresses.ts';
import {
  type Configuration,
  readConfiguration,
  readLockTest,
} from '../configuration/read-configuration.ts';
import { withConfiguration } from '../configuration/with-configuration.ts';
import { sourcesOf } from '../custom-lock/load-lock.ts';
import type { HelpPage } from '../help/help-page.ts';
import { optionsNamed, withChoices } from '../help/options-of-table.ts';
import { withHelpPage } from '../help/with-help-page.ts';
import { say } from '../output/output.ts';
import { openFile } from '../output/page.ts';
import { terminalOptions } from '../output/terminal.ts';
import { withSecretsKnown } from '../private-flags.ts';
import { withRefusals } from '../run/after-refusals.ts';
import { CommandContext } from '../run/run-context.ts';
import { type RunFlags, SERVER_OPTIONS, trialsOf, withDefaults } from '../run-flags.ts';
import { seedIn } from '../selection/cells.ts';
import { withStoredOptions } from '../stored-runs/replay-options.ts';
import { buildProgram } from './build-program.ts';

/** The name of the lock that the configuration or the program after `--` describes. */
const MINE = 'mine';
const USUAL_LOCKS = ['single', 'redlock'];
const USUAL_LEASES = [2_000, 5_000, 10_000] as const;
const USUAL_WORK: Millis = 4_000;
const USUAL_TRIALS = 2;
const LONGEST_ROUND_TRIP: Millis = 60_000;
const PAGE = 'comparison.html';

interface CompareFlags extends Omit<Partial<RunFlags>, 'ttl'> {
  readonly ttl?: readonly [Millis, ...Millis[]];
  readonly roundTrip?: Millis;
}

const parseLeases = (text: string): Millis[] => {
  const leases = text.split(',').map((lease) => LOCK_OPTIONS.ttl.parse(lease));
  return [...new Set(leases)].toSorted((one, other) => one - other);
};

const HELP: HelpPage = {
  summary: 'Compare what locks and leases cost, and what they survive.',
  description: [
    'Measure several locks with several leases, and print one table: the wait for a free lock, the time in which nobody has it after a crash, and whether two instances hold it at once. The exit code is 3 if a figure has no answer, and otherwise 0.',
  ],
  examples: [
    {
      purpose: 'Choose a lock and a lease for four seconds of work:',
      lines: ['compare --lock mine,redlock,etcd --ttl 2s,10s --work 4s'],
    },
  ],
  groups: [
    {
      title: 'What to compare',
      options: [
        withChoices({
          flags: '-l, --lock <names>',
          description:
            'Compare these built-in locks or modules. `mine` is the lock of your configuration, or the program after `--`.',
          byDefault: '`mine` if there is one, `single` and `redlock`',
          parse: names,
          choices: 'locks',
        }),
        {
          flags: '--ttl <times>',
          description: 'Try these leases. A program that ignores `LOCK_TTL_MS` keeps its own.',
          byDefault: '`2s,5s,10s`',
          parse: parseLeases,
        },
        { ...OPTIONS.work, byDefault: '`4s`' },
        {
          flags: '--round-trip <time>',
          description: 'Delay each reply of a server by this time while the waits are measured.',
          parse: lengthOfTime('--round-trip', { most: LONGEST_ROUND_TRIP }),
        },
        {
          ...OPTIONS.trials,
          description: 'Measure each time without a holder this often.',
          byDefault: '`2`',
        },
        ...optionsNamed('on', 'env', 'infra', 'jobs', 'seed', 'json', 'open'),
      ],
    },
  ],
};

const hasOwnLock = ({ command, flags }: Configuration): boolean =>
  command.length > 0 || flags.lock?.some(isModule) === true;

const namedLockOf = (name: string, flags: RunFlags, command: readonly string[]): NamedLock => {
  if (name !== MINE && !isModule(name)) return { name };
  const [source] =
    name === MINE ? sourcesOf(flags, command) : sourcesOf({ ...flags, lock: [name] }, []);
  if (source) return { name, source };
  throw new UsageError(`--lock ${MINE}: no lock of yours is configured here`, {
    hint: "Run `npx redlock-chaos init` in your project's folder, or put your program at the end, as in: --on single -- python worker.py.",
  });
};

/** @throws UsageError if the user's lock runs on servers that the built-in locks cannot use */
const checkOwnServers = (flags: RunFlags): void => {
  const option = SERVER_OPTIONS.find((name) => flags[name]);
  if (option === undefined && flags.infra !== 'external') return;
  const named = option ? flagOf(option) : '--infra external';
  throw new UsageError(`compare starts all servers itself, and ${named} names others`, {
    hint: 'Name the kind of your servers in its place, as in --on sentinel.',
  });
};

const show = async (comparison: Comparison, { json, open }: CompareFlags): Promise<void> => {
  process.stdout.write(
    json
      ? `${JSON.stringify(comparison, null, 2)}\n`
      : drawComparison(comparison, styleOf(terminalOptions())),
  );
  writeIn(RUNS, PAGE, comparisonPage(comparison, packageVersion()));
  if (open) await openFile(join(RUNS, PAGE), say);
  else say(`${join(RUNS, PAGE)} draws these figures.`);
};

/** The options of the user's own lock, from the configuration and the command line. */
const configure = (typed: Configuration, isOfOwnLock: boolean, catalogue: readonly Scenario[]) => {
  const configuration = isOfOwnLock
    ? (readLockTest(catalogue) ?? readConfiguration(catalogue))
    : { flags: {}, command: [] };
  const { flags: configured, command } = withConfiguration(typed, configuration);
  checkCopiedAddresses(configured, typed.flags);
  // The settings of one test, such as its lease, must not reach the runs of a comparison.
  const { ttl: _, work: __, budget: ___, ...kept } = configured;
  const flags = withStoredOptions(
    withSecretsKnown(withDefaults(kept), command),
    configuration.flags,
  );
  checkOwnServers(flags);
  return { flags, command: commandMask.revealed(command) };
};

const compare = async (
  typed: CompareFlags,
  typedCommand: readonly string[],
  catalogue: readonly Scenario[],
): Promise<Comparison> => {
  const { lock, ttl, work, trials = USUAL_TRIALS, roundTrip = 0, ...common } = typed;
  if (lock?.length === 0) throw new UsageError('--lock names no lock');
  const isOfOwnLock = lock?.includes(MINE) ?? true;
  if (typedCommand.length > 0 && !isOfOwnLock) {
    throw new UsageError('--lock leaves out the program after --', { hint: `Add ${MINE} to it.` });
  }
  const { flags, command } = configure(
    { flags: common, command: typedCommand },
    isOfOwnLock,
    catalogue,
  );
  const chosen = lock ?? [...(hasOwnLock({ flags, command }) ? [MINE] : []), ...USUAL_LOCKS];
  const locks = [...new Set(chosen)].map((name) => namedLockOf(name, flags, command));
  const settings = {
    leases: ttl ?? USUAL_LEASES,
    work: work ?? USUAL_WORK,
    trials: trialsOf({ ...flags, trials }),
    seed: seedIn(flags),
    roundTrip,
    catalogue,
  };
  buildProgram(flags);
  await using context = new CommandContext(flags);
  return await compareLocks(locks, settings, context).catch((error: unknown) => {
    throw withRefusals(error, context.commandGuard);
  });
};

/** @param command the user's program, which is everything after `--` */
export const addCompareCommand = (
  program: Command,
  catalogue: readonly Scenario[],
  command: readonly string[],
): void => {
  withHelpPage(program.command('compare'), HELP)
    .usage('[options] [-- program...]')
    .action(async (typed: CompareFlags) => {
      const comparison = commandMask.data(await compare(typed, command, catalogue));
      await show(comparison, typed);
      if (openIn(comparison).length > 0) process.exitCode = EXIT.inconclusive;
    });
};
