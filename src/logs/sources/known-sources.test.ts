/** Each known source, in lines as its program writes them. */
import { describe, expect, it } from 'vitest';
import { parsePeriod } from '../../model/period.ts';
import { isoDate } from '../../model/time.ts';
import { answerOn, examined, logFile, START_TIME } from '../logs.fixture.ts';
import { KNOWN_SOURCES } from './known-sources.ts';
import { hasEvents } from './log-source.ts';

const at = (second: number, message: string): string =>
  `${isoDate(START_TIME + 1_000 * second)} ${message}`;
const APS = '"sync (trigger: interval[1:00:00], next run at: 2026-03-04 11:15:00 UTC)"';

const MESSAGES: Readonly<Record<string, readonly [enter: string, exit?: string]>> = {
  'client-go': [
    '1 leaderelection.go:271] "Successfully acquired lease" lock="shop/ctl"',
    '1 leaderelection.go:283] failed to renew lease shop/ctl: context deadline exceeded',
  ],
  Patroni: [
    'INFO: promoted self to leader by acquiring session lock',
    'INFO: Demoting self (immediate-nolock)',
  ],
  Vault: [
    '[INFO]  core: acquired lock, enabling active operation',
    '[WARN]  core: leadership lost, stopping active operation',
  ],
  Consul: [
    '[INFO]  agent.server: cluster leadership acquired',
    '[INFO]  agent.server: cluster leadership lost',
  ],
  Kafka: [
    'INFO [Controller id=#] # successfully elected as the controller. Epoch incremented to 7',
    'INFO [Controller id=#] Resigned',
  ],
  keepalived: ['(VI_1) Entering MASTER STATE', 'VRRP_Instance(VI_1) Entering BACKUP STATE'],
  'Spring Integration': [
    'DefaultCandidate{role=billing, id=c#} has been granted leadership; context: LockContext{role=billing, id=c#, isLeader=true}',
    'DefaultCandidate{role=billing, id=c#} leadership has been revoked: LockContext{role=billing, id=c#, isLeader=false}',
  ],
  RedBeat: ['INFO/MainProcess] beat: Acquired lock', 'INFO/MainProcess] beat: Releasing lock'],
  ShedLock: [
    "Locked 'nightly', lock will be held at most until 2026-03-04T11:00:00Z",
    "Task finished, lock 'nightly' will be released at 2026-03-04T10:30:00Z",
  ],
  Liquibase: [
    'liquibase.lockservice : Successfully acquired change log lock',
    'liquibase.lockservice : Successfully released change log lock',
  ],
  'Terraform trace': [
    '[TRACE] backend/local: reading remote state for workspace "shop"',
    '[TRACE] statemgr.Filesystem: unlocking shop.tfstate using fcntl flock',
  ],
  'Active Job': [
    'Performing SyncJob (Job ID: 7f3a) from Async(default)',
    'Error performing SyncJob (Job ID: 7f3a) from Async(default) in 9ms',
  ],
  Sidekiq: [
    'pid=7 tid=x1 class=SyncJob jid=7f3a INFO: start',
    'pid=7 tid=x1 jid=7f3a class=SyncJob elapsed=9.1: fail',
  ],
  APScheduler: [
    `Running job ${APS} (scheduled at 2026-03-04 10:15:00+00:00)`,
    `Job ${APS} executed successfully`,
  ],
  'Quartz history': [
    'Job DEFAULT.sync fired (by trigger DEFAULT.t) at: 10:15:00 03/04/2026',
    'Job DEFAULT.sync execution complete at 10:15:09',
  ],
  Quartz: ['Calling execute on job DEFAULT.sync'],
  'Celery beat': ['INFO/MainProcess] Scheduler: Sending due task daily sync (shop.tasks.sync)'],
  cron: ['(root) CMD (/opt/sync.sh (all))', '(root) CMDEND (/opt/sync.sh (all))'],
};

describe.each(KNOWN_SOURCES.filter((source) => hasEvents(source) && !source.logsResults))(
  '$name',
  ({ name, kind }) => {
    const [enter = '', exit] = MESSAGES[name] ?? [];
    const hold = (worker: number, from: number, to: number): string[] =>
      [at(from, enter), ...(exit ? [at(to, exit)] : [])].map((line) =>
        line.replaceAll('#', String(worker)),
      );
    const hourly = { oncePer: parsePeriod('1h') };
    const options = exit ? {} : hourly;

    it('is named, and shows two at once', async () => {
      const { result, judged } = await examined(
        [hold(1, 0, 9), hold(2, 3, 6)].map((lines, index) =>
          logFile(`${index}.log`, lines.join('\n')),
        ),
        options,
      );
      expect(judged.logs[0]?.reading.wording.sources.map((source) => source.name)).toEqual([name]);
      expect(result.exitCode).toBe(1);
    });

    it('passes where they take turns', async () => {
      expect(
        await answerOn(
          [hold(1, 0, 9), hold(2, 3_600, 3_606)],
          kind === 'schedule' ? hourly : options,
        ),
      ).toMatch(/^0/);
    });
  },
);

