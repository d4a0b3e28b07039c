/**
 * Shows where the time of `test --races-only` goes. It counts the requests by their purpose, and
 * the processor time by process. With `--failover`, it measures `run --scenario failover` instead. It
 * needs Linux, a build, and the machine to itself.
 *
 *     npm run bench:time -- [FOLDER] [--failover] [--earlier CLI]
 *
 * FOLDER has an application and its redlock-chaos.yaml. Without it, a small shop of our own is
 * tested. CLI is the redlock-chaos.js of another build, which is then measured first.
 */
import { cpus } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { invoke, ROOT } from '../harness/product.ts';
import { shopArguments } from '../requests/shop-arguments.ts';
import { Processes } from './processes.ts';
import { Purposes } from './purposes.ts';

const SAMPLE_INTERVAL = 500;
const RACES = ['test', '--races-only', '--for', '1h'];
const FAILOVER = ['run', '--scenario', 'failover'];

type Figures = ReadonlyMap<string, number>;

const { values, positionals } = parseArgs({
  options: { earlier: { type: 'string' }, failover: { type: 'boolean' } },
  allowPositionals: true,
});
const [project] = positionals;
const interruption = new AbortController();
process.once('SIGINT', () => interruption.abort());

const idleSeconds = (): number => cpus().reduce((sum, { times }) => sum + times.idle, 0) / 1_000;

/** A total for each owner, followed by those of its programs that took at least a second. */
const processorFiguresOf = ({ times }: Processes): [string, number][] => {
  const totals = new Map<string, number>();
  for (const { name, owner, seconds } of times.values()) {
    for (const label of [`processor (s), ${owner}`, `processor (s), ${owner}: ${name}`]) {
      totals.set(label, (totals.get(label) ?? 0) + seconds);
    }
  }
  return [...totals]
    .filter(([, seconds]) => seconds >= 1)
    .sort(([one], [other]) => one.localeCompare(other));
};

interface Printed {
  readonly stdout: string;
  readonly stderr: string;
}

const failoverFiguresOf = ({ stderr }: Printed): [string, number][] => [
  ['finished failovers', stderr.match(/^Failover \d+ of \d+/gm)?.length ?? 0],
];

const raceFiguresOf = async (
  { stdout, stderr }: Printed,
  purposes: Purposes,
): Promise<[string, number][]> => {
  const { test, findings = [] } = JSON.parse(stdout || '{}');
  if (!test?.data) throw new Error(`the test has raced nothing:\n${stderr}`);
  const counts = [...(await purposes.count())].filter(([, count]) => count > 0);
  const requests = counts.reduce((sum, [, count]) => sum + count, 0);
  const pairs = test.data.pairs?.raced ?? 1;
  return [
    ['the first bug (s)', Number(/Bug after ([\d.]+) s/.exec(stderr)?.[1])],
    ['findings', findings.length],
    ['pairs', pairs],
    ['requests for each pair', requests / pairs],
    ['requests', requests],
    ...counts.map(([purpose, count]): [string, number] => [`requests: ${purpose}`, count]),
  ];
};

const measure = async (name: string, cli?: string): Promise<Figures> => {
  const folder = join(ROOT, '.redlock-chaos', 'bench', 'time', name);
  const cwd = resolve(project ?? folder);
  const processes = new Processes();
  const purposes = new Purposes();
  const memory: number[] = [];
  const timer = setInterval(() => {
    processes.sample();
    if (!values.failover) purposes.sample();
    memory.push(processes.megabytes);
  }, SAMPLE_INTERVAL);
  const began = { at: performance.now(), idle: idleSeconds() };
  const command = values.failover ? FAILOVER : RACES;
  const args = [...command, '--infra', 'local', '--json', ...(project ? [] : shopArguments(100))];
  const printed = await invoke({
    folder,
    cwd,
    args,
    cli,
    signal: interruption.signal,
  }).finally(() => clearInterval(timer));
  const whole = (performance.now() - began.at) / 1_000;
  const idle = idleSeconds() - began.idle;
  return new Map([
    ['the whole test (s)', whole],
    ...(values.failover ? failoverFiguresOf(printed) : await raceFiguresOf(printed, purposes)),
    ['starts of instances', processes.instances.size],
    ...processorFiguresOf(processes),
    ['idle time of the processors (%)', (100 * idle) / (whole * cpus().length)],
    ['most memory in the first half (MB)', Math.max(...memory.slice(0, memory.length / 2))],
    ['most memory (MB)', Math.max(...memory)],
  ]);
};

const earlier = values.earlier ? await measure('earlier', resolve(values.earlier)) : undefined;
const current = await measure('current');
const cell = (figure = Number.NaN, digits = 0): string =>
  (Number.isFinite(figure) ? figure.toFixed(digits) : '').padStart(9);
const labels = [...new Set([...current.keys(), ...(earlier?.keys() ?? [])])];
const width = Math.max(...labels.map(({ length }) => length));
if (earlier) console.log(`${''.padEnd(width)}  earlier      now    ratio`);
for (const label of labels) {
  const before = earlier?.get(label);
  const now = current.get(label);
  const cells = earlier
    ? cell(before) + cell(now) + cell(Number(now) / Number(before), 2)
    : cell(now);
  console.log(label.padEnd(width) + cells);
}
