/**
 * The check `ledger`: the lock must protect real data. During its hold, each holder reads the
 * ledger and then overwrites it with a unique value. The check fails if an acknowledged update is
 * lost.
 *
 * For example, c1 and c2 both read A. c1 writes B, and c2 then writes C. c2's write is based on A
 * but replaces B, so it is stale, and the update B is lost.
 */

import type { Grants } from '../../../history/grants.ts';
import type { Hold } from '../../../history/hold.ts';
import type { Holds } from '../../../history/holds.ts';
import type { RunState } from '../../../history/run-state.ts';
import type { Begin, EventOf } from '../../../model/event.ts';
import { endedIncarnation, holderIncarnation, incarnationOf } from '../../../model/incarnation.ts';
import { plural } from '../../../model/phrases.ts';
import type { Nanos } from '../../../model/time.ts';
import type { CheckResult, CheckVerdict } from '../../../model/verdict.ts';
import type { Checker, Handlers } from '../checker.ts';
import { FirstFindings } from '../first-findings.ts';
import { hasCountingOverlap } from '../hold-findings.ts';
import { tornReadsIn } from './torn-reads.ts';

/** The `holdLines` of a write whose hold has not ended, or that had none. Compared by identity. */
const NO_HOLD: readonly [number, number] = [0, 0];

interface Write {
  readonly writerIncarnation: string;
  readonly contender: string;
  readonly key: string;
  readonly value: string;
  /** The value that its writer had read. */
  readonly basis: string;
  readonly line: number;
  /** The line in which its writer had read the basis of the write; undefined if there is none. */
  readonly readLine: number | undefined;
  /**
   * The value that the ledger had when it stored this write. Undefined until it is acknowledged.
   */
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
 * The chain of replaced values gives the ledger's own order, so that neither clocks nor the order
 * of answers matter.
 */
export class LedgerCheck implements Checker {
  readonly name = 'ledger';
  readonly #holds: Holds;
  readonly #grants: Grants;
  /** The ledger checks fencing tokens, and refuses the queries of an outdated holder. */
  readonly #fenced: boolean;
  /**
   * Set if the data is in the lock's own database. With `commit`, the lock and the writes are one
   * transaction, which the release commits.
   */
  readonly #stores: Begin['stores'];
  /** By value; values are unique. */
  readonly #writes = new Map<string, Write>();
  /** Keys that have had a value. */
  readonly #filledKeys = new Set<string>();
  /** The last read of each writer. */
  readonly #reads = new Map<
    string,
    { readonly value: string | undefined; readonly line: number }
  >();
  /** Writes whose state is still `open`. */
  #unsettled: Write[] = [];
  /**
   * Stale writes that cannot be judged until a write that they overwrote is settled. The key is the
   * value of that write.
   */
  readonly #waitingStaleWrites = new Map<string, Write[]>();
  readonly #run: RunState;
  readonly #findings = new FirstFindings();
  readonly #counts = {
    acknowledged: 0,
    lost: 0,
    /** Updates that the ledger itself lost, which is not the lock's doing. */
    forgotten: 0,
    /** Queries that the ledger refused because of an old fencing token. */
    fencedOff: 0,
    /** Writes that the database refused with their transaction. */
    rolledBack: 0,
    indeterminate: 0,
  };

  constructor(run: RunState) {
    const { begin, holds, grants } = run;
    this.#grants = grants;
    this.#holds = holds;
    this.#run = run;
    this.#fenced = begin.fenced ?? false;
    this.#stores = begin.stores;
  }

