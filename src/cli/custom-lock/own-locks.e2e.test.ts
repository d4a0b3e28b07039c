/**
 * Custom locks in several languages, each with a popular client: every run has the known verdict.
 */
// @module-tag long
// @module-tag prepared
// @module-tag nightly
// @sample python on sentinel, in docker mode
// @sample postgres on postgresql-single
// @sample module on independent, in local mode
import { afterAll, expect, it } from 'vitest';
import type { RunResult } from '../../model/verdict.ts';
import { MODES } from '../../servers/cluster.fixture.ts';
import { canRunAsOrdinaryUser, ordinaryUser } from '../../testbed/ordinary-user.fixture.ts';
import { leftBehind, RunningCommand } from '../command.fixture.ts';
import { expectRuns } from '../expect-run.fixture.ts';
import { ownLock } from '../own-locks.fixture.ts';

const SAFE = { verdict: 'holds', asExpected: true } as const;
const NOT_SAFE = { verdict: 'violated', asExpected: false } as const;

afterAll(async () => {
  expect(await leftBehind()).toEqual([]);
});

/**
 * One lock runs every scenario that matters for programs. The others show that their client starts
 * and finds its servers.
 */
const LOCKS = [
  ['python', 'sentinel', { baseline: SAFE, 'pause-holder': NOT_SAFE, failover: NOT_SAFE }],
  ['node', 'sentinel', { failover: NOT_SAFE }],
  ['go', 'sentinel', { failover: NOT_SAFE }],
  ['shell', 'sentinel', { failover: NOT_SAFE }],
  // All threads of the holder are stopped.
  ['java', 'sentinel', { 'pause-holder': NOT_SAFE, failover: NOT_SAFE }],
  // A job queue decides itself when to acquire and release its locks.
  ['queue', 'sentinel', { baseline: SAFE, failover: NOT_SAFE }],
  ['module', 'independent', { 'pause-holder': NOT_SAFE, failover: SAFE }],
  ['etcd', 'etcd', { failover: SAFE }],
  ['python', 'single', { 'pause-holder': NOT_SAFE }],
  ['php', 'single', { baseline: SAFE, 'pause-holder': NOT_SAFE }],
  ['predis', 'single', { baseline: SAFE, 'pause-holder': NOT_SAFE }],
  ['cluster', 'cluster', { failover: NOT_SAFE }],
  // The lock belongs to a connection: a stopped holder keeps it, and a standby has no copy of it.
  [
    'postgres',
    'postgresql-single',
    { baseline: SAFE, 'pause-holder': SAFE, 'crash-restart': NOT_SAFE },
  ],
  ['postgres', 'postgresql', { failover: NOT_SAFE }],
  ['zookeeper', 'zookeeper-single', { 'pause-holder': NOT_SAFE, 'cut-off-briefly': SAFE }],
  ['zookeeper', 'zookeeper', { failover: SAFE }],
  // `consul lock` does not stop its command while the connection is only silent.
  ['consul', 'consul-single', { 'cut-off-holder': NOT_SAFE }],
  ['consul', 'consul', { failover: SAFE }],
] as const;

/** For the default check, which runs it without root. */
const QUICK = ['python on single'];

/** The class of the overlap, for each scenario with a violation. */
const CLASSES: Readonly<Record<string, string>> = {
  'pause-holder': 'overrun',
  'cut-off-holder': 'overrun',
  failover: 'split-brain',
  'crash-restart': 'split-brain',
};

const classesOf = ({ checks }: RunResult): readonly string[] =>
  checks.flatMap(({ findings }) =>
    findings.flatMap((finding) => (finding.counts && finding.class ? [finding.class] : [])),
  );

for (const mode of MODES) {
  for (const [language, on, outcomes] of LOCKS) {
    // In Docker, servers have other addresses. A few clients are enough there: one for each way to
    // find the servers.
    const expected = Object.entries(outcomes).filter(
      ([scenario]) => mode === 'local' || scenario === 'failover',
    );
    if (
      expected.length === 0 ||
      (mode === 'docker' && !['python', 'module', 'postgres'].includes(language))
    ) {
      continue;
    }
    const { isBuilt, words, env } = ownLock(language);
    const isQuick = mode === 'local' && QUICK.includes(`${language} on ${on}`);
    it.runIf(isBuilt && (!isQuick || canRunAsOrdinaryUser())).concurrent(
      `${language} on ${on}, in ${mode} mode`,
      { tags: isQuick ? ['quick'] : [] },
      async () => {
        const scenarios = expected.map(([scenario]) => scenario).join();
        // On a busy machine it takes a while to kill a server, and a hold must not end before that.
        const lease = on === 'independent' ? ['--ttl', '6000'] : [];
        using user = isQuick ? ordinaryUser() : undefined;
        using command = new RunningCommand(
          [
            'run',
            scenarios,
            ...[
              '--skip',
              'failover-renewing,node-crash-minority,split-vote-crash,split-vote-return',
            ],
            '--on',
            on,
            '--infra',
            mode,
            '--jobs',
            '1',
            '--retries',
            '0',
            '--json',
            ...lease,
            ...words,
          ],
          env,
          {},
          user?.wrapper,
        );
        const { code, stdout, stderr } = await command.finished;
        if (stdout === '') throw new Error(stderr);
        const { runs, failure } = JSON.parse(stdout) as { runs: RunResult[]; failure?: string };
        if (failure !== undefined) throw new Error(failure);
        const outcomesWanted = expected.map(([, outcome]) => outcome);
        expectRuns(runs, outcomesWanted);
        expect(code).toBe(outcomesWanted.includes(NOT_SAFE) ? 1 : 0);
        for (const run of runs) {
          if (run.verdict === 'violated') {
            expect([...new Set(classesOf(run))]).toEqual([CLASSES[run.scenario]]);
          }
        }
      },
    );
  }
}
