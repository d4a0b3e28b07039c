/**
 * Notes the instances that end by themselves. The test starts such an instance again, as a
 * supervisor would, so that the scenario can go on. Production may have no supervisor, so each
 * restart is reported as a caveat, beside the verdict on the scenario's own question.
 *
 * Most ends are only worth a note, as when a leader exits after it has lost its lease. But a standby
 * exists only to wait. If it exits although no fault has touched it, nobody is left to take over.
 */

import type { RunState } from '../../history/run-state.ts';
import type { Moment } from '../../history/time-span.ts';
import type { ProofLine } from '../../model/duty.ts';
import type { Stamp } from '../../model/event.ts';
import { processOf } from '../../model/incarnation.ts';
import { span } from '../../model/phrases.ts';
import type { Nanos } from '../../model/time.ts';
import { type CheckResult, type Finding, GIVES_UP, RESTARTED } from '../../model/verdict.ts';
import type { Handlers } from '../checkers/checker.ts';
import { enterLine } from './proof.ts';

/** The hold of the present leader, if the instances elect one and this instance is not it. */
export const leaderBeside = (instance: string, { subject, turns }: RunState) => {
  const hold = turns.held.at(-1);
  if (!subject.leadership.mustStepDown || !hold || hold.process === instance) return undefined;
  const hasDied = turns.deaths.some(
    ({ contender, line }) => processOf(contender) === hold.process && line > hold.entered.line,
  );
  return hasDied ? undefined : hold;
};

interface End extends Moment {
  readonly instance: string;
  /** Such as `it ended with code 0; its last line: …`. */
  readonly how: string;
  /** Undefined if a signal has ended it. */
  readonly code: number | undefined;
}

const endLine = ({ at, line, instance, how }: End): ProofLine => ({
  at,
  line,
  actor: instance,
  text: `ends by itself: ${how}`,
});

export class OwnEnds {
  readonly #run: RunState;
  /** By instance: when its previous process ended. */
  readonly #lastEndAt = new Map<string, Nanos>();
  /** By instance: an end that no start has followed yet. */
  readonly #unrestarted = new Map<string, End>();
  #firstRestart: Finding | undefined;
  #firstStandby: Finding | undefined;

  constructor(run: RunState) {
    this.#run = run;
  }

  readonly on: Handlers = {
    error: (event, line) => {
      if (!event.programEnd) return;
      const end = this.#ended(event, line, event.message, event.programEnd.code);
      if (end) this.#unrestarted.set(end.instance, end);
    },
    started: ({ writer }) => this.#restarted(this.#unrestarted.get(processOf(writer))),
    // A command that ends after each job, as one of cron does, is meant to be started again.
    rerun: (event, line) => {
      if (!this.#run.subject.leadership.isStated || this.#run.subject.isPeriodic) return;
      const { code } = event;
      const how = code === undefined ? 'a signal ended it' : `it ended with code ${code}`;
      this.#restarted(this.#ended(event, line, how, code));
    },
    kill: ({ contender, at }) => void this.#lastEndAt.set(processOf(contender), at),
  };

  /** Undefined if the test has asked for this end, or if a standby has given up. */
  #ended({ writer, at }: Stamp, line: number, how: string, code?: number): End | undefined {
    const end = { instance: processOf(writer), at, line, how: how.replace(/\.$/, ''), code };
    const standby = this.#findingOfStandby(end, this.#lastEndAt.get(end.instance) ?? 0);
    this.#lastEndAt.set(end.instance, at);
    this.#firstStandby ??= standby;
    return standby || this.#run.faults.shutdownOf(end.instance, at) ? undefined : end;
  }

  #findingOfStandby(end: End, since: Nanos): Finding | undefined {
    const { instance, at, line, how, code } = end;
    const { faults, turns } = this.#run;
    const leader = leaderBeside(instance, this.#run);
    const hasLed = turns.held.some((hold) => hold.process === instance && hold.entered.at > since);
    const isDisturbed = faults.disturbing(instance, 'servers', since, at).length > 0;
    if (!leader || hasLed || isDisturbed || code === undefined) return undefined;
    const supervisor = code === 0 ? 'a supervisor that also restarts after code 0' : 'a supervisor';
    return {
      check: 'liveness',
      text: `${instance} was a standby, and gave up when ${leader.process} had led for ${span(leader.entered.at, at)}: ${how}. No fault had touched it.`,
      contenders: [instance],
      from: leader.entered.at,
      to: at,
      lines: [leader.entered.line, line],
      counts: false,
      why: `the test starts it again, as ${supervisor} would`,
      caveat: GIVES_UP,
      harm: 'blocked',
      evidence: { proof: [...enterLine(leader), endLine(end)] },
    };
  }

  #restarted(end: End | undefined): void {
    if (!end) return;
    const { instance, at, line, how } = end;
    this.#firstRestart ??= {
      check: 'liveness',
      text: `${instance} ended by itself: ${how}.`,
      contenders: [instance],
      from: at,
      to: at,
      lines: [line],
      counts: false,
      why: 'the test has started it again, as a supervisor would',
      caveat: RESTARTED,
      evidence: { proof: [endLine(end)] },
    };
  }

  /** Adds the first end of each kind to the check `liveness`. */
  addTo<C extends CheckResult>(check: C): C {
    const caveats = [this.#firstStandby ?? [], this.#firstRestart ?? []].flat();
    return check.name === 'liveness'
      ? { ...check, findings: [...check.findings, ...caveats] }
      : check;
  }
}
