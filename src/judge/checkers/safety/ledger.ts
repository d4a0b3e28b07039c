/** Safety of the data: no acknowledged update is lost, and no stale write is stored. */

import type { Hold, Holds } from '../../../history/holds.ts';
import type { RunState } from '../../../history/run-state.ts';
import type { Begin, EventOf } from '../../../model/event.ts';
import { endedIncarnation, holderIncarnation, incarnationOf } from '../../../model/life.ts';
import { plural } from '../../../model/phrases.ts';
import type { Nanos } from '../../../model/time.ts';
import type { CheckResult, CheckVerdict } from '../../../model/verdict.ts';
import type { Checker, Handlers } from '../checker.ts';
import { FirstFindings } from '../first-findings.ts';
import { hasCountingOverlap } from '../hold-findings.ts';
import { TornReads } from './torn-reads.ts';

const NEVER: readonly [number, number] = [0, 0];

interface Write {
  /** The writer's process. */
  readonly life: string;
  readonly contender: string;
  readonly key: string;
  readonly value: string;
  readonly basis: string;
  readonly line: number;
  /** The line in which its writer had read the basis of the write; undefined if there is none. */
  readonly readLine: number | undefined;
  replaced: string | undefined;
  okLine: number | undefined;
  /** Its writer is in the critical section. */
  duringHold: boolean;
  /**
   * `certain` after the writer's `exit`. `indeterminate` if the writer died or got no answer before
   * that. A write outside of any hold, or one that the release commits, is settled by its answer.
   */
  state: 'open' | 'certain' | 'indeterminate';
  /** The first and last certain line of the writer's hold. */
  holdLines: readonly [from: number, to: number];
  lost: boolean;
  /** A later write has replaced it. */
  isReplaced: boolean;
}

/**
 * Each write has a basis, the value that its writer had read, and the value that it replaced. If
 * they differ, the write was stale, and the updates in between are lost. The chain of replaced
 * values gives the ledger's own order, so that neither clocks nor the order of answers matter.
 */
