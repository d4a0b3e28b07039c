/** What the help says above the options of a topic, in each command that needs it. */
import type { TableCommand, Topic } from '../../model/options/option.ts';
import { ON_CHOICES } from '../../model/options/server-options.ts';

/** What the values of `--on` mean, where their names do not say it. */
const MEANINGS: Readonly<Record<string, string>> = {
  single: 'one Redis',
  sentinel: 'Redis with Sentinel',
  independent: 'or `redlock`, several Redis',
  managed: 'or `redis`, with a replica behind one address',
  cluster: 'Redis Cluster',
  postgresql: 'with a standby',
  'postgresql-pooled': 'behind PgBouncer',
  mysql: 'MariaDB',
};

export const serversInWords = (choices: readonly string[]): string => {
  const items = choices.map((name) => `\`${name}\`${MEANINGS[name] ? ` (${MEANINGS[name]})` : ''}`);
  return `\`--on\` takes ${items.join(', ')}.`;
};

const inAll = (text: string) => ({ test: text, run: text, hunt: text });

export const INTRODUCTIONS: { readonly [T in Topic]?: Partial<Record<TableCommand, string>> } = {
  program: inAll(
    'The test starts several instances of the command after `--`. Start your program directly, and not with `docker run`.',
  ),
  servers: inAll(serversInWords(ON_CHOICES)),
  requests: {
    test: 'Two requests at once must end as they do one after the other, with the same outcomes and the same rows. Each instance must listen on the port in its `PORT` variable.',
  },
  data: inAll(
    'An invariant is a rule that your data must always meet, such as that the stock is never negative.',
  ),
  jobs: inAll(
    "The mock API is an HTTP server of the test, which stands in for your real work or for a payment provider. Let each job call `$WORK_URL/ID` with its own id, or point your application at it with `--env 'API_URL={work}'`.",
  ),
  lock: inAll(
    'Let the work under your lock call `$WORK_URL/KEY`, where `KEY` names the lock. The test then checks that two instances never hold it at once, and that another one gets it when its holder dies.',
  ),
};
