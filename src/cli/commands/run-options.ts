/**
 * Declares the options of `redlock-chaos run` for commander, with one function for each group of
 * the help text. `test` and the configuration file reuse these declarations. `RunFlags` in
 * `run-flags.ts` is the type of the parsed result.
 */

import { type Command, Option } from 'commander';
import { LOCKS } from '../../locks/built-in/catalogue.ts';
import { DATABASES } from '../../model/data.ts';
import { DELIVERIES } from '../../model/delivery.ts';
import { UsageError } from '../../model/errors.ts';
import { isSameKindOfServer } from '../../model/topology.ts';
import { addContractOptions } from '../contract-options.ts';
import { CUSTOM_LOCK_SERVERS } from '../custom-lock/load-lock.ts';
import { addRoleOptions } from '../custom-lock/role-options.ts';
import { addDataOptions, MYSQL } from '../data-options.ts';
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
  timeout,
  variable,
  wholeNumber,
  workTime,
} from '../options.ts';
import { REPORT, REPORT_NAMES } from '../output/asked-reports.ts';
import { OPEN } from '../output/page.ts';
import { VERBOSE } from '../output/terminal.ts';
import { addRenamedOption, addTopologyFileOption } from '../renamed-options.ts';
import { ALL, DEFAULTS, INFRA } from '../run-flags.ts';

/** The parser of a list of scenario names. */
type ScenarioNames = typeof names;

/** Help texts for the values of `--on` whose names do not reveal that they mean Redis. */
const REDIS_SERVERS: Readonly<Record<string, string>> = {
  single: 'single (one Redis)',
  independent: 'independent (several Redis, for Redlock)',
  cluster: 'cluster (Redis Cluster)',
};

const ON_CHOICES = [...CUSTOM_LOCK_SERVERS, MYSQL];

/**
 * Parses `--on`. A second `--on` may replace the first if both mean the same kind of server, as
 * `postgresql` and `postgresql-single` do, so that a user can override the default of a script.
 * @throws UsageError
 */
export const onlyServers = offering(ON_CHOICES, (text: string, earlier?: string): string => {
  const on = oneOf('--on', ON_CHOICES)(text);
  const [earlierKind, laterKind] = [earlier, on].map((name) =>
    CUSTOM_LOCK_SERVERS.find((kind) => kind === name),
  );
  const isSameServer = earlierKind && laterKind && isSameKindOfServer(earlierKind, laterKind);
  if (earlier === undefined || earlier === on || isSameServer) {
    return on;
  }
  // Whoever names two kinds of server probably wants one for the lock and a database for the data.
  const database =
    DATABASES.find((name) => on.startsWith(name) || earlier.startsWith(name)) ?? 'postgresql';
  throw new UsageError(
    `--on is given twice, as ${earlier} and ${on}, and names only the servers of the lock`,
    {
      hint: `For a second server with the data, write --on ${earlier.startsWith(database) ? on : earlier} --data ${database}.`,
    },
  );
});

/** The help text of `--on`. */
export const ON = `the servers to start for your lock: ${ON_CHOICES.map((name) => REDIS_SERVERS[name] ?? name).join(', ')}`;

const addCommonOptions = (run: Command, scenarioNames: ScenarioNames): Command =>
  run
    .optionsGroup('Most used:')
    .option(
      '-s, --scenario <names>',
      `scenario to run, several with commas, "${ALL}", or a file of your own (.yaml, .ts)`,
      scenarioNames,
    )
    .option(
      '-l, --lock <names>',
      "built-in locks to test, or modules of your own (./a.mjs,./b.mjs); default: the scenario's locks. Of several locks and scenarios, the pairs that fit are run; each name must run at least once",
      offering(
        LOCKS.map(({ name }) => name),
        names,
      ),
    )
    .option('--on <servers>', ON, onlyServers)
    .option(
      '--env <name[=value]>',
      'a variable to pass to your lock; may be repeated. {host}, {port}, {server}, {folder} and {listen} are filled in, also in its command and in NAME=@file',
      variable,
    )
    .option('--report <name[=file]>', REPORT, offering(REPORT_NAMES, repeated));

