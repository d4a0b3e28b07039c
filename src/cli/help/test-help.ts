/** The help of `redlock-chaos test`, whose options are grouped by what the user tests. */

import { OPTIONS } from '../../model/options/table.ts';
import type { Scenario } from '../../model/scenario.ts';
import type { HelpGroup, HelpOverview, HelpPage } from './help-page.ts';
import { optionsIn } from './options-of-table.ts';

const OVERVIEW: HelpOverview = {
  description:
    'Test what a failover, a crash or a race does to your lock, your data and your instances. The test starts real servers and several instances of your program, and tells you what went wrong and how to fix it.',
  examples: [
    {
      purpose: 'Fail over the Redis of a web service:',
      lines: [
        'test --on managed --only failover,recovery',
        "--request 'POST /orders' -- node web.js",
      ],
    },
    {
      purpose: 'Find races in a compose project, with the requests of its own tests:',
      lines: ["test --stack compose.yml --client 'npx playwright test'"],
    },
    {
      purpose: 'Test a lock under pauses, cuts and failovers:',
      lines: ['test --on sentinel -- python worker.py'],
    },
  ],
  options: [
    [
      OPTIONS.on.flags,
      'Start these servers, such as `single` (one Redis), `managed` (Redis with a replica), `sentinel`, `cluster` or `postgresql`.',
    ],
    [OPTIONS.data.flags, 'Also start `postgresql`, `mysql`, `mongodb` or `redis`.'],
    [OPTIONS.stack.flags, 'Test the application in this compose file.'],
    [OPTIONS.setup.flags, 'Create your tables and rows with this command.'],
    [OPTIONS.env.flags, 'Give your program an environment variable.'],
    [OPTIONS.request.flags, "Send this request, such as `'POST /orders'`."],
    [OPTIONS.client.flags, 'Record the requests that this command sends.'],
    [OPTIONS.record.flags, 'Record the requests of your browser.'],
    [OPTIONS.only.flags, 'Test only these situations, such as `failover`.'],
    [OPTIONS.require.flags, 'Pass only if these situations were tested.'],
    [OPTIONS.racesOnly.flags, 'Try only the races, and inject no faults.'],
    [OPTIONS.baseline.flags, 'Read the accepted problems from this file.'],
    [OPTIONS.for.flags, 'Stop after this time. Default: `10m`.'],
    [OPTIONS.open.flags, 'Open the report in your browser.'],
  ],
  closing: [
    'You can also set options in `redlock-chaos.yaml`, which `npx redlock-chaos init` writes for your project. The exit code is 0 if nothing has gone wrong, 1 or 2 if there is something to fix or to `accept`, and 3 if there is no full answer.',
    'To see all options, with more examples: `npx redlock-chaos test --help-all`',
  ],
};

const PROGRAM: HelpGroup = {
  title: 'Your program and its servers',
  introduction:
    'The test starts empty servers, and several instances of the command after `--`. Start your program directly, and not with `docker run`.',
  options: optionsIn('test', 'program'),
  example: {
    purpose: 'For example, start Redis and PostgreSQL for a worker, and create its tables:',
    lines: [
      'test --on single --data postgresql',
      "--setup 'python app.py migrate' --env 'BROKER=redis://{host}:{port}'",
      '-- python worker.py',
    ],
  },
};

const WEB_SERVICE: HelpGroup = {
  title: 'A web service and its requests',
  introduction:
    'Two requests at once must end as they do one after the other, with the same outcomes and the same rows. Your service needs no lock and no change to its code. Each instance must listen on the port in its `PORT` variable.',
  options: optionsIn('test', 'requests'),
  example: {
    purpose: 'For example, race the payment of an order against its cancellation:',
    lines: [
      'test --on postgresql-single',
      "--setup 'python app.py migrate'",
      "--request 'POST /orders/7/pay' --request 'POST /orders/7/cancel'",
      '-- python app.py',
    ],
  },
};

const DATA: HelpGroup = {
  title: 'Further checks of your data',
  introduction:
    'An invariant is a rule that your data must always meet. The test checks it after each race and each fault.',
  options: optionsIn('test', 'data'),
  example: {
    purpose: 'For example, check that the stock never becomes negative:',
    lines: [
      'test --on postgresql-single',
      "--setup 'python app.py migrate' --request 'POST /buy'",
      "--verify-sql 'select min(units) >= 0 from stock' -- python app.py",
    ],
  },
};

