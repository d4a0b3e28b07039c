/** Situations from public bug reports that no built-in scenario covers in full. */
// @module-tag long
// @module-tag nightly
// @sample a replica that goes around its proxy
// @sample a run without any grant
import { readFileSync } from 'node:fs';
import type { Readable } from 'node:stream';
import { describe, expect, it } from 'vitest';
import { SCENARIOS } from '../../chaos/catalogue.ts';
import { RunningCommand } from '../../src/cli/command.fixture.ts';
import { expectRun } from '../../src/cli/expect-run.fixture.ts';
import { holds, type Scenario, type Story, unavailable, violates } from '../../src/index.ts';
import type { HistoryEvent } from '../../src/model/event.ts';
import type { RunResult } from '../../src/model/verdict.ts';
import { MODES } from '../../src/servers/cluster.fixture.ts';
import { connectEngine } from '../../src/servers/runtime/docker/engine.ts';
import { historyOf, ofType } from './details.fixture.ts';
import { expectNoLeftovers } from './run-pairs.fixture.ts';

interface CaseRun {
  readonly run: RunResult;
  readonly history: readonly HistoryEvent[];
}

const resultOf = (stdout: string): CaseRun => {
  const [run] = (JSON.parse(stdout) as { runs: RunResult[] }).runs;
  if (!run) throw new Error('there was no run');
  return { run, history: historyOf(run) };
};

/** Runs a built-in scenario by name, or one that the test has written. */
const runCase = async (
  nameOrScenario: string | Scenario,
  lock: string,
  ...flags: readonly string[]
): Promise<CaseRun> => {
  const files: Readonly<Record<string, string>> =
    typeof nameOrScenario === 'string' ? {} : { 'case.yaml': JSON.stringify(nameOrScenario) };
  const name = typeof nameOrScenario === 'string' ? nameOrScenario : 'case.yaml';
  using command = new RunningCommand(
    ['run', '-s', name, '-l', lock, '--infra', 'local', '--retries', '0', '--json', ...flags],
    {},
    files,
  );
  const { stdout, stderr } = await command.finished;
  if (stdout === '') throw new Error(stderr);
  return resultOf(stdout);
};

const caseOf = (topology: keyof Scenario['stories'], story: Story): Scenario => ({
  name: 'case',
  sentence: 'A case.',
  story: 'A case.',
  sources: [],
  locks: ['single'],
  stories: { [topology]: story },
});

const workload = {
  contenders: 3,
  ttl: 2_000,
  hold: [20, 40],
  think: [10, 30],
  retry: [10, 30],
} as const;

expectNoLeftovers();