export const addServiceOptions = (command: Command): Command =>
  command
    .optionsGroup(
      'An application, tested as it is (its work requests $WORK_URL/KEY; {listen} is a free port):',
    )
    .option(
      '--load <command>',
      "a shell command that makes a copy take its lock: 'curl -X POST http://127.0.0.1:{listen}/orders/7/ship'",
      repeated,
    )
    .option(
      '--key <pattern>',
      "the keys of its lock on Redis, such as 'order:*'; default: found in its requests",
    )
    .option(
      '--enter <what>',
      "its log message for a grant, as for check: 'BEGIN job {key}'; may be repeated",
      repeated,
    )
    .option('--exit <what>', 'its log message for the end of the work; may be repeated', repeated)
    .option(
      '--call <route>',
      "with --env API_URL={work}: the call that it makes under its lock, such as 'POST /orders/{key}/charge'",
    )
    .option(
      '--call-key <field>',
      'where that call has the key, if not in its path: body.order.id, query.id or header.X-Order',
    )
    .option('--call-answer <body>', 'the body of every answer of the work address; default: {}')
    .option(
      '--delivery <promise>',
      `each key is a job, which must be done ${DELIVERIES.join(', ')}; {job} in --load submits one`,
      oneOf('--delivery', DELIVERIES),
    )
    .option(
      '--job-deadline <time>',
      'how long a job may wait for its next try, such as 2m; default: 65s, or two leases',
    )
    .option(
      '--grace <time>',
      'the time from SIGTERM to SIGKILL, for work that outlasts it; default: 2s, or 10s in a test of the data',
    )
    .option(
      '--start-timeout <time>',
      'how long an instance of a service may take to start; default: 5m',
      timeout('--start-timeout'),
    );

const addOwnServerOptions = (run: Command): void => {
  run
    .optionsGroup('Your own servers, instead of --on (choose --server, --stack or --own-redis):')
    .option(
      '--server <address or command>',
      'a server of any kind: [name=]host:port, or the command that starts it; may be repeated. --env gives your lock its address: URL=http://{server}',
      repeated,
    );
  addRenamedOption(run, 'servers', {
    value: '<compose file>',
    description:
      'your compose file; may be repeated. Without a program, its application is tested in its own containers. With one, each run starts the services that --env names: URL=http://{service}',
    parse: repeated,
  });
  addRenamedOption(run, 'nodes', {
    value: '<addresses>',
    description:
      'Redis servers that are already running, also for built-in locks: redis://user:password@host:port/db, several with commas',
    parse: names,
  });
  run.option(
    '--yes',
    'continue even if the servers of --own-redis hold other data, or those of --server are on other machines',
  );
};

const addSelectionOptions = (run: Command, scenarioNames: ScenarioNames): Command =>
  run
    .optionsGroup('What to run:')
    .option('--skip <names>', 'scenario to leave out, several with commas', scenarioNames)
    .option('--last-failed', 'repeat the runs that failed in the last command, with its options')
    .option(
      '--replay <folder>',
      'repeat the run in this folder, or the last one (last): same scenario, lock and schedule',
      offering(['last', RUN_FOLDERS], anyText),
    )
    .option('--watch', 'run again when the lock changes: first what failed, then the rest')
    .option(
      '--trials <n>',
      'repeat each run, and report how often it came out as expected',
      wholeNumber('--trials'),
    )
    .option(
      '--until-violation',
      'with --trials: stop repeating a scenario on a lock once it was violated',
    )
    .option(
      '--retries <n>',
      'repeat an inconclusive run up to n times (default: 2); 0 turns this off',
      wholeNumber('--retries'),
    );