describe('a leader', () => {
  const leads = (second: number, name: string): string =>
    at(second, `INFO: no action. I am (${name}), the leader with the lock`);
  const promoted = (second: number): string =>
    at(second, 'INFO: promoted self to leader by acquiring session lock');

  it('from before the log is seen by its heartbeats', async () => {
    const log = [
      leads(0, 'db-a'),
      at(9, 'INFO: Lock owner: None; I am db-b'),
      promoted(10),
      leads(20, 'db-a'),
      leads(25, 'db-b'),
    ];
    expect(await answerOn([log])).toMatch(/^1: db-a and db-b .* for 10 s/);
  });

  it('that falls silent proves nothing', async () => {
    expect(await answerOn([[leads(0, 'db-a')], [promoted(40), leads(50, 'db-b')]])).toMatch(
      /^3: .*no line says that it had left/,
    );
  });

  it('that restarts did not lead meanwhile', async () => {
    const master = '(VI_1) Entering MASTER STATE';
    const backup = '(VI_1) Entering BACKUP STATE';
    const crashed = [at(0, master), at(50, 'Starting VRRP child process, pid=9'), at(51, backup)];
    expect(await answerOn([crashed, [at(20, master)]])).toMatch(/^3/);
  });

  it('has left before it fails to unlock', async () => {
    const [enter = '', exit = ''] = MESSAGES['Vault'] ?? [];
    expect(
      await answerOn([
        [at(0, enter), at(5, exit), at(20, 'core: unlocking HA lock failed')],
        [at(10, enter)],
      ]),
    ).toMatch(/^0/);
  });

  it('of one source does not meet that of another', async () => {
    const hold = (name: string, from: number) =>
      (MESSAGES[name] ?? []).map((message, index) => at(from + 5 * index, message ?? ''));
    expect(await answerOn([hold('Vault', 0), hold('Consul', 2)])).toMatch(
      /^3: .*Each lock has the lines of only one worker/,
    );
  });

  it('passes only beside a rival for the same lease', async () => {
    const led = [
      at(0, 'successfully acquired lease shop/ctl'),
      at(9, 'failed to renew lease shop/ctl: timed out'),
    ];
    const waits = (lease: string): string[] => [
      at(1, `attempting to acquire leader lease ${lease}...`),
    ];
    expect(await answerOn([led, waits('shop/ctl')])).toMatch(/^0/);
    expect(await answerOn([led, waits('mail/ctl')])).toMatch(
      /^3: .*Each lock has the lines of only one worker/,
    );
    expect(
      await answerOn([led.map((line) => `pod-1 | ${line}`)], { oncePer: parsePeriod('1d') }),
    ).toMatch(/^3/);
  });

  it('did not lead until its next process starts as a follower', async () => {
    const line = (second: number, host: string, pid: number, state: string): string =>
      at(second, `${host} Keepalived_vrrp[${pid}]: VRRP_Instance(web) Entering ${state} STATE`);
    const log = (pid: number): string[] => [
      line(0, 'gw1', 70, 'MASTER'),
      line(20, 'gw2', 80, 'MASTER'),
      line(50, 'gw1', pid, 'BACKUP'),
    ];
    expect(await answerOn([log(70)])).toMatch(/^1/);
    expect(await answerOn([log(71)])).toMatch(/^3/);
  });

  it("is seen by a Kafka controller's periodic work", async () => {
    const works = (second: number): string =>
      at(second, 'INFO [Controller id=1] Processing automatic preferred replica leader election');
    const next = at(
      100,
      'INFO [Controller id=2] Ready to serve as the new controller with epoch 8',
    );
    expect(await answerOn([[works(0), works(300)], [next]])).toMatch(/^1: 1 and 2/);
  });
});

it("judges a program's own lock before the source beside it, unless --source names that", async () => {
  const log = (from: number) => [
    at(from, 'acquired lock orders'),
    at(from + 1, 'released lock orders'),
    ...(MESSAGES['Sidekiq'] ?? []).map((message, index) =>
      at(20 + from + 9 * index, message ?? ''),
    ),
  ];
  expect(await answerOn([log(0), log(3)])).toMatch(/^0/);
  expect(await answerOn([log(0), log(3)], { source: 'sidekiq' })).toMatch(/^1: .* of 7f3a/);
  await expect(answerOn([log(0)], { source: 'Sidekick' })).rejects.toThrow(
    '--source Sidekick: there is no such source',
  );
});

it('does not pass the threads of one process for several workers', async () => {
  const run = (second: number, thread: string): string[] =>
    (MESSAGES['ShedLock'] ?? []).map((message, index) =>
      at(second + index, `DEBUG [${thread}] ${message}`),
    );
  const first = run(0, 'scheduling-1');
  const second = run(600, 'scheduling-2');
  expect(await answerOn([[...first, ...second]])).toMatch(/^3: .*may be threads of one process/);
  expect(await answerOn([first, second])).toMatch(/^0/);
  expect(await answerOn([[...first, ...second]], { who: 'the 1st word' })).toMatch(/^0/);
});

it('says why a source without grants decides nothing', async () => {
  expect(await answerOn([[at(0, 'Acquiring state lock. This may take a few moments...')]])).toMatch(
    /^3: .*Terraform prints/,
  );
});

it("reads a user's own source", async () => {
  const sources = [
    { name: 'billing', kind: 'lock', enter: ['>>> {key} by {who}'], exit: ['<<< {key} by {who}'] },
  ] as const;
  const log = ['>>> tax by ann', '>>> tax by bob', '<<< tax by ann', '<<< tax by bob'].map(
    (line, second) => at(second, line),
  );
  expect(await answerOn([log], { sources })).toMatch(
    /^1: ann and bob were both in the critical section of tax/,
  );
});
