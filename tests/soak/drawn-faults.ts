/**
 * Draws overlapping faults at random. Each must be reported as proved or unproved, and none may
 * abort the run.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { RunningCommand } from '../../src/cli/command.fixture.ts';
import type { EventOf, HistoryEvent } from '../../src/model/event.ts';
import type { FaultSpec, Scenario, Step, Story } from '../../src/model/scenario.ts';
import type { RunResult } from '../../src/model/verdict.ts';
import { oneOf, type Part, rounds, type Soak } from './soak.ts';

const FULL = 100;
const FAULTS = 7;
const CONTENDERS = 3;

const LOCKS = { single: 'single', independent: 'redlock', sentinel: 'sentinel' } as const;
type Drawn = keyof typeof LOCKS;

const NODES: Readonly<Record<Drawn, readonly string[]>> = {
  single: ['redis-1', 'all'],
  independent: [
    'redis-1',
    'redis-2',
    'redis-3',
    'all',
    'a node',
    'a vote',
    'minority',
    'majority',
    'votes of c1',
  ],
  sentinel: ['redis-6', 'redis-7', 'primary', 'a replica', 'replicas', 'all', 'a node'],
};

const ONLY_SENTINEL: readonly FaultSpec[] = [
  { kind: 'cut-replication' },
  { kind: 'cut-replication', direction: 'both' },
  { kind: 'cut-sentinels' },
  { kind: 'isolate-primary' },
  { kind: 'planned-failover' },
  { kind: 'pause', nodes: 'sentinels' },
];

const between = ({ random }: Soak, least: number, most: number): number =>
  Math.round(least + random() * (most - least));

/** Draws one fault, of any kind and with random parameters. */
const drawFault = (soak: Soak, topology: Drawn): FaultSpec => {
  const nodes = oneOf(soak, ...NODES[topology]);
  const contender = oneOf(soak, 'c1', 'c2', 'c3', 'the holder', 'all');
  const link = { nodes, from: oneOf(soak, 'contenders', 'contenders', 'c1', 'the holder') };
  const oneWay = oneOf(soak, 'upstream', 'downstream');
  const direction = oneOf(soak, oneWay, 'both');
  return oneOf<FaultSpec>(
    soak,
    {
      kind: 'latency',
      ...link,
      direction,
      latency: between(soak, 5, 80),
      jitter: between(soak, 0, 5),
    },
    { kind: 'latency', ...link, direction: oneWay, latency: between(soak, 10, 40) },
    { kind: 'bandwidth', ...link, direction, rate: between(soak, 2, 500) },
    { kind: 'slow-close', ...link, delay: between(soak, 20, 400) },
    { kind: 'reset', ...link, direction: oneWay },
    { kind: 'reset', ...link, direction: oneWay },
    { kind: 'cut', ...link, direction },
    { kind: 'cut', ...link, direction: oneWay },
    { kind: 'refuse', ...link },
    { kind: 'hold-replies', ...link },
    { kind: 'kill', nodes, how: oneOf(soak, 'kill', 'stop') },
    { kind: 'kill', nodes },
    { kind: 'pause', nodes, how: oneOf(soak, 'stop', 'freeze') },
    { kind: 'isolate', nodes: topology === 'sentinel' ? 'primary' : nodes },
    { kind: 'throttle', nodes, share: 0.2 },
    { kind: 'slow-disk', nodes, delay: between(soak, 200, 600) },
    { kind: 'step-clock', nodes, by: oneOf(soak, 1, -1) * between(soak, 100, 5_000) },
    { kind: 'stop-contender', contender },
    { kind: 'kill-contender', contender },
    { kind: 'block-loop', contender, for: between(soak, 100, 1_500) },
    { kind: 'step-contender-clock', contender, by: oneOf(soak, 1, -1) * between(soak, 100, 5_000) },
    ...(topology === 'sentinel' ? ONLY_SENTINEL : []),
  );
};