const addWorkloadOptions = (run: Command): Command =>
  run
    .optionsGroup('The lock and its workload:')
    .option(
      '--setup <command>',
      "a shell command that prepares the servers of --on or --server, such as './app migrate'",
    )
    .option(
      '--setup-timeout <time>',
      'how long --setup, or the setups of --stack, may take; default: 10m',
      timeout('--setup-timeout'),
    )
    .option('--ttl <ms>', 'the lease to ask for, in milliseconds', wholeNumber('--ttl'))
    .option('--work <time>', 'how long each holder works, such as 30s (at most 10m)', workTime)
    .option('--contenders <n>', 'how many processes contend', wholeNumber('--contenders'))
    .option(
      '--lock-option <name=value>',
      'an option of the lock; may be repeated',
      nameAndValue('--lock-option'),
    )
    .option('--seed <text>', 'repeat the random choices of a run; default: a new seed');

const addPassOptions = (run: Command): Command =>
  run
    .optionsGroup('What passes:')
    .option(
      '--accept <scenario: reason>',
      'accept what goes wrong in a scenario, and say why; may be repeated',
      acceptance,
    )
    .option('--baseline <file>', 'a list of accepted failures: only what is worse counts')
    .option('--update-baseline', 'accept the failures of these runs, and write them to that file')
    .option('--reason <text>', 'with --update-baseline: why new entries are accepted')
    .option(
      '--expect <what>',
      'holds, violated[:check[:class]], unavailable or any',
      offering(EXPECTED, anyText),
    )
    .option(
      '--threshold <limit>',
      'a limit such as "wait.p99 < 500 ms" or "success > 20 %"; may be repeated',
      repeated,
    );

const addCiOptions = (run: Command): Command =>
  run
    .optionsGroup('Time and CI:')
    .option(
      '--jobs <n>',
      'how many runs at once, each on its own servers; default: for each processor one in Docker, and two to six on local processes',
      wholeNumber('--jobs'),
    )
    .option(
      '--budget <time>',
      'run the most informative scenarios that fit into this time, such as 20m, and skip the others',
      lengthOfTime('--budget'),
    )
    .option(
      '--earlier <report>',
      'with --budget: what was run before (a JSON report, or a folder of runs); may be repeated',
      repeated,
    )
    .option(
      '--shard <i/n>',
      'run one of n parts, for n machines: 2/4 is the second of four; `redlock-chaos merge` puts their reports together',
      shard,
    );

const addInfraOptions = (run: Command): void => {
  run
    .optionsGroup('Where the servers run:')
    .addOption(
      new Option(
        '--infra <where>',
        'docker, local (processes on this machine), auto, or external (servers that you have)',
      )
        .default(DEFAULTS.infra)
        .argParser(oneOf('--infra', INFRA)),
    )
    .option(
      '--keep [when]',
      'leave the servers running: always (default of --keep) or on-failure',
      oneOf('--keep', ['always', 'on-failure', 'never']),
    )
    .option('--publish-address <ip>', PUBLISH_ADDRESS, ipAddress('--publish-address'));
  addTopologyFileOption(run);
};

const addOutputOptions = (run: Command): Command =>
  run
    .optionsGroup('Output:')
    .option('--open', OPEN)
    .option('--verbose', VERBOSE)
    .option('--json', 'print one JSON document in place of the report: short for --report json')
    .option(
      '--folders <which>',
      'which run folders to keep: all (default), or failed',
      oneOf('--folders', ['all', 'failed']),
    )
    .helpOption('-h, --help', 'display help for command');

/** Adds all options, in the order in which the help shows them. */
export const addRunOptions = (run: Command, scenarioNames: ScenarioNames): Command => {
  addCommonOptions(run, scenarioNames);
  addServiceOptions(run);
  addRoleOptions(run);
  addDataOptions(run);
  addOwnServerOptions(run);
  addSelectionOptions(run, scenarioNames);
  addWorkloadOptions(run);
  addContractOptions(run);
  addPassOptions(run);
  addCiOptions(run);
  addInfraOptions(run);
  return addOutputOptions(run);
};