describe('lock libraries', () => {
  it('if the SETs never arrive, no key is left, even by a lock that releases only its granted nodes', async () => {
    const story: Story = {
      // An answer that is only late would leave a key behind.
      options: { nodeTimeout: '500' },
      workload: { ...workload, ttl: 10_000, waiting: ['c1'], roles: { c1: { attempts: 1 } } },
      steps: [
        { name: 'turns', when: { on: 'gate', gate: 'acquire', after: 3 }, keep: ['c2', 'c3'] },
        {
          name: 'mute',
          when: { on: 'previous' },
          // Over a link that is down they would arrive when it is up again.
          inject: { kind: 'refuse', nodes: ['redis-3', 'redis-4', 'redis-5'], from: 'c1' },
        },
        { name: 'a', when: { on: 'previous' }, let: ['c1'] },
        { name: 'heal', when: { on: 'event', type: 'fail', by: 'c1' }, heal: ['mute'] },
      ],
      recovery: { grants: 3, within: 3_000 },
      coverage: { faultsMeetLiveLock: false },
      expect: holds('no SET arrived, so no key is left'),
    };
    for (const lock of ['redlock', 'redlock-release-granted']) {
      const ran = await runCase(caseOf('independent', story), lock);
      expectRun(ran.run, { lock, verdict: 'holds', doubts: [] });
    }
  });

  it('a lock that needs only one node has two holders without any fault', async () => {
    // Two attempts must meet while a release is on its way, so the instances ask without a pause.
    const story: Story = {
      workload: { contenders: 4, ttl: 3_000, hold: [20, 30], think: [0, 1], retry: [0, 1] },
      steps: [],
      recovery: { grants: 100, within: 60_000 },
      coverage: { faultsMeetLiveLock: false },
      expect: violates('mutual-exclusion:split-brain', 'one vote is no majority'),
    };
    const ran = await runCase(caseOf('independent', story), 'redlock-one-vote');
    expectRun(ran.run, { verdict: 'violated', asExpected: true });
    expect(ofType(ran.history, 'fault')).toEqual([]);
    const first = ran.run.checks.find(({ name }) => name === 'mutual-exclusion')?.findings[0];
    expect(first?.contenders).toHaveLength(2);
  });

  it('a release that reaches no server is recorded, its owner continues, and others wait no longer than the lease', async () => {
    const story: Story = {
      workload: { ...workload, ttl: 8_000, waiting: ['c1'], roles: { c1: { hold: [200, 200] } } },
      steps: [
        // Another contender holds the lock when the next step is armed. It must not be detained, or
        // c1 would never get its turn.
        { name: 'taken', when: { on: 'event', type: 'enter' }, let: ['c1'] },
        {
          name: 'gone',
          when: { on: 'event', type: 'enter', by: 'c1' },
          detain: { gate: 'exit', until: 'done', atMost: 7_000 },
          inject: { kind: 'refuse', nodes: 'all' },
        },
        { name: 'left', when: { on: 'event', type: 'exit', by: 'c1' }, let: [] },
        // Long before the lease ends, so that its key is seen to keep others out.
        { name: 'back', when: { on: 'previous', plus: 500 }, heal: ['gone'] },
      ],
      recovery: { grants: 3, within: 12_000 },
      coverage: { faultsMeetLiveLock: true },
      expect: holds('a release that is lost costs time only'),
    };
    const ran = await runCase(caseOf('independent', story), 'redlock');
    expectRun(ran.run, { verdict: 'holds', asExpected: true, doubts: [] });
    const failed = ran.history.filter(
      (event) =>
        (event.type === 'info' || event.type === 'fail') &&
        event.f === 'release' &&
        event.writer === 'c1',
    );
    expect(failed.length).toBeGreaterThan(0);
    const longest = Number(
      ran.run.checks.find(({ name }) => name === 'liveness')?.values['longestWithoutGrantMillis'],
    );
    expect(longest).toBeGreaterThan(7_000);
  });
});

// They wait for elections most of the time.
describe.concurrent('Sentinel', () => {
  it('a client with failoverDetector leaves the frozen primary, and gets the lock while that is frozen', async () => {
    // One replica has the holder's key before the primary freezes, and that one takes its place: it
    // must keep others out.
    const options = ['--lock-option', 'failoverDetector=yes', '--lock-option', 'wait=1'];
    const sentinelStory = SCENARIOS.find(({ name }) => name === 'frozen-primary')?.stories.sentinel;
    if (!sentinelStory) throw new Error('there is no such story');
    // The key must outlast an election, however long that takes.
    const story: Story = {
      ...sentinelStory,
      workload: { ...sentinelStory.workload, ttl: 15_000 },
      recovery: { ...sentinelStory.recovery, within: 30_000 },
    };
    const { run } = await runCase(
      caseOf('sentinel', story),
      'sentinel',
      ...options,
      '--expect',
      'holds',
    );
    expectRun(run, { verdict: 'holds', asExpected: true });
  });

  const failovers = (onReadonly: string): Story => ({
    options: { onReadonly },
    workload: { ...workload, ttl: 6_000, hold: [80, 160] },
    steps: [1, 2, 3].flatMap((turn): Story['steps'] => [
      {
        name: `exchange-${turn}`,
        when: { on: 'event', type: 'exit', count: 3 },
        inject: { kind: 'planned-failover' },
        limit: 60_000,
      },
      { name: `promotion-${turn}`, when: { on: 'previous' }, await: 'promotion', limit: 60_000 },
      { name: `demotion-${turn}`, when: { on: 'previous' }, await: 'demotion', limit: 60_000 },
    ]),
    recovery: { grants: 6, within: 15_000 },
    coverage: { faultsMeetLiveLock: true },
    expect: {
      kind: 'violations',
      required: [],
      allowed: [{ check: 'mutual-exclusion', class: 'split-brain' }],
    },
  });

  it.each(['reconnect', 'stay'])(
    'three planned failovers with onReadonly=%s; Redis 7 closes the connections to the old primary itself',
    async (onReadonly) => {
      const ran = await runCase(caseOf('sentinel', failovers(onReadonly)), 'sentinel');
      expectRun(ran.run, { asExpected: true, doubts: [], exitCode: 0 });
      const promoted = ofType(ran.history, 'milestone').filter(({ what }) => what === 'promoted');
      expect(promoted).toHaveLength(3);
      // After the last one every contender talks to the real primary, which grants or refuses the
      // lock.
      const last = new Map(
        ran.history
          .filter((event) => event.type === 'ok' || event.type === 'fail')
          .filter(
            ({ f, answers }) =>
              f === 'acquire' &&
              answers?.some(({ said }) => said === 'granted' || said === 'refused'),
          )
          .map(({ writer, answers }) => [writer, answers?.[0]?.node]),
      );
      expect([...last.keys()].sort()).toEqual(['c1', 'c2', 'c3']);
      expect([...last.values()]).toEqual([...last].map(() => promoted.at(-1)?.node));
      expect(ofType(ran.history, 'death')).toEqual([]);
    },
  );

  it.each(['stop', 'kill'] as const)(
    'the primary ends (%s), a replica takes over, and the old one comes back as its replica',
    async (how) => {
      const story: Story = {
        workload: { ...workload, ttl: 6_000, hold: [80, 160] },
        steps: [
          {
            name: 'end',
            when: { on: 'event', type: 'exit', count: 2 },
            inject: { kind: 'kill', nodes: 'primary', how },
          },
          { name: 'promotion', when: { on: 'previous' }, await: 'promotion', limit: 60_000 },
          { name: 'back', when: { on: 'previous' }, heal: ['end'] },
          { name: 'demotion', when: { on: 'previous' }, await: 'demotion', limit: 60_000 },
        ],
        recovery: { grants: 3, within: 15_000 },
        coverage: { faultsMeetLiveLock: false },
        expect: { kind: 'any' },
      };
      const ran = await runCase(caseOf('sentinel', story), 'sentinel');
      expectRun(ran.run, { asExpected: true, doubts: [] });
      expect(
        ofType(ran.history, 'milestone').filter(({ what }) => what === 'demoted'),
      ).toMatchObject([{ node: 'redis-6' }]);
    },
  );
});

