/**
 * The options that describe the user's application: how it starts, the requests that it gets, the
 * checks of its data, and how the test sees its jobs and its work.
 */
import { DELIVERIES } from '../../model/delivery.ts';
import { processIn } from '../custom-lock/role-options.ts';
import type { OptionSpecs } from '../help/help-page.ts';
import { loadCommands, names, oneOf, repeated, settleTime, timeout, variable } from '../options.ts';

export const APPLICATION_OPTIONS = {
  env: {
    flags: '--env <name[=value]>',
    description:
      'Give your program an environment variable, since it inherits only basic ones such as `PATH`. A name alone passes on the value from your shell, and is the way to give a secret, because such a value is never stored. The test fills in placeholders such as `{host}`, `{port}` and `{listen}`, also inside a file that you name as `NAME=@file`. You can repeat this option.',
    parse: variable,
  },
  setup: {
    flags: '--setup <command>',
    description:
      "Run this shell command on the empty servers before your program starts, for example to create its tables and rows: `'python app.py migrate'`.",
  },
  setupTimeout: {
    flags: '--setup-timeout <time>',
    description:
      'Allow this much time for `--setup`, and for the one-off services of a compose file, such as a migration.',
    byDefault: '`10m`',
    parse: timeout('--setup-timeout'),
  },
  startTimeout: {
    flags: '--start-timeout <time>',
    description:
      'Allow this much time for an instance of your application to start, until it listens on its port or begins to work.',
    byDefault: '`5m`',
    parse: timeout('--start-timeout'),
  },
  process: {
    flags: '--process <name=command>',
    description:
      "Start this process of your application, such as `'worker=node worker.js'`. Repeat the option for each process, and name no program after `--`. The process called `web`, or else the first one, gets the requests.",
    parse: processIn,
  },
  service: {
    flags: '--service <name[:port]>',
    description:
      'Test this service of the compose file in its own containers. You can repeat this option, and the first service gets the requests.',
    byDefault: 'the services that the compose file builds',
    parse: names,
  },
  load: {
    flags: '--load <command>',
    description:
      "Run this shell command again and again to give an instance something to do, such as sending it a request or submitting a job. `{listen}` is the port of that instance, as in `'curl -sf -X POST http://127.0.0.1:{listen}/orders'`. You can repeat this option to race several commands in a test of the data.",
    parse: loadCommands,
  },
  verifySql: {
    flags: '--verify-sql <query>',
    description:
      'Check an invariant with this SQL query. It must return one row, whose first column is true as long as the data is right. You can repeat this option.',
    parse: repeated,
  },
  verify: {
    flags: '--verify <command>',
    description:
      'Check an invariant with this shell command. It must exit with 0 as long as the data is right. You can repeat this option.',
    parse: repeated,
  },
  settle: {
    flags: '--settle <time>',
    description:
      'Give the data this much time to become right after a reply, for example while a background job finishes the work.',
    byDefault: '`3s`',
    parse: settleTime,
  },
  delivery: {
    flags: '--delivery <promise>',
    description:
      'State how often each job must be done: `at-least-once`, `at-most-once` or `exactly-once`. A lost or repeated job that breaks this promise is a bug. To let the test submit the jobs, put `{job}` into `--load`, where it becomes a new number each time.',
    parse: oneOf('--delivery', DELIVERIES),
  },
  jobDeadline: {
    flags: '--job-deadline <time>',
    description: 'Wait this long for your queue to try an interrupted job again.',
    byDefault: '`65s`, or twice the lease if that is longer',
  },
  grace: {
    flags: '--grace <time>',
    description:
      'Wait this long between SIGTERM and SIGKILL when the test stops a busy instance as a deploy would.',
    byDefault: '`2s`, or `10s` in a test of the data',
  },
  call: {
    flags: '--call <route>',
    description:
      "Let the test stand in for an HTTP API that your application uses, such as a payment provider, and watch this route: `'POST /orders/{key}/charge'`. `{key}` marks the id of the work. Point your application at the test with `--env 'API_URL={work}'`.",
  },
  callKey: {
    flags: '--call-key <field>',
    description:
      'Read the id of the work from this field if it is not in the path of `--call`. Examples are `body.order.id`, `query.id` and `header.X-Order`.',
  },
  callAnswer: {
    flags: '--call-answer <body>',
    description: 'Reply with this body to every request that your application sends to `{work}`.',
    byDefault: '`{}`',
  },
  key: {
    flags: '--key <pattern>',
    description:
      "Treat these Redis keys as your application's lock. The pattern may have one `*`, as in `'order:*'`.",
    byDefault: 'the test finds the lock in the commands that it sees',
  },
  enter: {
    flags: '--enter <message>',
    description:
      "Take this log message to mean that an instance has got the lock, as in `'BEGIN job {key}'`. You can repeat this option.",
    parse: repeated,
  },
  exit: {
    flags: '--exit <message>',
    description:
      "Take this log message to mean that an instance has finished its work under the lock, as in `'END job {key}'`. You can repeat this option.",
    parse: repeated,
  },
} as const satisfies OptionSpecs;