export class LedgerCheck implements Checker {
  readonly name = 'ledger';
  readonly #holds: Holds;
  readonly #fenced: boolean;
  readonly #stores: Begin['stores'];
  /** By value; values are unique. */
  readonly #writes = new Map<string, Write>();
  /** Keys that have had a value. */
  readonly #filled = new Set<string>();
  /** The last read of each writer. */
  readonly #reads = new Map<
    string,
    { readonly value: string | undefined; readonly line: number }
  >();
  /** Writes whose state is still `open`. */
  #unsettled: Write[] = [];
  /** Stale writes that wait until the write they replaced is settled, by its value. */
  readonly #waiting = new Map<string, Write[]>();
  readonly #tornReads: TornReads;
  readonly #findings = new FirstFindings();
  readonly #counts = {
    acknowledged: 0,
    lost: 0,
    forgotten: 0,
    fencedOff: 0,
    rolledBack: 0,
    indeterminate: 0,
  };

  constructor({ begin, holds }: RunState) {
    this.#holds = holds;
    this.#tornReads = new TornReads(holds);
    this.#fenced = begin.fenced ?? false;
    this.#stores = begin.stores;
  }

  /** The lock and the resource share a database, so that the lock is responsible for lost data. */
  get #ownsData(): boolean {
    return this.#stores !== undefined;
  }

  readonly on: Handlers = {
    closed: (hold) => {
      this.#closed(hold);
      this.#tornReads.closed(hold);
    },
    'invoke write': (event, line) => this.#invoked(event, line),
    'ok read': (event, line) => {
      this.#reads.set(incarnationOf(event), { value: event.value, line });
      this.#tornReads.read(event, line);
    },
    'ok write': (event, line) => this.#answered(event, line, this.#written()),
    'fail write': () => this.#refused(this.#written()),
    // A contender whose read was rejected does not write.
    'fail read': () => this.#rejected(),
    'info write': () => this.#settle((write) => write === this.#written()),
    death: (event) => this.#settle(({ life }) => life === endedIncarnation(event)),
  };

  #written(): Write | undefined {
    return this.#writes.get(this.#holds.endedOperation?.event.value ?? '');
  }

  #invoked(event: EventOf<'invoke'>, line: number): void {
    const { writer, incarnation, key, value = '', basis = '' } = event;
    const read = this.#reads.get(incarnationOf(event));
    const write: Write = {
      life: incarnationOf(event),
      contender: writer,
      key,
      value,
      basis,
      line,
      readLine: read?.value === basis ? read.line : undefined,
      replaced: undefined,
      okLine: undefined,
      duringHold: this.#holds
        .open(key)
        .some((hold) => hold.contender === writer && hold.incarnation === incarnation),
      state: 'open',
      holdLines: NEVER,
      lost: false,
      isReplaced: false,
    };
    this.#unsettled.push(write);
    this.#writes.set(value, write);
  }

  #answered({ replaced }: EventOf<'ok'>, line: number, write: Write | undefined): void {
    if (!write) return;
    write.replaced = replaced;
    write.okLine = line;
    this.#counts.acknowledged += 1;
    if (!write.duringHold) this.#settle((one) => one === write);
  }

  #refused(write: Write | undefined): void {
    this.#unsettled = this.#unsettled.filter((one) => one !== write);
    if (write) this.#writes.delete(write.value);
    this.#rejected();
  }

  /**
   * Only these two kinds of resource reject stale requests. Failures of other resources mean
   * nothing.
   */
  #rejected(): void {
    if (this.#fenced) this.#counts.fencedOff += 1;
    else if (this.#stores === 'commit') this.#counts.rolledBack += 1;
  }

  #closed(hold: Hold): void {
    if (this.#unsettled.length === 0) return;
    const life = holderIncarnation(hold);
    const ofHolder = (write: Write): boolean => write.life === life && write.key === hold.key;
    // Writes of an earlier hold whose `enter` or `exit` is missing.
    this.#settle((write) => ofHolder(write) && write.line < hold.enterLine);
    const isPending = (write: Write): boolean =>
      this.#ownsData && hold.end === 'exit' && write.okLine === undefined;
    for (const write of this.#unsettled) {
      if (ofHolder(write) && isPending(write)) leave(write, hold);
    }
    this.#settle((write) => ofHolder(write) && !isPending(write), hold);
  }

  /**
   * `hold`: the writer's hold, if it has ended. A write is certain only with an answer and, during
   * a hold, an `exit`.
   */
  #settle(which: (write: Write) => boolean, hold?: Hold): void {
    for (
      let at = this.#unsettled.findIndex(which);
      at !== -1;
      at = this.#unsettled.findIndex(which)
    ) {
      const write = this.#unsettled.splice(at, 1)[0] as Write;
      // A program may have left before its contender wrote.
      const certain =
        write.okLine !== undefined &&
        (hold ? hold.end === 'exit' && hold.certainLine >= write.line : !write.duringHold);
      write.state = certain ? 'certain' : 'indeterminate';
      if (hold) leave(write, hold);
      if (!certain) this.#counts.indeterminate += 1;
      this.#settled(write);
      if (!certain) continue;
      if (this.#wentBack(write)) this.#forgotten(write);
      else if (write.replaced !== write.basis) this.#stale(write);
    }
  }

  /** Whether the ledger went back to an earlier value. Otherwise no value can be replaced twice. */
  #wentBack({ key, basis, replaced }: Write): boolean {
    if (replaced === undefined) return false;
    if (replaced === '') {
      const filled = basis !== '' || this.#filled.has(key);
      this.#filled.add(key);
      return filled;
    }
    const overwritten = this.#writes.get(replaced);
    if (!overwritten) return false;
    const wasReplaced = overwritten.isReplaced;
    overwritten.isReplaced = true;
    return wasReplaced;
  }

  /** Judges the stale writes that waited for this one. */
  #settled(write: Write): void {
    const waiting = this.#waiting.get(write.value);
    if (!waiting) return;
    this.#waiting.delete(write.value);
    for (const stale of waiting) this.#stale(stale);
  }

  /**
   * Follows the chain of writes from the replaced value back to the basis. All updates in between
   * are lost.
   */
  #stale(stale: Write): void {
    for (
      let value = stale.replaced;
      value !== undefined && value !== stale.basis && value !== '';
    ) {
      const overwritten = this.#writes.get(value);
      if (overwritten?.state === 'open') {
        this.#waiting.set(value, [...(this.#waiting.get(value) ?? []), stale]);
        return;
      }
      if (overwritten?.state !== 'certain') {
        this.#keepIndeterminate(stale);
        return;
      }
      if (!overwritten.lost) this.#lost(overwritten, stale);
      value = overwritten.replaced;
    }
  }

  #lost(lost: Write, by: Write): void {
    lost.lost = true;
    this.#counts.lost += 1;
    const holdsAreApart = !overlap(lost.holdLines, by.holdLines);
    this.#findings.add({
      check: this.name,
      text: `${by.contender} overwrote ${lost.contender}'s update of ${by.key} with stale data${holdsAreApart ? this.#mistakeOf(by) : ''}.`,
      key: by.key,
      contenders: [lost.contender, by.contender],
      lines: [lost.line, by.line, by.okLine ?? by.line].sort((one, other) => one - other),
      counts: true,
      // A resource that checks tokens must be safe even during an overlap.
      ofOverlap: !this.#fenced && !holdsAreApart,
    });
  }

  /** The stale writer's own mistake, if the holds did not overlap. */
  #mistakeOf({ contender, holdLines, readLine }: Write): string {
    if (holdLines === NEVER) return this.#ownsData ? '' : `: ${contender} wrote without the lock`;
    const [enterLine] = holdLines;
    return readLine !== undefined && readLine < enterLine
      ? `: ${contender} had read it before it got the lock`
      : '';
  }

  #forgotten({ key, contender, line, okLine = line }: Write): void {
    this.#counts[this.#ownsData ? 'lost' : 'forgotten'] += 1;
    this.#findings.add({
      check: this.name,
      text: `${this.#ownsData ? 'The database went back' : 'The ledger went back'} to an earlier value of ${key}: an update is gone.`,
      key,
      contenders: [contender],
      lines: [line, okLine],
      counts: this.#ownsData,
      ...(!this.#ownsData && { why: 'no lock can prevent that. Run it again' }),
    });
  }

  #keepIndeterminate(stale: Write): void {
    this.#findings.add({
      check: this.name,
      text: `${stale.contender} overwrote an update of ${stale.key} that was never acknowledged.`,
      key: stale.key,
      contenders: [stale.contender],
      lines: [stale.line, stale.okLine ?? stale.line],
      counts: false,
      why: 'only a write without an answer explains it',
    });
  }

  conclude(_: Nanos, before: readonly CheckResult[]) {
    // Writes that are still open are indeterminate.
    this.#settle(() => true);
    const { acknowledged, lost, forgotten, fencedOff, rolledBack } = this.#counts;
    // Without an overlap, the writer had left or died before its write arrived.
    const torn = hasCountingOverlap(before) ? this.#tornReads.findings : [];
    const nothing = acknowledged + fencedOff + rolledBack === 0;
    const verdict: CheckVerdict =
      lost + torn.length > 0 ? 'fail' : forgotten > 0 ? 'inconclusive' : nothing ? 'info' : 'pass';
    const parts = [
      `${acknowledged - lost - forgotten} stored`,
      ...(lost > 0 ? [`${lost} lost`] : []),
      ...(torn.length > 0 ? [`${torn.length} during a read`] : []),
      ...(forgotten > 0 ? [`${forgotten} forgotten by the ledger`] : []),
      ...(fencedOff > 0 ? [`${fencedOff} fenced off`] : []),
      ...(rolledBack > 0 ? [`${rolledBack} rolled back`] : []),
    ];
    return {
      name: this.name,
      verdict,
      measured: {
        what: `${plural(acknowledged, 'write')} acknowledged`,
        value: nothing ? 'nothing to judge' : parts.length === 1 ? 'all stored' : parts.join(', '),
      },
      values: { ...this.#counts, ...(torn.length > 0 && { tornReads: torn.length }) },
      findings: [...this.#findings.all, ...torn],
    } as const;
  }
}

/** Records the end of the writer's hold. */
const leave = (write: Write, { enterLine, certainLine }: Hold): void => {
  write.duringHold = false;
  write.holdLines = [enterLine, certainLine];
};

/** Whether two holds overlapped for certain, in file order. */
const overlap = (
  [oneFrom, oneTo]: Write['holdLines'],
  [otherFrom, otherTo]: Write['holdLines'],
): boolean => Math.max(oneFrom, otherFrom) < Math.min(oneTo, otherTo);
