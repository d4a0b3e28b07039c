/** `redlock-chaos run`: scenarios × locks, each with its report. */
import { basename } from 'node:path';
import { type Command, Option } from 'commander';
import { LOCKS } from '../../locks/catalogue.ts';
import { UsageError } from '../../model/errors.ts';
import type { Scenario } from '../../model/scenario.ts';
import { isScenarioFile } from '../../planning/scenario-file/load-scenario.ts';
import { readConfiguration } from '../configuration/read-configuration.ts';
import { withConfiguration } from '../configuration/with-configuration.ts';
import { CUSTOM_LOCK_SERVERS } from '../custom-lock/load-lock.ts';
import {
  acceptance,
  anyText,
  EXPECTED,
  ipAddress,
  lengthOfTime,
  nameAndValue,
  names,
  offering,
  oneOf,
  PUBLISH_ADDRESS,
  RUN_FOLDERS,
  repeated,
  shard,
  variable,
  wholeNumber,
  workTime,
} from '../options.ts';
import { REPORT, REPORT_NAMES } from '../output/asked-reports.ts';
import { OPEN } from '../output/page.ts';
import { VERBOSE } from '../output/terminal.ts';
import { runAll } from '../run/run-all.ts';
import { ALL, DEFAULTS, INFRA, type RunFlags, withDefaults } from '../run-flags.ts';
import { repeatFailed, serverOptionOfLast } from '../selection/last-failed.ts';
import { serverOptionOf } from '../selection/replay.ts';
import { watchRuns } from '../watch/watch-runs.ts';

/** Commands behind whose options a lock's program may stand. */
const WITH_PROGRAM = ['run', 'hunt'];

interface CommandLine {
  readonly argv: readonly string[];
  /** Empty where there is none. */
  readonly command: readonly string[];
}

/**
 * `run failover -- python worker.py`: a custom lock's program stands behind the first `--`, and its options are not ours. Where only scenarios
 * follow, by their names or endings, `--` has its usual meaning: no options come after it.
 */
export const splitProgram = (argv: readonly string[], scenarios: readonly Scenario[]): CommandLine => {
  const at = argv.indexOf('--');
  const behind = argv.slice(at + 1);
  const isScenario = (word: string): boolean =>
    word.split(',').every((name) => name === ALL || scenarios.some((scenario) => scenario.name === name) || isScenarioFile(basename(name)));
  if (at < 0 || !WITH_PROGRAM.includes(argv[2] ?? '') || behind.every(isScenario)) return { argv, command: [] };
  return { argv: argv.slice(0, at), command: behind };
};

