/**
 * The options that describe the user's application: the requests that it gets, the checks of its
 * data, its processes, and how the test sees its jobs and its work.
 */

import { LONGEST_SETTLE } from '../data.ts';
import { DELIVERIES } from '../delivery.ts';
import { UsageError } from '../errors.ts';
import { FINDING_ID } from '../occurrence.ts';
import { JOB_TIME } from '../service.ts';
import { shellWords } from '../shell-words.ts';
import type { OptionTable } from './option.ts';
import {
  lengthOfTime,
  loadCommands,
  names,
  oneOf,
  repeated,
  tableNames,
  timeAsWritten,
  timeout,
  wholeNumber,
} from './parsers.ts';
import {
  BOOLEAN,
  COMMAND,
  isNames,
  oneOfRule,
  TIMEOUT,
  text,
  textOrStructure,
  wholeNumberFrom,
} from './rules.ts';

const isPath = (value: unknown): boolean => typeof value === 'string' && value.startsWith('/');

const healthPath = (text: string): string => {
  if (isPath(text)) return text;
  throw new UsageError('--health: not a path', {
    hint: 'Leave out the method and the host, as in --health /health.',
  });
};

const PROCESS = /^\s*([a-z][\w-]*)\s*=(.*\S.*)$/is;

/**
 * Parses one `--process`, such as `worker=node worker.js`.
 * @throws UsageError
 */
export const processIn = (
  text: string,
  earlier: Readonly<Record<string, string>> = {},
): Record<string, string> => {
  const [, name, command = ''] = PROCESS.exec(text) ?? [];
  if (name === undefined) {
    throw new UsageError(`--process ${shellWords([text])}: not a name with a command`, {
      hint: "Write it as --process 'worker=node worker.js'.",
    });
  }
  if (Object.hasOwn(earlier, name)) {
    throw new UsageError(`--process ${name} is given twice`, {
      hint: 'Name each process once. The test starts two instances of it.',
    });
  }
  return { ...earlier, [name]: command.trim() };
};

const findingId = (text: string): string => {
  const id = text.trim().toLowerCase();
  if (FINDING_ID.test(id)) return id;
  throw new UsageError(`--recheck ${text}: not the id of a finding`, {
    hint: 'Name one id from the answer of your test, such as race-7f3a.',
  });
};