describe('clocks', () => {
  it('servers that are all three seconds off cause no finding: the history uses one monotonic clock', async () => {
    const story: Story = {
      workload,
      steps: [
        {
          name: 'off',
          when: { on: 'gate', gate: 'acquire', after: 2 },
          inject: { kind: 'step-clock', nodes: 'all', by: 3_000 },
        },
        { name: 'turns', when: { on: 'event', type: 'exit', count: 10 }, let: [] },
        { name: 'right', when: { on: 'gate', gate: 'acquire', after: 0 }, heal: ['off'] },
      ],
      recovery: { grants: 5, within: 5_000 },
      coverage: { faultsMeetLiveLock: true },
      expect: holds('all clocks have the same offset'),
    };
    expectRun((await runCase(caseOf('independent', story), 'redlock')).run, {
      verdict: 'holds',
      doubts: [],
    });
  });
});

describe('inconclusive runs', () => {
  it('sentinels in TILT are named if no replica is promoted', async () => {
    const story: Story = {
      workload: { ...workload, ttl: 6_000 },
      steps: [
        {
          name: 'stand',
          when: { on: 'event', type: 'exit', count: 2 },
          inject: { kind: 'pause', nodes: 'sentinels' },
        },
        { name: 'go', when: { on: 'previous', plus: 2_600 }, heal: ['stand'] },
        { name: 'kill', when: { on: 'previous' }, inject: { kind: 'kill', nodes: 'redis-6' } },
        { name: 'promotion', when: { on: 'previous' }, await: 'promotion', limit: 4_000 },
      ],
      recovery: { grants: 1, within: 5_000 },
      coverage: { faultsMeetLiveLock: false },
      expect: { kind: 'any' },
    };
    const { run } = await runCase(caseOf('sentinel', story), 'sentinel');
    expectRun(run, { verdict: 'inconclusive', exitCode: 3 });
    expect(run.doubts.join(' ')).toMatch(
      /no replica was promoted within 4000 ms: in TILT, .*: sentinel-1, sentinel-2, sentinel-3/,
    );
  });

  it('a replica that goes around its proxy: the cut of replication is not proved, and the run does not count', async () => {
    const original = readFileSync(new URL('../../docker-compose.yml', import.meta.url), 'utf8');
    // redis-7 follows its primary directly, and not through the link that is cut.
    const lying = original.replace(
      '--replica-announce-port, "6407", --repl-diskless-sync-delay, "0", --replicaof, redis-6, "6406"',
      '--replica-announce-port, "6407", --repl-diskless-sync-delay, "0", --replicaof, pod-6, "16406"',
    );
    expect(lying).not.toBe(original);
    using command = new RunningCommand(
      [
        'run',
        '-s',
        'failover',
        '-l',
        'sentinel',
        '--infra',
        'local',
        '--json',
        '--topology-file',
        'lying.yml',
      ],
      {},
      { 'lying.yml': lying },
    );
    const { run } = resultOf((await command.finished).stdout);
    expectRun(run, { verdict: 'inconclusive', exitCode: 3 });
    expect(run.doubts.join(' ')).toMatch(
      /The fault of step "cut" was not proved: a marker written on redis-6 reached redis-7/,
    );
  });

  it.runIf(MODES.includes('docker'))(
    'a killed container that is restarted from outside: the fault did not last',
    async () => {
      const docker = await connectEngine();
      const ofOurs = ['redlock-chaos.run', 'com.docker.compose.service=redis-1'];
      const events = (await docker.getEvents({
        filters: { event: ['die'], label: ofOurs },
      })) as Readable;
      events.once(
        'data',
        (line) =>
          void docker.getContainer((JSON.parse(String(line)) as { id: string }).id).start(() => {}),
      );
      const story: Story = {
        // Containers on a busy machine miss the usual 50 ms, and then nobody gets the lock.
        options: { nodeTimeout: '500' },
        workload,
        steps: [
          {
            name: 'crash',
            when: { on: 'gate', gate: 'acquire', after: 2 },
            inject: { kind: 'kill', nodes: 'redis-1' },
          },
          { name: 'return', when: { on: 'previous', plus: 1_500 }, heal: ['crash'] },
        ],
        recovery: { grants: 3, within: 5_000 },
        coverage: { faultsMeetLiveLock: false },
        expect: holds('nobody held it'),
      };
      const { run } = await runCase(
        caseOf('independent', story),
        'redlock',
        '--infra',
        'docker',
      ).finally(() => events.destroy());
      expectRun(run, { verdict: 'inconclusive', exitCode: 3 });
      expect(run.doubts.join(' ')).toMatch(
        /The fault of step "crash" was not (proved|healed): redis-1/,
      );
    },
  );

  it('a run without any grant never passes', async () => {
    const story: Story = {
      workload: { ...workload, waiting: ['c1', 'c2', 'c3'] },
      steps: [
        { name: 'dead', when: { on: 'previous' }, inject: { kind: 'kill', nodes: 'all' } },
        { name: 'try', when: { on: 'previous' }, let: ['c1', 'c2', 'c3'] },
      ],
      recovery: { grants: 1, within: 1_000, unhealed: true },
      coverage: { faultsMeetLiveLock: false },
      expect: unavailable('all are dead'),
    };
    const { run } = await runCase(caseOf('independent', story), 'redlock');
    expectRun(run, { verdict: 'inconclusive', exitCode: 3 });
    expect(run.doubts.join(' ')).toContain('Nobody was ever granted the lock');
  });

  it('a trigger that never fires is named, and makes the run inconclusive', async () => {
    const story: Story = {
      workload,
      steps: [
        {
          name: 'never',
          when: { on: 'event', type: 'death' },
          limit: 300,
          inject: { kind: 'kill', nodes: 'redis-1' },
        },
      ],
      recovery: { grants: 1, within: 5_000 },
      coverage: { faultsMeetLiveLock: false },
      expect: violates('mutual-exclusion', 'never'),
    };
    const { run } = await runCase(caseOf('independent', story), 'redlock');
    expectRun(run, { verdict: 'inconclusive', exitCode: 3 });
    expect(run.doubts.join(' ')).toContain('Step "never": after 300 ms the test was still waiting');
  });
});

it('the current holder is not detained by a step that waits for the next `enter`', async () => {
  const story: Story = {
    workload: { ...workload, ttl: 8_000, hold: [300, 300] },
    steps: [
      { name: 'first', when: { on: 'event', type: 'enter' }, let: [] },
      {
        name: 'next',
        when: { on: 'event', type: 'enter' },
        detain: { gate: 'exit', until: 'done', atMost: 6_000 },
        inject: { kind: 'latency', nodes: 'a vote', latency: 50 },
      },
    ],
    recovery: { grants: 3, within: 5_000 },
    coverage: { faultsMeetLiveLock: true },
    expect: holds('an answer is a little late'),
  };
  const ran = await runCase(caseOf('independent', story), 'redlock');
  expectRun(ran.run, { verdict: 'holds', doubts: [] });
  const entered = ofType(ran.history, 'enter')[0];
  const left = ofType(ran.history, 'exit')[0];
  const fault = ofType(ran.history, 'fault')[0];
  expect(left?.writer).toBe(entered?.writer);
  // A detained holder would leave after the fault.
  expect(left?.at).toBeLessThan(fault?.at ?? 0);
});
