/**
 * Validity of a run of programs. They are copies of one program, which prefers released work to new work. A copy that took new work would have taken
 * another copy's work if that had been free. So there was contention if two copies held the same key in turn, or if one took new work during another's
 * hold.
 */
import { type FaultSpan, FaultSpans, ownersOfLinks } from '../history/fault-spans.ts';
import type { Hold } from '../history/holds.ts';
import { SharedKeys } from '../history/shared-keys.ts';
import type { Begin, EventOf } from '../model/event.ts';
import { processOf } from '../model/life.ts';
import { list } from '../model/phrases.ts';
import type { Nanos } from '../model/time.ts';
import type { CheckVerdict, CompleteCheckResult, Finding } from '../model/verdict.ts';
import type { Checker, Handlers } from './checker.ts';
import { mustMeet, neverInjected } from './required-faults.ts';

/** This many keys take some hundred MB of memory. Later keys do not count as new work. */
const MOST_KEYS = 1_000_000;

/** A fault that must hit a program at work. */
interface RequiredFault {
  readonly fault: FaultSpan;
  /** Programs that worked during the fault. */
  readonly names: Set<string>;
  /** Another copy took new work before one of these had left. */
  tested: boolean;
  /** The contenders whose own links the fault hit, if none of their programs was started while it acted. */
  unstarted: readonly string[];
}

export class WorkCoverage implements Checker {
  readonly name = 'coverage' as const;
  readonly decides = 'validity';
  readonly #begin: Pick<Begin, 'coverage'>;
  readonly #spans = new FaultSpans();
  readonly #faults: RequiredFault[] = [];
  /** When each copy last took new work. */
  readonly #newWorkAt = new Map<string, Nanos>();
  /** Contenders that wait at their gate, before the start of their program. */
  readonly #unstarted = new Set<string>();
  readonly #keys = new Set<string>();
  readonly #sharedKeys = new SharedKeys();
  #holds = 0;
  #contended = 0;

  constructor(begin: Pick<Begin, 'coverage'>) {
    this.#begin = begin;
  }

  readonly on: Handlers = {
    opened: (hold) => {
      const contender = processOf(hold.contender);
      if (!this.#keys.has(hold.key) && this.#keys.size < MOST_KEYS) {
        this.#keys.add(hold.key);
        this.#newWorkAt.set(contender, hold.enterAt);
      }
      this.#sharedKeys.opened({ key: hold.key, contender });
    },
    closed: (hold) => this.#closed(hold),
    fault: (event, line) => this.#fault(event, line),
    gate: ({ writer, state, at }) => {
      if (state === 'waiting') this.#unstarted.add(writer);
      else this.#started(writer, at);
    },
  };

  #started(contender: string, at: Nanos): void {
    this.#unstarted.delete(contender);
    for (const required of this.#faults) if (at < required.fault.healAt && required.unstarted.includes(contender)) required.unstarted = [];
  }

  /** Only an `exit` proves that a program had worked until then. */
  #closed({ contender, enterAt, endAt, end }: Hold): void {
    if (end !== 'exit') return;
    this.#holds += 1;
    const othersNewWorkAt = Math.max(
      ...[...this.#newWorkAt].map(([name, at]) => (name === processOf(contender) ? Number.NEGATIVE_INFINITY : at)),
    );
    if (othersNewWorkAt > enterAt) this.#contended += 1;
    for (const required of this.#faults) {
      const { fault, names } = required;
      if (fault.healedAt <= enterAt || fault.injectAt >= endAt) continue;
      names.add(contender);
      if (othersNewWorkAt > Math.max(enterAt, fault.provedAt)) required.tested = true;
    }
  }

  #fault(event: EventOf<'fault'>, line: number): void {
    const fault = this.#spans.see(event, line);
    if (!fault || event.phase !== 'inject' || !mustMeet(this.#begin.coverage, event.step)) return;
    const owners = ownersOfLinks(fault);
    const unstarted = owners.every((owner) => this.#unstarted.has(owner)) ? owners : [];
    this.#faults.push({ fault, names: new Set(), tested: false, unstarted });
  }

  #missing(): string[] {
    if (this.#holds === 0) return ['Nobody finished any work, so nothing was tested.'];
    if (this.#contended === 0 && this.#sharedKeys.any !== true)
      return ['Only one copy was at work at a time, and no two had the same lock, so nothing was tested.'];
    const injected = this.#faults.map(({ fault }) => fault.step);
    return [
      ...this.#faults.flatMap(({ fault, names, tested, unstarted }) => {
        if (unstarted.length > 0) return [`"${fault.words}" met nobody at work: ${list(unstarted)} had not been let in yet.`];
        if (names.size === 0) return [`"${fault.words}" met nobody at work.`];
        if (tested || !Number.isFinite(fault.provedAt)) return [];
        return [`After "${fault.words}" nobody else took new work before ${list([...names].slice(0, 3))} had left: is the work too short?`];
      }),
      ...neverInjected(this.#begin.coverage, injected).map(
        (step) => `The fault of step "${step}" never came, and it was to meet somebody at work.`,
      ),
    ];
  }

  conclude(): CompleteCheckResult {
    const missing = this.#missing();
    const verdict: CheckVerdict = missing.length > 0 ? 'inconclusive' : 'pass';
    const finding = (text: string): Finding => ({ check: this.name, text, contenders: [], lines: [], counts: true });
    return {
      name: this.name,
      verdict,
      measured: { what: 'holds while another copy took new work', value: `${this.#contended} of ${this.#holds}` },
      values: {
        grants: this.#holds,
        attempts: null,
        contended: this.#contended,
        faults: this.#faults.length,
        met: this.#faults.filter(({ names, unstarted }) => names.size > 0 && unstarted.length === 0).length,
        injected: this.#faults.length,
      },
      findings: missing.map(finding),
    };
  }
}
