/** The help of `redlock-chaos test`. */

import { TOPICS } from '../../model/options/option.ts';
import { OPTIONS } from '../../model/options/table.ts';
import type { Choice, Example, HelpOverview, HelpPage } from './help-page.ts';
import { configurationInWords, groupsOf } from './options-of-table.ts';

/** These are on the first page of `run` too. */
export const EVERYDAY_OPTIONS: readonly Choice[] = [
  [OPTIONS.on.flags, 'Start `redis`, `sentinel`, `postgresql` or others.'],
  [OPTIONS.data.flags, 'Start a second server, such as `postgresql`.'],
  [OPTIONS.stack.flags, 'Test the application in this compose file.'],
  [OPTIONS.setup.flags, 'Create your tables and rows with this command.'],
  [OPTIONS.env.flags, 'Give your program an environment variable.'],
];

const OVERVIEW: HelpOverview = {
  description:
    'Test what failovers, crashes, pauses and races do to your lock, your data and your instances. In a new project, begin with `npx redlock-chaos init`, followed by `npx redlock-chaos run --scenario failover`.',
  examples: [
    {
      purpose: 'Race the requests that your own tests send:',
      lines: ["test --client 'npx playwright test'"],
    },
    {
      purpose: 'Test a lock without a configuration file:',
      lines: ['test --on sentinel -- python worker.py'],
    },
  ],
  options: [
    ...EVERYDAY_OPTIONS,
    [OPTIONS.request.flags, "Send this request, such as `'POST /orders'`."],
    [OPTIONS.client.flags, 'Record the requests that this command sends.'],
    [OPTIONS.only.flags, 'Test only these scenarios or groups.'],
    [OPTIONS.require.flags, 'Pass only if these were tested.'],
    [OPTIONS.racesOnly.flags, 'Try only the races, and inject no faults.'],
    [OPTIONS.for.flags, 'Stop after this time. Default: `10m`.'],
    [OPTIONS.open.flags, 'Open the report in your browser.'],
  ],
  closing: ['To see all options: `npx redlock-chaos test --help-all`'],
};

/** By the title of their topic. */
const EXAMPLES: Readonly<Record<string, Example>> = {
  [TOPICS.program]: {
    purpose: 'For example, test a request together with the job that it enqueues:',
    lines: [
      'test --on single --data postgresql',
      "--process 'web=node web.js' --process 'worker=node worker.js'",
      "--setup 'node migrate.js' --request 'POST /orders'",
    ],
  },
  [TOPICS.servers]: {
    purpose: 'For example, let the test start NATS for your program:',
    lines: [
      'test',
      "--server 'nats-server -a {host} -p {port} -js -sd {folder}'",
      "--env 'NATS_URL=nats://{server}' -- python worker.py",
    ],
  },
  [TOPICS.requests]: {
    purpose: 'For example, race the payment of an order against its cancellation:',
    lines: ["test --request 'POST /orders/7/pay'", "--request 'POST /orders/7/cancel'"],
  },
  [TOPICS.data]: {
    purpose: 'For example, check that the stock never becomes negative:',
    lines: ["test --request 'POST /buy'", "--verify-sql 'select min(units) >= 0 from stock'"],
  },
  [TOPICS.jobs]: {
    purpose: 'For example, check that no crash makes a worker charge an order twice:',
    lines: [
      'test --on single --delivery exactly-once',
      "--env 'PAYMENTS_URL={work}' --call 'POST /orders/{key}/charge'",
      '-- node worker.mjs',
    ],
  },
  [TOPICS.lock]: {
    purpose: 'For example, test a lock with a lease of 6 s, including failovers of Redis:',
    lines: ['test --on sentinel --ttl 6s -- python worker.py'],
  },
  [TOPICS.passes]: {
    purpose: 'For example, accept that a counter of views can miss a view:',
    lines: ['test --ignore column:articles.views'],
  },
};

export const testHelp = (): HelpPage => ({
  summary: 'Test your application under failovers, other faults and races.',
  overview: OVERVIEW,
  description: [
    'Test your application for races in its data, for jobs that get lost or run twice, and for bugs in its locks. The test runs several instances on real servers, makes their work overlap, and injects faults such as failovers, crashes and pauses. It then tells you what went wrong, how to fix it, and which faults it has left out.',
    `${configurationInWords('test')} To get that file for your project, run \`npx redlock-chaos init\`.`,
  ],
  groups: groupsOf('test').map((group) => ({
    ...group,
    example: EXAMPLES[group.title],
  })),
  closing: [
    'The exit code is 0 if nothing has gone wrong, or if you have accepted it with `redlock-chaos accept`. It is 1 for harm such as wrong data, and 2 for a stall such as a stuck instance. It is 3 if the test has no full answer, for example because its time ran out. It is 4 if a server or the machine failed, and 64 if your command or program has a mistake that keeps it from being tested.',
    'The page `docs/reference/commands.md` of this package also lists the environment variables and placeholders that your program gets.',
  ],
});
