/** Each broken form gets its remedy, and each fix of that remedy makes the test pass. */
// @module-tag long
// @module-tag nightly
// @sample the cases on redis
import { afterAll, describe, expect, it } from 'vitest';
import { leftBehind, RunningCommand } from '../../../src/cli/command.fixture.ts';
import { remedyInWords } from '../../../src/judge/data/remedies.ts';
import type { JsonDocument } from '../../../src/report/formats/json.ts';
import { pathOf } from '../service.fixture.ts';
import { formsOf, type Stage, type Suite } from './forms.ts';

afterAll(async () => expect(await leftBehind()).toEqual([]));

const SERVICE = ['node', pathOf('remedies/box-office.ts')];
/** Without `--state`, a stale cache is only a warning, which gets no remedy. */
const CACHED_PRICE = `printf '{"price": "%s"}' "$(redis-cli -u "$REDIS_URL" get cache_broken_key)"`;
const SERVERS = {
  updates: ['--on', 'postgresql-single'],
  checks: ['--on', 'postgresql-single'],
  redis: ['--on', 'single'],
  cache: ['--on', 'single', '--data', 'postgresql', '--state', CACHED_PRICE],
  documentUpdates: ['--on', 'mongodb'],
  documentChecks: ['--on', 'mongodb'],
  documentsAndRedis: ['--on', 'single', '--data', 'mongodb', '--state', CACHED_PRICE],
} satisfies Record<Suite, string[]>;

const tested = async (suite: Suite, stage: Stage) => {
  const routes = formsOf(suite, stage).flatMap((form) => form.routes);
  using command = new RunningCommand([
    ...['test', '--json', '--infra', 'local', '--settle', '100ms', '--races-only'],
    ...['--setup', `'${SERVICE.join("' '")}' ${suite} ${stage} migrate`, ...SERVERS[suite]],
    ...routes.flatMap(({ path }) => ['--request', `POST ${path}`]),
    ...['--', ...SERVICE, suite, stage],
  ]);
  const { code, stdout, stderr } = await command.finished;
  if (stdout === '') throw new Error(stderr);
  const { findings = [], answer }: JsonDocument = JSON.parse(stdout);
  return { code, findings, said: JSON.stringify(answer) };
};

describe.each(Object.keys(SERVERS) as Suite[])('the cases on %s', (suite) => {
  it('get their remedies', async () => {
    const { findings } = await tested(suite, 'broken');
    const bugs = findings.filter(({ level }) => level === 'bug');
    for (const { name, remedy, title, withNames } of formsOf(suite, 'broken')) {
      const own = bugs.filter(({ pairs }) => pairs.some((pair) => pair.includes(`/${name}/`)));
      const breaches = own.map(({ breach }) => breach);
      expect
        .soft(
          breaches.map(({ advice }) => advice),
          name,
        )
        .toContain(withNames(remedyInWords(remedy)));
      if (title) expect.soft(own.map((bug) => bug.title)).toContain(withNames(title));
    }
    if (suite === 'updates') expect(bugs.at(-1)?.columns).toEqual(['timestamp_broken_shows.seen']);
  });

  it('pass without a warning once they are mended', async () => {
    const { code, findings, said } = await tested(suite, 'mended');
    const remaining = findings.map(({ title, pairs }) => `${pairs}: ${title}`);
    expect({ code, remaining }, said).toEqual({ code: 0, remaining: [] });
  });
});
