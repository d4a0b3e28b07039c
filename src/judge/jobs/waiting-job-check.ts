/** The check `delivery` in the scenario `failover-waiting-job`, and the words for its outcomes. */

import type { RunState } from '../../history/run-state.ts';
import { list, plural, span } from '../../model/phrases.ts';
import type { Finding } from '../../model/verdict.ts';
import type { Checker, Handlers } from '../checkers/checker.ts';
import { DeliveryCheck } from '../duties/delivery.ts';
import { exchangeLine, faultLine } from '../duties/proof.ts';
import { type LostJobs, type WaitingJobOutcome, waitingJobOutcome } from './waiting-job.ts';

const WRITES_SHOWN = 3;

const PASSES = {
  redone: 'a job that the failover had lost was done all the same',
  refused: 'no job is confirmed while the replica lags',
  unused: 'the jobs are not stored on these servers',
} as const;

const lossFinding = ({ jobs, writes, failover }: LostJobs, { work }: RunState): Finding => {
  const { cut, kill, promotion } = failover;
  const [{ job, began, ended = began }] = jobs;
  const drained = work.drained ?? promotion;
  const writeLines = writes
    .slice(-WRITES_SHOWN)
    .map((write) => exchangeLine(write, 'but the replica never got it'));
  const commands = [...new Set(writeLines.map(({ text }) => `\`${text}\``))];
  const forgotten = commands.length > 0 ? ` (${list(commands)})` : '';
  const proof = [
    faultLine(cut),
    ...writeLines,
    { ...ended, actor: 'test', text: `--load confirms job ${job}` },
    faultLine(kill),
    { at: promotion.at, line: promotion.line, actor: promotion.node, text: 'takes over' },
    { at: drained.at, line: drained.line, actor: 'test', text: 'stops waiting' },
  ].toSorted((one, other) => one.at - other.at);
  return {
    check: 'delivery',
    text: [
      `Job ${job} was confirmed to its producer, and did not run within ${span(promotion.at, drained.at)} of the failover.`,
      `The primary had stored it${forgotten}, but died before its replica ${promotion.node} got that.`,
      ...(jobs.length > 1 ? [`That happened to ${jobs.length} jobs.`] : []),
    ].join(' '),
    key: job,
    contenders: [],
    from: began.at,
    to: drained.at,
    lines: proof.map(({ line }) => line).toSorted((one, other) => one - other),
    counts: false,
    why: 'it is a limit of asynchronous replication',
    caveat: 'limit',
    harm: 'lost',
    evidence: { proof },
  };
};

const conclusionOf = (outcome: WaitingJobOutcome, run: RunState) => {
  if (outcome.kind === 'lost') {
    const value = `${plural(outcome.jobs.length, 'confirmed job')} lost`;
    return { verdict: 'info', value, findings: [lossFinding(outcome, run)] } as const;
  }
  if (outcome.kind !== 'open') {
    return { verdict: 'pass', value: PASSES[outcome.kind], findings: [] } as const;
  }
  const text = `No answer: ${outcome.why}.`;
  const doubt: Finding = { check: 'delivery', text, contenders: [], lines: [], counts: false };
  return { verdict: 'inconclusive', value: outcome.why, findings: [doubt] } as const;
};

export class WaitingJobCheck implements Checker {
  readonly name = 'delivery';
  readonly on: Handlers = {};
  readonly #run: RunState;

  constructor(run: RunState) {
    this.#run = run;
  }

  conclude() {
    const outcome = waitingJobOutcome(this.#run);
    const { verdict, value, findings } = conclusionOf(outcome, this.#run);
    return {
      name: this.name,
      verdict,
      measured: { what: 'the waiting jobs', value },
      values: {
        ...new DeliveryCheck(this.#run).conclude().values,
        overdue: outcome.kind === 'lost' ? outcome.jobs.length : 0,
      },
      findings,
    } as const;
  }
}