const drawSteps = (soak: Soak, topology: Drawn): Step[] => {
  const lasting: string[] = [];
  // Faults on the holder need one.
  const first: Step = { name: 'first', when: { on: 'event', type: 'enter' }, let: [] };
  const drawn = Array.from({ length: FAULTS }, (_, index): Step[] => {
    const name = `fault-${index + 1}`;
    const when: Step['when'] = { on: 'chance', between: [0, 300] };
    const inject = drawFault(soak, topology);
    const heal: Step[] = [];
    // Faults heal in any order, while others are still active.
    if (lasting.length > 0 && soak.random() < 0.4) {
      const [healed = ''] = lasting.splice(between(soak, 0, lasting.length - 1), 1);
      heal.push({ name: `heal-${index + 1}`, when, heal: [healed] });
    }
    if (soak.random() < 0.5) {
      return [...heal, { name, when, inject, for: between(soak, 50, 2_000) }];
    }
    lasting.push(name);
    return [...heal, { name, when, inject }];
  });
  return [first, ...drawn.flat()];
};

const drawScenario = (soak: Soak, topology: Drawn): Scenario => {
  const story: Story = {
    servers: { redis: { appendonly: 'yes', appendfsync: 'everysec' } },
    workload: {
      contenders: CONTENDERS,
      ttl: 1_500,
      hold: [20, 60],
      think: [10, 30],
      retry: [10, 40],
    },
    steps: drawSteps(soak, topology),
    recovery: { grants: 2, within: 15_000 },
    coverage: { faultsMeetLiveLock: false },
    expect: { kind: 'any' },
  };
  return {
    name: 'drawn',
    sentence: 'Drawn.',
    story: 'Drawn.',
    sources: [],
    locks: [LOCKS[topology]],
    stories: { [topology]: story },
  };
};

/** Faults whose injection or healing has no recorded result. */
const untold = (history: readonly HistoryEvent[]): string[] => {
  const faults = history.filter((event): event is EventOf<'fault'> => event.type === 'fault');
  const follows = ({ step, at }: EventOf<'fault'>, ...phases: readonly string[]): boolean =>
    faults.some(
      (later) =>
        later.step === step &&
        later.at >= at &&
        phases.includes(later.phase) &&
        later.detail !== '',
    );
  return faults.flatMap((fault) => {
    if (fault.phase === 'inject' && !follows(fault, 'proved', 'unproved')) {
      return [`${fault.step}: neither proved nor unproved`];
    }
    if (fault.phase === 'heal' && !follows(fault, 'healed', 'unhealed')) {
      return [`${fault.step}: neither healed nor unhealed`];
    }
    return [];
  });
};

export const drawnFaults: Part = async (soak) => {
  const verdicts = new Map<string, number>();
  let proved = 0;
  const done = await rounds(soak, FULL, async (round) => {
    const topology = oneOf(soak, ...(Object.keys(LOCKS) as Drawn[]));
    const scenario = JSON.stringify(drawScenario(soak, topology), null, 1);
    soak.doing(`drawn faults ${round}, on ${topology}: ${scenario}`);
    using command = new RunningCommand(
      ['run', '-s', './drawn.yaml', '--infra', 'local', '--json'],
      {},
      { 'drawn.yaml': scenario },
    );
    const { code, stdout, stderr } = await command.finished;
    if (code !== 0 && code !== 3) throw new Error(`exit ${code}: ${stderr}${stdout}`);
    const [run] = (JSON.parse(stdout) as { runs: readonly RunResult[] }).runs;
    if (code === 3 && run?.doubts.length === 0) {
      throw new Error(`inconclusive without a reason: ${stdout}`);
    }
    const lines = readFileSync(join(command.runs[0] ?? '', 'history.jsonl'), 'utf8')
      .trimEnd()
      .split('\n');
    const history = lines.map((line) => JSON.parse(line) as HistoryEvent);
    const missing = untold(history);
    if (missing.length > 0) throw new Error(missing.join('; '));
    proved += history.filter((event) => event.type === 'fault' && event.phase === 'proved').length;
    const verdict = run?.verdict ?? 'none';
    soak.doing(`drawn faults ${round}, ended ${verdict}: ${run?.doubts.join(' ')}`);
    verdicts.set(verdict, (verdicts.get(verdict) ?? 0) + 1);
  });
  return `${done} runs with overlapping faults, ${proved} faults proved; ${[...verdicts].map(([verdict, count]) => `${count} ${verdict}`).join(', ')}`;
};