/** `command`: a lock's program, as it stood behind `--`. */
export const addRunCommand = (program: Command, scenarios: readonly Scenario[], command: readonly string[]): Command => {
  const scenarioNames = offering([ALL, ...scenarios.map(({ name }) => name)], names);
  const lockNames = LOCKS.map(({ name }) => name);
  return program
    .command('run')
    .description(
      'Run scenarios against locks on real servers, and report what happened. Options may stand in redlock-chaos.yaml, or under the key redlock-chaos in package.json',
    )
    .argument('[scenarios...]', 'short for --scenario', scenarioNames)
    .option('-s, --scenario <names>', `scenario to run, several with commas, "${ALL}", or a file of your own (.yaml, .ts)`, scenarioNames)
    .option('--skip <names>', 'scenario to leave out, several with commas', scenarioNames)
    .option(
      '--replay <folder>',
      'repeat the run in this folder, or the last one (last): same scenario, lock and schedule',
      offering(['last', RUN_FOLDERS], anyText),
    )
    .option('--last-failed', 'repeat what did not come out as expected in the last command, with its options')
    .option('--watch', 'run again when the lock changes: first what failed, then the rest')
    .option('--trials <n>', 'repeat each run, and report how often it came out as expected', wholeNumber('--trials'))
    .option('--until-violation', 'with --trials: stop repeating a scenario on a lock once it was violated')
    .option(
      '--retries <n>',
      'repeat a run that proved nothing, until it has an answer: up to n times (default: 2), and so with each trial; 0 turns this off',
      wholeNumber('--retries'),
    )
    .option(
      '--shard <i/n>',
      'run one of n parts, for n machines: 2/4 is the second of four; `redlock-chaos merge` puts their reports together',
      shard,
    )
    .option(
      '--budget <time>',
      'run the most informative scenarios that fit into this time, such as 20m, and skip the others',
      lengthOfTime('--budget'),
    )
    .option('--earlier <report>', 'with --budget: what was run before (a JSON report, or a folder of runs); may be repeated', repeated)
    .option(
      '--jobs <n>',
      'how many runs at once, each on its own servers; default: for each processor one in Docker, and two to six on local processes',
      wholeNumber('--jobs'),
    )
    .option(
      '-l, --lock <names>',
      'locks to test, or a module of your own (./lock.mjs); default: those that the scenario names. Of several locks and scenarios, what fits is run',
      offering(lockNames, names),
    )
    .option('--on <servers>', `for a lock of your own: ${CUSTOM_LOCK_SERVERS.join(', ')}`, oneOf('--on', CUSTOM_LOCK_SERVERS))
    .option('--env <name[=value]>', 'for a lock of your own: a variable to pass on; may be repeated', variable)
    .addOption(
      new Option('--infra <where>', 'docker, local (processes on this machine), auto, or external (servers that you have)')
        .default(DEFAULTS.infra)
        .argParser(oneOf('--infra', INFRA)),
    )
    .option('--nodes <addresses>', 'with --infra external: redis://user:password@host:port/db, several with commas', names)
    .option(
      '--server <[name=]host:port or command>',
      'for a lock of your own: a server of any kind, or the command that starts it; may be repeated. --env tells the program its address: URL=http://{server}',
      repeated,
    )
    .option(
      '--servers <compose file>',
      'for a lock of your own: your compose file; may be repeated. Each run starts a copy of the services that --env names: URL=http://{service}',
      repeated,
    )
    .option('--yes', 'go on even if the servers of --nodes hold other data, or those of --server are on other machines')
    .option('--setup <command>', 'prepares the servers that --server has started, before the lock uses them')
    .option('--publish-address <ip>', PUBLISH_ADDRESS, ipAddress('--publish-address'))
    .option('--seed <text>', 'repeats the random choices of a run; default: a new one')
    .option('--contenders <n>', 'how many processes contend', wholeNumber('--contenders'))
    .option('--ttl <ms>', 'the lease to ask for, in milliseconds', wholeNumber('--ttl'))
    .option('--work <time>', 'how long each holder works, such as 30s (at most 10m)', workTime)
    .option('--lock-option <name=value>', 'an option of the lock; may be repeated', nameAndValue('--lock-option'))
    .option('--expect <what>', 'holds, violated[:check[:class]], unavailable or any', offering(EXPECTED, anyText))
    .option('--accept <scenario: reason>', 'accept what goes wrong in a scenario, and say why; may be repeated', acceptance)
    .option('--baseline <file>', 'a list of accepted failures: only what is worse counts')
    .option('--update-baseline', 'accept the failures of these runs, and write them to that file')
    .option('--reason <text>', 'with --update-baseline: why new entries are accepted')
    .option('--threshold <limit>', 'a limit such as "wait.p99 < 500 ms" or "success > 20 %"; may be repeated', repeated)
    .option(
      '--keep [when]',
      'leave the servers running: always (default of --keep) or on-failure',
      oneOf('--keep', ['always', 'on-failure', 'never']),
    )
    .option('--folders <which>', 'which run folders to keep: all (default), or failed', oneOf('--folders', ['all', 'failed']))
    .option('--report <name[=file]>', REPORT, offering(REPORT_NAMES, repeated))
    .option('--open', OPEN)
    .option('--verbose', VERBOSE)
    .option('--json', 'print one JSON document in place of the report: short for --report json')
    .option('--compose-file <file>', 'another description of the servers')
    .action(async (positionalScenarios: readonly string[], _: unknown, run: Command) => {
      const { lastFailed, watch, ...flags } = typedFlags(run, positionalScenarios);
      const repeats = lastFailed === true || flags.replay !== undefined;
      const serverOption = () => (flags.replay === undefined ? serverOptionOfLast(flags.infra) : serverOptionOf(flags.replay, flags.infra));
      const configured = withConfiguration(
        { flags, command },
        readConfiguration(run.options, scenarios),
        repeats ? serverOption : undefined,
      );
      if (watch) {
        if (lastFailed)
          throw new UsageError('--watch runs first what failed, also without --last-failed', { hint: 'Leave out --last-failed.' });
        process.exitCode = await watchRuns({ ...configured, typed: wordsWithout('--watch'), unstored: flags });
        return;
      }
      const repeated = lastFailed ? repeatFailed(configured.flags, configured.command) : configured;
      await runAll(withDefaults(repeated.flags), scenarios, repeated.command);
    });
};

/** What stands behind `run`. The words of a custom lock's program stay. */
const wordsWithout = (flag: string): readonly string[] => {
  const words = process.argv.slice(3);
  const end = words.includes('--') ? words.indexOf('--') : words.length;
  return words.filter((word, index) => index >= end || word !== flag);
};

/** As the command line gives them. */
type TypedFlags = Partial<Omit<RunFlags, 'lastFailed'>> & { readonly lastFailed?: true; readonly watch?: true };

/** Without defaults, to distinguish them from what was typed. */
const typedFlags = (run: Command, positionalScenarios: readonly string[]): TypedFlags => {
  const flags: TypedFlags = Object.fromEntries(Object.entries(run.opts()).filter(([name]) => run.getOptionValueSource(name) === 'cli'));
  const scenario = [...(flags.scenario ?? []), ...positionalScenarios];
  return { ...flags, ...(scenario.length > 0 && { scenario }) };
};