export const APPLICATION_OPTIONS = {
  client: {
    flags: '--client <command>',
    description:
      "Record the HTTP requests of this shell command, such as `'npx playwright test'`, and race them. It finds your application at `$BASE_URL` or `{url}`.",
    topic: 'requests',
    commands: ['test'],
    api: COMMAND,
    inFile: 'code',
    stored: 'service',
    changesVerdict: 'digest',
  },
  record: {
    flags: '--record',
    description:
      'Record your requests while you click through your application, and then race them.',
    topic: 'requests',
    commands: ['test'],
    inFile: false,
    stored: 'requests',
    changesVerdict: true,
  },
  route: {
    flags: '--route <pattern>',
    description:
      "Race only the recorded requests that match this pattern, such as `'POST /orders/*'`.",
    parse: repeated,
    repeats: true,
    topic: 'requests',
    commands: ['test'],
    api: ['a list of routes', isNames],
    inFile: 'code',
    needs: ['recording'],
    stored: 'service',
    changesVerdict: 'as a set',
  },
  skipRoute: {
    flags: '--skip-route <pattern>',
    description: 'Leave out the recorded requests that match this pattern.',
    parse: repeated,
    repeats: true,
    topic: 'requests',
    commands: ['test'],
    api: ['a list of routes', isNames],
    inFile: 'code',
    needs: ['recording'],
    stored: 'service',
    changesVerdict: 'as a set',
  },
  recordPort: {
    flags: '--record-port <port>',
    description: 'Record on this port of localhost.',
    byDefault: 'a free port',
    parse: wholeNumber('--record-port'),
    topic: 'requests',
    commands: ['test'],
    api: wholeNumberFrom(1),
    needs: ['recording'],
    stored: 'service',
    changesVerdict: false,
  },
  request: {
    flags: '--request <request>',
    description:
      'Send this HTTP request, such as `\'POST /orders {"item": 7}\'`. The body `@order.json` sends that file.',
    parse: repeated,
    repeats: true,
    topic: 'requests',
    commands: ['test'],
    api: textOrStructure(
      "a request such as 'POST /orders/7/pay', or a list or an object of requests",
    ),
    inFile: 'named code',
    plural: 'requests',
    stored: 'requests',
    changesVerdict: 'in part',
  },
  header: {
    flags: '--header <header>',
    description:
      "Add this header to every request. Write a secret as a variable, as in `'Authorization: Bearer ${TOKEN}'`, so that it is not stored.",
    parse: repeated,
    repeats: true,
    topic: 'requests',
    commands: ['test'],
    api: textOrStructure("an object such as { Accept: 'text/html' }, or a list of headers"),
    inFile: 'named code',
    plural: 'headers',
    needs: ['request'],
    mergesByName: true,
    stored: 'requests',
    changesVerdict: 'in part',
  },
  prepare: {
    flags: '--prepare <command>',
    description:
      'Run this shell command before the races, for example to log in. If it prints `id=7`, a request can use `${id}`.',
    topic: 'requests',
    commands: ['test'],
    api: COMMAND,
    inFile: 'code',
    needs: ['request', 'data check'],
    stored: 'service',
    changesVerdict: 'digest',
  },
  refusedIf: {
    flags: '--refused-if <regex>',
    description:
      'Count a reply as a refusal if its body or its `Location` header matches this regular expression.',
    topic: 'requests',
    commands: ['test'],
    api: text('the text of a regular expression'),
    inFile: 'code',
    needs: ['request', 'data check'],
    stored: 'service',
    changesVerdict: true,
  },
  load: {
    flags: '--load <command>',
    description:
      'Run this shell command again and again to give work to the instance on the port `{listen}`.',
    parse: loadCommands,
    repeats: true,
    topic: 'requests',
    commands: ['test', 'run', 'hunt'],
    api: ['a shell command, or a list of them', (value) => isNames([value].flat())],
    inFile: 'code',
    stored: 'requests',
    changesVerdict: 'digest',
  },
  verifySerial: {
    flags: '--verify-serial',
    description:
      'Check that concurrent commands of `--load` end as consecutive ones do. Requests always get this check.',
    topic: 'data',
    commands: ['test'],
    api: BOOLEAN,
    needs: ['request'],
    stored: 'service',
    changesVerdict: true,
  },
  count: {
    flags: '--count <tables>',
    description:
      'Count the work of your requests only in these tables. Work that a failover loses or repeats there is a bug.',
    parse: tableNames,
    repeats: true,
    topic: 'data',
    commands: ['test', 'run'],
    api: ["a list of tables, such as ['orders', 'receipts']", isNames],
    needs: ['request'],
    stored: 'service',
    changesVerdict: 'as a set',
  },
  health: {
    flags: '--health <path>',
    description: 'Report whether the health check at this path notices a stuck instance.',
    byDefault: "the container's health check",
    parse: healthPath,
    topic: 'program',
    commands: ['test', 'run'],
    api: ["a path, such as '/health'", isPath],
    needs: ['request'],
    isReplacedInReplay: true,
    stored: 'service',
    changesVerdict: false,
  },
  verifySql: {
    flags: '--verify-sql <query>',
    description:
      'Check an invariant with this SQL query, which must return true as long as the data is right.',
    parse: repeated,
    repeats: true,
    topic: 'data',
    commands: ['test', 'run'],
    api: ['a list of queries', isNames],
    inFile: 'code',
    stored: 'service',
    changesVerdict: 'digest',
  },
  verify: {
    flags: '--verify <command>',
    description: 'Check an invariant with this shell command, which must exit with 0.',
    parse: repeated,
    repeats: true,
    topic: 'data',
    commands: ['test', 'run'],
    api: ['a list of shell commands', isNames],
    inFile: 'code',
    stored: 'service',
    changesVerdict: 'digest',
  },
  state: {
    flags: '--state <command>',
    description:
      'Also compare the JSON that this shell command prints, for data that the test cannot read itself.',
    topic: 'data',
    commands: ['test'],
    api: COMMAND,
    inFile: 'code',
    needs: ['request'],
    stored: 'service',
    changesVerdict: 'digest',
  },
  settle: {
    flags: '--settle <time>',
    description: 'Give the data this much time to become right after a reply.',
    byDefault: '`3s`',
    parse: lengthOfTime('--settle', { least: 0, most: LONGEST_SETTLE }),
    topic: 'data',
    commands: ['test', 'run'],
    api: wholeNumberFrom(0),
    needs: ['data check'],
    stored: 'service',
    changesVerdict: true,
  },
  racesOnly: {
    flags: '--races-only',
    description: 'Try only the races, and inject no faults.',
    topic: 'choice',
    commands: ['test'],
    api: BOOLEAN,
    apiMethods: ['test'],
    needs: ['data check'],
    stored: 'never',
    changesVerdict: true,
  },
  recheck: {
    flags: '--recheck <finding>',
    description: 'Check your fix for this finding of an earlier test, such as `race-7f3a`.',
    parse: findingId,
    topic: 'repeat',
    commands: ['test'],
    inFile: false,
    needs: ['data check'],
    stored: 'never',
    changesVerdict: false,
  },
  showValues: {
    flags: '--show-values',
    description: 'Show the values of rows and session ids, which reports otherwise hide.',
    topic: 'output',
    commands: ['test'],
    api: BOOLEAN,
    needs: ['data check'],
    stored: 'service',
    changesVerdict: true,
  },
  process: {
    flags: '--process <name=command>',
    description:
      "Start this process of your application, such as `'worker=node worker.js'`. The one called `web`, or else the first, gets the requests.",
    parse: processIn,
    repeats: true,
    topic: 'program',
    commands: ['test', 'run'],
    inFile: 'named code',
    plural: 'processes',
    stored: 'recipe',
    changesVerdict: 'digest',
  },
  service: {
    flags: '--service <name[:port]>',
    description: 'Test this service of the compose file. The first one gets the requests.',
    byDefault: 'the services that the file builds',
    parse: names,
    repeats: true,
    topic: 'program',
    commands: ['test', 'run'],
    plural: 'services',
    stored: 'recipe',
    changesVerdict: true,
  },
  delivery: {
    flags: '--delivery <promise>',
    description:
      'State how often each job must be done: `at-least-once`, `at-most-once` or `exactly-once`.',
    parse: oneOf('--delivery', DELIVERIES),
    topic: 'jobs',
    commands: ['test', 'run', 'hunt'],
    api: oneOfRule(DELIVERIES),
    stored: 'service',
    changesVerdict: true,
  },
  jobDeadline: {
    flags: '--job-deadline <time>',
    description: 'Wait this long for an interrupted job to be done.',
    byDefault: "`65s` or twice the lease for a queue's retry, and `130s` for missing work",
    parse: timeAsWritten('--job-deadline', JOB_TIME),
    topic: 'jobs',
    commands: ['test', 'run', 'hunt'],
    api: text("a time, such as '2m'"),
    stored: 'service',
    changesVerdict: true,
  },
  grace: {
    flags: '--grace <time>',
    description: 'Wait this long between SIGTERM and SIGKILL in a deploy.',
    byDefault: '`2s`, or `10s` in a test of the data',
    parse: timeAsWritten('--grace', JOB_TIME),
    topic: 'jobs',
    commands: ['test', 'run', 'hunt'],
    api: text("a time, such as '30s'"),
    stored: 'service',
    changesVerdict: true,
  },
  call: {
    flags: '--call <route>',
    description:
      "Watch this route of the mock API, such as `'POST /orders/{key}/charge'`, where `{key}` identifies the work.",
    topic: 'jobs',
    commands: ['test', 'run', 'hunt'],
    api: text("a route, such as 'POST /orders/{key}/charge'"),
    stored: 'service',
    changesVerdict: 'digest',
  },
  callKey: {
    flags: '--call-key <field>',
    description:
      'Identify the work by this field of the call, such as `body.order.id`, `query.id` or `header.X-Order`.',
    topic: 'jobs',
    commands: ['test', 'run', 'hunt'],
    api: text("a field, such as 'body.order'"),
    stored: 'service',
    changesVerdict: true,
  },
  callAnswer: {
    flags: '--call-answer <body>',
    description: 'Let the mock API reply with this body.',
    byDefault: '`{}`',
    topic: 'jobs',
    commands: ['test', 'run', 'hunt'],
    api: text('the text of a body'),
    inFile: 'text',
    stored: 'service',
    changesVerdict: 'digest',
  },
  startTimeout: {
    flags: '--start-timeout <time>',
    description: 'Allow this much time for an instance to start.',
    byDefault: '`5m`',
    parse: timeout('--start-timeout'),
    topic: 'program',
    commands: ['test', 'run', 'hunt'],
    api: TIMEOUT,
    isReplacedInReplay: true,
    stored: 'service',
    changesVerdict: false,
  },
} as const satisfies OptionTable;