const WORKER: HelpGroup = {
  title: 'A worker, a queue or a scheduled job',
  introduction:
    'The test kills, pauses and redeploys your workers in the middle of a job, and reports a job that is lost or runs twice. If a request enqueues the job, name both processes and the request. To test a worker alone, let each job request `$WORK_URL/ID` with its own id, so that the test sees it run.',
  options: optionsIn('test', 'worker'),
  example: {
    purpose: 'For example, test a request together with the job that it enqueues:',
    lines: [
      'test --on single --data postgresql',
      "--process 'web=node web.js' --process 'worker=node worker.js'",
      "--setup 'node migrate.js' --request 'POST /orders'",
    ],
  },
};

const COMPOSE_PROJECT: HelpGroup = {
  title: 'A compose project',
  introduction:
    'The test builds your images, and recognises Redis, PostgreSQL, MySQL and MongoDB among your services. You need neither `--on` nor a command after `--`.',
  options: optionsIn('test', 'compose'),
  example: {
    purpose: 'For example, race a request, and the jobs that it enqueues, in your containers:',
    lines: ["test --stack compose.yml --request 'POST /orders'"],
  },
};

const OTHER_API: HelpGroup = {
  title: 'Payments and other APIs that your application uses',
  options: optionsIn('test', 'calls'),
  example: {
    purpose: 'For example, check that no crash makes a worker charge an order twice:',
    lines: [
      'test --on single --delivery exactly-once',
      "--env 'PAYMENTS_URL={work}' --call 'POST /orders/{key}/charge'",
      '-- node worker.mjs',
    ],
  },
};

const LOCK: HelpGroup = {
  title: 'A lock or a leader election',
  introduction:
    'The test checks that two instances never hold the lock at once, and that another one gets it when its holder dies. Let the work under your lock request `$WORK_URL/KEY`, where `KEY` names the lock. To test a library by itself, start from an example of `redlock-chaos init`.',
  options: optionsIn('test', 'lock'),
  example: {
    purpose: 'For example, test a lock with a lease of 6 s, including failovers of Redis:',
    lines: ['test --on sentinel --ttl 6000 -- python worker.py'],
  },
};

const OTHER_SERVERS: HelpGroup = {
  title: 'Other servers, and where the servers run',
  options: optionsIn('test', 'servers'),
  example: {
    purpose: 'For example, let the test start NATS for your program:',
    lines: [
      'test',
      "--server 'nats-server -a {host} -p {port} -js -sd {folder}'",
      "--env 'NATS_URL=nats://{server}' -- python worker.py",
    ],
  },
};

const whatFails = (scenarios: readonly Scenario[]): HelpGroup => ({
  title: 'What fails the test',
  options: optionsIn('test', 'passes', scenarios),
  example: {
    purpose: 'For example, accept that a counter of views can miss a view:',
    lines: [
      'test --on postgresql-single',
      "--request 'POST /articles/7/like' --ignore column:articles.views",
      '-- python app.py',
    ],
  },
});

const TIME_AND_OUTPUT: HelpGroup = {
  title: 'Time and output',
  options: optionsIn('test', 'output'),
  example: {
    purpose: 'For example, allow 20 minutes in CI, and write a JUnit file:',
    lines: [
      'test --for 20m --report terminal',
      '--report junit=junit.xml --on single -- node worker.mjs',
    ],
  },
};

export const testHelp = (scenarios: readonly Scenario[]): HelpPage => ({
  summary: 'Test your application under failovers, other faults and races.',
  overview: OVERVIEW,
  description: [
    'Test your application for races in its data, for jobs that get lost or run twice, and for bugs in its locks. The test runs several instances on real servers, makes their work overlap, and injects faults such as failovers, crashes and pauses. It then tells you what went wrong, and how to fix it.',
    'You need only the first group of options below, and the group for what you test. You can also set any of them in `redlock-chaos.yaml`, without its dashes. To get that file for your project, run `npx redlock-chaos init`.',
  ],
  groups: [
    PROGRAM,
    WEB_SERVICE,
    DATA,
    WORKER,
    COMPOSE_PROJECT,
    OTHER_API,
    LOCK,
    OTHER_SERVERS,
    whatFails(scenarios),
    TIME_AND_OUTPUT,
  ],
  closing: [
    'The exit code is 0 if nothing has gone wrong, or if you have accepted it with `redlock-chaos accept`. It is 1 for harm such as wrong data, and 2 for a stall such as a stuck instance. It is 3 if the test has no full answer, for example because its time ran out. It is 4 if a server or the machine failed, and 64 if your command or program has a mistake that keeps it from being tested.',
    'The page `docs/reference/commands.md` of this package also lists the environment variables and placeholders that your program gets.',
  ],
});
