/**
 * Writes the lines of the nemesis into the history: the milestones of each step, and a line for
 * each phase of a fault.
 */

import type { AimedFault, Proof } from '../../faults/fault.ts';
import type { HistoryWriter } from '../../history/writer.ts';
import type { Body } from '../../model/event.ts';
import type { FaultLine, FaultPhase, Milestone } from '../../model/stored/conductor-lines.ts';
import type { RollCallLine } from '../../model/stored/recovery-lines.ts';
import type { EphemeralKey } from '../../model/stored/session.ts';
import type { Clock, Millis } from '../../model/time.ts';

export interface InjectedFault {
  readonly step: string;
  readonly kind: string;
  readonly fault: AimedFault;
}

const faultLine = (
  { step, kind, fault }: InjectedFault,
  phase: FaultPhase,
  detail: string = fault.words,
): FaultLine => ({
  type: 'fault',
  step,
  phase,
  fault: kind,
  targets: fault.targets,
  nodes: fault.nodes,
  detail,
});

export class NemesisLog {
  readonly #writer: HistoryWriter;
  readonly #clock: Clock;
  readonly #onWrite: () => void;

  constructor(writer: HistoryWriter, clock: Clock, onWrite: () => void) {
    this.#writer = writer;
    this.#clock = clock;
    this.#onWrite = onWrite;
  }

  fault(injected: InjectedFault, phase: FaultPhase, detail?: string): void {
    this.#write(faultLine(injected, phase, detail));
  }

  /**
   * To be written before the fault acts. `meantFor`: how long it is to last, if the scenario says
   * so.
   */
  injection(injected: InjectedFault, meantFor: Millis | undefined): void {
    const { direction } = injected.fault;
    this.#write({
      ...faultLine(injected, 'inject'),
      ...(meantFor !== undefined && { meantFor }),
      ...(direction && { direction }),
    });
  }

  proof(injected: InjectedFault, proof: Proof): void {
    this.fault(injected, proof.proved ? 'proved' : 'unproved', proof.detail);
  }

  milestone(step: string, what: Milestone['what'], detail: string, node?: string): void {
    this.#write({ type: 'milestone', step, what, ...(node !== undefined && { node }), detail });
  }

  promotion(step: string, detail: string, node: string, replaces: string | undefined): void {
    this.#write({
      type: 'milestone',
      step,
      what: 'promoted',
      node,
      ...(replaces !== undefined && { replaces }),
      detail,
    });
  }

  /** Marks the start of one round of an experiment on the lock, such as a timed takeover. */
  round(step: string, detail: string): void {
    this.#write({ type: 'milestone', step, what: 'probing', detail });
  }

  /** The lock has missed a deadline, and the test goes on waiting. */
  overtime(): void {
    this.#write({ type: 'overtime' });
  }

  rollCall(line: Omit<RollCallLine, 'type'>): void {
    this.#write({ type: 'roll-call', ...line });
  }

  ephemeralKeys(keys: readonly EphemeralKey[]): void {
    this.#write({ type: 'ephemeral', keys });
  }

  #write(body: Body): void {
    this.#writer.append(body, this.#clock.now());
    this.#onWrite();
  }
}
