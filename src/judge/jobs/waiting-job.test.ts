import { expect, it } from 'vitest';
import { WAITING_JOB } from '../../model/job-trials.ts';
import { Talk } from '../duties/talk.fixture.ts';
import { waitingJobOutcome } from './waiting-job.ts';

type Ending = 'confirmed' | 'failed' | 'hangs' | 'never-writes';

interface Plot {
  readonly topology?: string;
  readonly control?: Ending;
  readonly duringLag?: Ending;
  /** The node to which the producer writes. */
  readonly node?: string;
  readonly promoted?: string;
  readonly doneBeforeKill?: readonly string[];
  readonly doneAfterwards?: readonly string[];
}

const outcomeOf = ({
  topology = 'managed',
  control = 'confirmed',
  duringLag = 'confirmed',
  node = 'primary',
  promoted = 'replica',
  doneBeforeKill = [],
  doneAfterwards = ['control'],
}: Plot): string => {
  const talk = new Talk({ work: true, witness: 'work', ttl: null, topology });
  Object.assign(talk.events[0] ?? {}, { jobs: { deadline: 10_000, trial: WAITING_JOB } });
  const submit = (job: string, ending: Ending): void => {
    talk.wait(10).line('c2', { type: 'offer', job, state: 'begun' });
    talk.line('tap', { type: 'connection', by: 'c2', node, connection: 1, state: 'open' });
    if (ending !== 'never-writes') talk.send('c2', 'LPUSH jobs', '1', undefined, { node });
    if (ending === 'confirmed') talk.line('c2', { type: 'submit', job });
    if (ending === 'failed') talk.line('c2', { type: 'offer', job, state: 'failed' });
  };
  const work = (keys: readonly string[]): void => {
    for (const key of keys) {
      const hold = { op: talk.events.length, key };
      talk.wait(10).line('c1/1', { type: 'enter', ...hold });
      talk.line('c1/1', { type: 'exit', ...hold });
    }
  };
  const inject = (fault: string, nodes: string[]): void => {
    const line = { step: fault, fault, targets: nodes, nodes, detail: fault };
    talk.wait(10).line('nemesis', { type: 'fault', phase: 'inject', ...line });
  };
  const milestone = { type: 'milestone', step: 'end', detail: '' } as const;
  submit('control', control);
  inject('cut-replication', ['primary', 'replica']);
  submit('lagging', duringLag);
  work(doneBeforeKill);
  inject('kill', ['primary']);
  talk.line('nemesis', { ...milestone, what: 'promoted', node: promoted });
  work(doneAfterwards);
  talk.wait(10_000).line('conductor', { ...milestone, what: 'drained' });
  const outcome = waitingJobOutcome(talk.run);
  return outcome.kind === 'open' ? outcome.why : outcome.kind;
};

it.each<[string, Plot, RegExp]>([
  ['never runs', {}, /^lost$/],
  ['never runs on a cluster', { topology: 'cluster' }, /^lost$/],
  ['is enqueued again', { doneAfterwards: ['control', 'lagging'] }, /^redone$/],
  ['is refused', { duringLag: 'failed' }, /^refused$/],
  ['is written, but never confirmed', { duringLag: 'hangs' }, /^refused$/],
  ['has a producer that is slow to start', { duringLag: 'never-writes' }, /kept waiting/],
  ['has a producer that always fails', { control: 'failed', duringLag: 'failed' }, /submits none/],
  ['is done before the primary dies', { doneBeforeKill: ['lagging'] }, /kept waiting/],
  ['is on another shard', { topology: 'cluster', node: 'other' }, /kept waiting/],
  ['reaches the replica that takes over', { promoted: 'other' }, /did not lag/],
  ['has a worker that is stuck', { doneAfterwards: [] }, /took no job/],
])('judges a job that is submitted while the replica lags, and %s', (_, plot, outcome) => {
  expect(outcomeOf(plot)).toMatch(outcome);
});
