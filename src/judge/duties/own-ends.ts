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
import { effectsOf } from '../../model/fault-kinds.ts';
import { processOf } from '../../model/incarnation.ts';
import { span } from '../../model/phrases.ts';
import type { ProofLine } from '../../model/stored/breach.ts';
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

/** @param background the lines of the proof before the end */
const findingOf = ({ instance, at, line, how }: End, background: readonly ProofLine[] = []) => ({
  check: 'liveness' as const,
  contenders: [instance],
  from: at,
  to: at,
  lines: [line],
  counts: false,
  why: 'the test starts it again, as a supervisor would',
  evidence: { proof: [...background, { at, line, actor: instance, text: `ends: ${how}` }] },
});

export class OwnEnds {
  readonly #run: RunState;
  /** By instance: when its previous process ended. */
  readonly #lastEndAt = new Map<string, Nanos>();
  /** By instance: an end that no start has followed yet. */
  readonly #unrestarted = new Map<string, Finding | undefined>();
  #firstRestart: Finding | undefined;
  #firstStandby: Finding | undefined;

  constructor(run: RunState) {
    this.#run = run;
  }

  readonly on: Handlers = {
    error: ({ writer, at, message, programEnd }, line) => {
      if (!programEnd) return;
      const instance = processOf(writer);
      const end = { instance, at, line, how: message.replace(/\.$/, ''), code: programEnd.code };
      this.#unrestarted.set(instance, this.#ended(end));
    },
    started: ({ writer }) => {
      this.#firstRestart ??= this.#unrestarted.get(processOf(writer));
    },
    rerun: ({ writer, at, code }, line) => {
      // A command that ends after each job, as one of cron does, is meant to be started again.
      const { leadership, isPeriodic } = this.#run.subject;
      if (!leadership.isStated || isPeriodic) return;
      const how = code === undefined ? 'a signal ended it' : `it ended with code ${code}`;
      const restart = this.#ended({ instance: processOf(writer), at, line, how, code });
      this.#firstRestart ??= restart;
    },
    kill: ({ contender, at }) => void this.#lastEndAt.set(processOf(contender), at),
  };

  /** @returns the finding of its restart, unless that needs no note */
  #ended(end: End): Finding | undefined {
    const { instance, at, how } = end;
    const { begin, faults } = this.#run;
    const since = this.#lastEndAt.get(instance) ?? 0;
    const standby = this.#findingOfStandby(end, since);
    this.#lastEndAt.set(instance, at);
    this.#firstStandby ??= standby;
    // judge/recovery reports the crashes that follow a failover.
    const isOfFailover = begin.failover !== undefined && faults.all.length > 0;
    // An end may be reported only when the program is needed again, long after its SIGTERM.
    const wasTerminated = faults.all.some(
      ({ kind, targets, injectAt }) =>
        effectsOf(kind).terminates && targets.includes(instance) && injectAt > since,
    );
    if (standby || isOfFailover || wasTerminated) return undefined;
    return { ...findingOf(end), text: `${instance} ended by itself: ${how}.`, caveat: RESTARTED };
  }

  #findingOfStandby(end: End, since: Nanos): Finding | undefined {
    const { instance, at, how, code } = end;
    const { faults, turns } = this.#run;
    const leader = leaderBeside(instance, this.#run);
    const hasLed = turns.held.some((hold) => hold.process === instance && hold.entered.at > since);
    const isDisturbed = faults.disturbing(instance, 'servers', since, at).length > 0;
    if (!leader || hasLed || isDisturbed || code === undefined) return undefined;
    return {
      ...findingOf(end, enterLine(leader)),
      text: `${instance} was a standby, and gave up when ${leader.process} had led for ${span(leader.entered.at, at)}: ${how}. No fault had touched it.`,
      caveat: GIVES_UP,
      harm: 'blocked',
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