  /** Whether the lock and the data share a database. The lock is then responsible for lost data. */
  get #ownsData(): boolean {
    return this.#stores !== undefined;
  }

  readonly on: Handlers = {
    closed: (hold) => this.#closed(hold),
    'invoke write': (event, line) => this.#invoked(event, line),
    'ok read': (event, line) => {
      this.#reads.set(incarnationOf(event), { value: event.value, line });
    },
    'ok write': (event, line) => this.#answered(event, line, this.#answeredWrite()),
    'fail write': () => this.#writeFailed(this.#answeredWrite()),
    // A contender whose read was rejected does not write.
    'fail read': () => this.#countRejection(),
    'info write': () => this.#settle((write) => write === this.#answeredWrite()),
    death: (event) =>
      this.#settle(({ writerIncarnation }) => writerIncarnation === endedIncarnation(event)),
  };

  /** The write to which the present line is the answer. */
  #answeredWrite(): Write | undefined {
    return this.#writes.get(this.#grants.endedOperation?.event.value ?? '');
  }

  #invoked(event: EventOf<'invoke'>, line: number): void {
    const { writer, incarnation, key, value = '', basis = '' } = event;
    const read = this.#reads.get(incarnationOf(event));
    const write: Write = {
      writerIncarnation: incarnationOf(event),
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
      holdLines: NO_HOLD,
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
    if (!write.duringHold) this.#settle((other) => other === write);
  }

  #writeFailed(write: Write | undefined): void {
    this.#unsettled = this.#unsettled.filter((other) => other !== write);
    if (write) this.#writes.delete(write.value);
    this.#countRejection();
  }

  /**
   * Counts a refused read or write. Only a resource that checks fencing tokens, or one that commits
   * with the lock, rejects stale queries. Failures of other resources mean nothing.
   */
  #countRejection(): void {
    if (this.#fenced) this.#counts.fencedOff += 1;
    else if (this.#stores === 'commit') this.#counts.rolledBack += 1;
  }

  #closed(hold: Hold): void {
    if (this.#unsettled.length === 0) return;
    const writerIncarnation = holderIncarnation(hold);
    const ofHolder = (write: Write): boolean =>
      write.writerIncarnation === writerIncarnation && write.key === hold.key;
    // Writes of an earlier hold whose `enter` or `exit` is missing are settled without this hold.
    this.#settle((write) => ofHolder(write) && write.line < hold.enterLine);
    // If the release commits the write, its answer comes only after the `exit`.
    const isPending = (write: Write): boolean =>
      this.#ownsData && hold.end === 'exit' && write.okLine === undefined;
    for (const write of this.#unsettled) {
      if (ofHolder(write) && isPending(write)) recordHoldEnd(write, hold);
    }
    this.#settle((write) => ofHolder(write) && !isPending(write), hold);
  }

  /**
   * Decides for each matching write whether it is certain, and judges it. `hold` is the writer's
   * hold, if it has ended. A write is certain only with an answer and, during a hold, an `exit`.
   */
  #settle(shouldSettle: (write: Write) => boolean, hold?: Hold): void {
    for (
      let index = this.#unsettled.findIndex(shouldSettle);
      index !== -1;
      index = this.#unsettled.findIndex(shouldSettle)
    ) {
      const write = this.#unsettled.splice(index, 1)[0] as Write;
      this.#settleWrite(write, hold);
    }
  }

  #settleWrite(write: Write, hold: Hold | undefined): void {
    // If the holder is a separate program, the test writes on its behalf, and the program may have
    // left by then. So the certain part of the hold must reach the write.
    const isCertain =
      write.okLine !== undefined &&
      (hold ? hold.end === 'exit' && hold.certainLine >= write.line : !write.duringHold);
    write.state = isCertain ? 'certain' : 'indeterminate';
    if (hold) recordHoldEnd(write, hold);
    if (!isCertain) this.#counts.indeterminate += 1;
    this.#resumeWaiting(write);
    if (!isCertain) return;
    const ledgerWentBack = this.#noteReplacement(write);
    if (ledgerWentBack) this.#reportForgotten(write);
    else if (write.replaced !== write.basis) this.#findLostUpdates(write);
  }

  /**
   * Notes that this write has replaced a value.
   * @returns whether that value was replaced before. Values are unique, so the ledger must then
   *   have gone back to an earlier state.
   */
  #noteReplacement({ key, basis, replaced }: Write): boolean {
    if (replaced === undefined) return false;
    // The ledger was empty, which is right only for the first write of a key.
    if (replaced === '') {
      const hadValueBefore = basis !== '' || this.#filledKeys.has(key);
      this.#filledKeys.add(key);
      return hadValueBefore;
    }
    const overwritten = this.#writes.get(replaced);
    if (!overwritten) return false;
    const wasReplaced = overwritten.isReplaced;
    overwritten.isReplaced = true;
    return wasReplaced;
  }

  /** Judges the stale writes that waited for this one. */
  #resumeWaiting(write: Write): void {
    const waiting = this.#waitingStaleWrites.get(write.value);
    if (!waiting) return;
    this.#waitingStaleWrites.delete(write.value);
    for (const stale of waiting) this.#findLostUpdates(stale);
  }

  /**
   * Follows the chain of writes from the replaced value back to the basis. All updates in between
   * are lost.
   */
  #findLostUpdates(stale: Write): void {
    for (
      let value = stale.replaced;
      value !== undefined && value !== stale.basis && value !== '';
    ) {
      const overwritten = this.#writes.get(value);
      // It is not known yet whether that update counts. `#resumeWaiting` comes back to it.
      if (overwritten?.state === 'open') {
        this.#waitingStaleWrites.getOrInsert(value, []).push(stale);
        return;
      }
      if (overwritten?.state !== 'certain') {
        this.#reportIndeterminate(stale);
        return;
      }
      if (!overwritten.lost) this.#reportLost(overwritten, stale);
      value = overwritten.replaced;
    }
  }

  #reportLost(lost: Write, stale: Write): void {
    lost.lost = true;
    this.#counts.lost += 1;
    const holdsAreApart = !haveOverlapped(lost.holdLines, stale.holdLines);
    this.#findings.add({
      check: this.name,
      text: `${stale.contender} overwrote ${lost.contender}'s update of ${stale.key} with stale data${holdsAreApart ? this.#mistakeOf(stale) : ''}.`,
      key: stale.key,
      contenders: [lost.contender, stale.contender],
      lines: [lost.line, stale.line, stale.okLine ?? stale.line].sort((one, other) => one - other),
      counts: true,
      // A lost update during an overlap of two holders is part of that failure. But a resource that
      // checks tokens must be safe even then.
      ofOverlap: !this.#fenced && !holdsAreApart,
    });
  }

  /** The stale writer's own mistake, if the holds did not overlap. */
  #mistakeOf({ contender, holdLines, readLine }: Write): string {
    if (holdLines === NO_HOLD) return this.#ownsData ? '' : `: ${contender} wrote without the lock`;
    const [enterLine] = holdLines;
    return readLine !== undefined && readLine < enterLine
      ? `: ${contender} had read it before it got the lock`
      : '';
  }

  #reportForgotten({ key, contender, line, okLine = line }: Write): void {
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

  #reportIndeterminate(stale: Write): void {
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

  #verdict(tornReadCount: number, hasWrites: boolean): CheckVerdict {
    if (this.#counts.lost + tornReadCount > 0) return 'fail';
    if (this.#counts.forgotten > 0) return 'inconclusive';
    return hasWrites ? 'pass' : 'info';
  }

  #summary(tornReadCount: number): string {
    const { acknowledged, lost, forgotten, fencedOff, rolledBack } = this.#counts;
    const parts = [`${acknowledged - lost - forgotten} stored`];
    if (lost > 0) parts.push(`${lost} lost`);
    if (tornReadCount > 0) parts.push(`${tornReadCount} during a read`);
    if (forgotten > 0) parts.push(`${forgotten} forgotten by the ledger`);
    if (fencedOff > 0) parts.push(`${fencedOff} fenced off`);
    if (rolledBack > 0) parts.push(`${rolledBack} rolled back`);
    return parts.length === 1 ? 'all stored' : parts.join(', ');
  }

  conclude(_: Nanos, before: readonly CheckResult[]) {
    // Writes that are still open are indeterminate.
    this.#settle(() => true);
    const { acknowledged, fencedOff, rolledBack } = this.#counts;
    // A torn read, in which the data changed during a reader's hold, counts only beside an overlap.
    // Without one, the writer had left or died before its write arrived.
    const torn = hasCountingOverlap(before) ? tornReadsIn(this.#run) : [];
    const hasWrites = acknowledged + fencedOff + rolledBack > 0;
    return {
      name: this.name,
      verdict: this.#verdict(torn.length, hasWrites),
      measured: {
        what: `${plural(acknowledged, 'write')} acknowledged`,
        value: hasWrites ? this.#summary(torn.length) : 'nothing to judge',
      },
      values: { ...this.#counts, ...(torn.length > 0 && { tornReads: torn.length }) },
      findings: [...this.#findings.all, ...torn],
    } as const;
  }
}

const recordHoldEnd = (write: Write, { enterLine, certainLine }: Hold): void => {
  write.duringHold = false;
  write.holdLines = [enterLine, certainLine];
};

/** Whether two holds overlapped for certain, in file order. */
const haveOverlapped = (
  [oneFrom, oneTo]: Write['holdLines'],
  [otherFrom, otherTo]: Write['holdLines'],
): boolean => Math.max(oneFrom, otherFrom) < Math.min(oneTo, otherTo);
