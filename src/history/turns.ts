/**
 * Follows who asked for the lock and who was inside, through the lines of a history.
 *
 * A self-driven program reports only its holds, so its turns have no `asked`. After the run,
 * inferred/infer-turns.ts may replace them by complete turns.
 */

import { blockersOf, type Claim, type Contract } from '../model/contract.ts';
import type { EventOf, HistoryEvent, Outcome } from '../model/event.ts';
import { processOf } from '../model/incarnation.ts';
import { namingsIn } from '../model/job-lock.ts';
import type { Nanos } from '../model/time.ts';
import type { Hold } from './grant.ts';
import { SpanIndex } from './span-index.ts';
import { type Moment, NEVER, type TimeSpan } from './time-span.ts';
import type { Exchange } from './traffic.ts';

export interface Turn {
  readonly asker: string;
  /** The process that the asker runs in, and whose connections it uses. */
  readonly process: string;
  readonly key: string;
  /**
   * The program has reported only the hold, and the rest was inferred from its queries. `key` is
   * then the key on the servers.
   */
  readonly isInferred?: true;
  /**
   * The earliest time at which the process may have begun to work under the lock, whereas
   * `earliestGrant` is when it began to ask. Only inferred turns have it.
   */
  readonly grantedAt?: Nanos;
  /** The query that released the lock, or tried to. Only inferred turns have it. */
  readonly release?: Exchange;
  /**
   * The start of the attempt. Absent for a hold whose attempt was neither reported nor inferred.
   */
  readonly asked?: Moment;
  /**
   * The earliest possible time of its grant: the start of its attempt, or else the time of its
   * process's previous hold of the key.
   */
  readonly earliestGrant: Nanos;
  entered?: Moment;
  /** The holder is a reader. */
  shared?: boolean | undefined;
  /** The time in which the test kept the holder from leaving. */
  detained?: TimeSpan;
  /**
   * The end of the hold. `how` is `lost` if the lock reported its loss, `failed` if the work was
   * rejected, and `left` if the program had left earlier, at an unknown time. `since` is set if the
   * line was read late, and is the earliest time at which it was written.
   */
  exited?:
    | (Moment & {
        readonly how: 'done' | 'failed' | 'lost' | 'left' | 'died';
        readonly since?: Nanos | undefined;
      })
    | undefined;
  /** When an `inside` line last confirmed that the holder was still inside. */
  confirmedAt?: Nanos;
  /**
   * An extension has failed or gone unanswered. The lock has reported that, so it is up to the test
   * whether the holder stays inside.
   */
  wasRefusedExtension?: true;
  /** When its lease was last seen or reported to be extended. */
  extendedAt?: Nanos;
  /** The test extends the lease, and not the lock. */
  isExtendedOnDemand?: true;
  /** Its release was cancelled, and the program did not repeat it. */
  gaveUpRelease?: true;
  /** The last report of its program after the release had returned. */
  lateReport?: Moment & Pick<EventOf<'late-report'>, 'said'>;
  died?: Moment | undefined;
  readonly from: Nanos;
  /** When the asker was refused, finished its release, or died. `NEVER` until then. */
  to: Nanos;
}

export type HeldTurn = Turn & { readonly entered: Moment };

export const wasHeld = (turn: Turn): turn is HeldTurn => turn.entered !== undefined;

/**
 * Whether the turn is about this key on the servers. A self-driven program has its own name for a
 * key, such as `7` for `lock:job:7`, and the mapping may be unknown. So for its turns,
 * `namingsIn` looks for that name as a word of the server's key.
 */
export const isKeyOf = ({ key: ownName, asker, asked, isInferred }: Turn, key: string): boolean =>
  ownName === key ||
  (!asked && !isInferred && namingsIn([key], { writer: asker, key: ownName }).length > 0);

const exitKindOf = ({
  left,
  lost,
  rejected,
}: EventOf<'exit'>): 'left' | 'lost' | 'failed' | 'done' => {
  if (left) return 'left';
  if (lost) return 'lost';
  return rejected ? 'failed' : 'done';
};

interface AskerLine {
  readonly writer: string;
  readonly key: string;
  readonly at: Nanos;
}

export class Turns {
  /** In the order of their first lines. */
  all: Turn[] = [];
  readonly deaths: (Moment & { readonly contender: string })[] = [];
  /** Some holder has tried to extend its lease. */
  hasExtensions = false;
  /** By asker, then by key. */
  readonly #open = new Map<string, Map<string, Turn>>();
  #byProcess = new SpanIndex<Turn>();
  readonly #byEnterLine = new Map<number, HeldTurn>();
  /** By process and key: the time of the last `enter`. Only for self-driven programs. */
  readonly #enteredAt = new Map<string, Nanos>();

  /** The turns with a hold, in the order of their `enter` lines. */
  get held(): HeldTurn[] {
    return [...new Set(this.#byEnterLine.values())];
  }

  of({ enterLine }: Pick<Hold, 'enterLine'>): HeldTurn {
    return this.#byEnterLine.get(enterLine) as HeldTurn;
  }

  /** The turns of this process for this key on the servers, in a window of time. */
  ofOwner(
    { owner = '', key }: { readonly owner: string | undefined; readonly key: string },
    from: Nanos,
    to: Nanos = from,
  ): Turn[] {
    return this.ofProcess(owner, from, to).filter((turn) => isKeyOf(turn, key));
  }

  firstDeathAfter(process: string, time: Nanos): Moment | undefined {
    return this.deaths.find(({ contender, at }) => contender === process && at > time);
  }

  ofProcess(process: string, from: Nanos, to: Nanos): Turn[] {
    return this.#byProcess.touching(process, from, to);
  }

  /**
   * Replaces all turns by inferred ones. `ofHold` maps each present turn to the one that takes its
   * place. Several holds may share one.
   */
  replace(turns: readonly Turn[], ofHold: ReadonlyMap<HeldTurn, HeldTurn>): void {
    this.all = turns.toSorted((a, b) => a.from - b.from);
    this.#byProcess = new SpanIndex();
    for (const turn of this.all) this.#byProcess.add(turn.process, turn);
    for (const [hold, turn] of ofHold) this.#byEnterLine.set(hold.entered.line, turn);
  }

  get open(): Turn[] {
    return [...this.#open.values()].flatMap((ofAsker) => [...ofAsker.values()]);
  }

  /** The turns whose askers are in the critical section now. */
  get inside(): Turn[] {
    return this.open.filter(({ entered, exited }) => entered && !exited);
  }

  isInside(name: string): boolean {
    return this.inside.some(({ asker }) => asker === name);
  }

  /**
   * The holders that must keep this asker out now, in a run with one key. Empty if there is room
   * for it.
   */
  blockersOf(name: string, contract: Contract, claim: Claim = {}): readonly Turn[] {
    return blockersOf(
      contract,
      claim,
      this.inside.filter(({ asker }) => asker !== name),
    );
  }

  /** Whether some key has no room left now. */
  isFull(contract: Contract): boolean {
    const { inside } = this;
    const ordinaryClaim: Claim = {};
    return inside.some(({ key }) => {
      const holders = inside.filter((turn) => turn.key === key);
      return blockersOf(contract, ordinaryClaim, holders).length > 0;
    });
  }

  see(event: HistoryEvent, line: number): void {
    const { type } = event;
    if (type === 'invoke') this.#invoked(event, line);
    else if (type === 'ok' || type === 'fail' || type === 'info') this.#answered(event);
    else if (type === 'enter') this.#entered(event, line);
    else if (type === 'exit') this.#exited(event, line);
    else if (type === 'inside') Object.assign(this.#turnOf(event) ?? {}, { confirmedAt: event.at });
    else if (type === 'late-report') this.#reportedLate(event, line);
    else if (type === 'gate') this.#cameToGate(event);
    else if (type === 'kill' || type === 'death') this.#died(event, line);
  }

  #invoked(event: EventOf<'invoke'>, line: number): void {
    const turn = this.#turnOf(event);
    this.hasExtensions ||= event.f === 'extend';
    // An extension that the lock made by itself was either `seen` on the servers or `reported` by
    // the program.
    if (turn && event.f === 'extend' && !event.seen && !event.reported) {
      turn.isExtendedOnDemand = true;
    }
    // An acquire during an open attempt is a retry, and belongs to the same turn.
    if (event.f === 'acquire' && (!turn || turn.entered)) {
      this.#begin(event, { at: event.at, line });
    }
  }

  #answered(event: Outcome): void {
    const turn = this.#turnOf(event);
    if (!turn) return;
    const { type, f, at } = event;
    if (f === 'extend' && type !== 'ok') turn.wasRefusedExtension = true;
    if (f === 'extend' && type === 'ok' && turn.asked) turn.extendedAt = at;
    if (f === 'release' && type === 'info' && event.cancelled) turn.gaveUpRelease = true;
    // With `waits`, the lock goes on trying by itself.
    const isFinalRefusal = f === 'acquire' && type === 'fail' && !event.waits;
    if (f === 'release' || isFinalRefusal) this.#end(event);
  }

  #entered(event: EventOf<'enter'>, line: number): void {
    const open = this.#turnOf(event);
    const turn = open && !open.entered ? open : this.#begin(event);
    this.#byEnterLine.set(
      line,
      Object.assign(turn, { entered: { at: event.at, line }, shared: event.shared }),
    );
    if (!turn.asked) this.#enteredAt.set(`${turn.process} ${turn.key}`, event.at);
  }

  #exited(event: EventOf<'exit'>, line: number): void {
    const turn = this.#turnOf(event);
    if (!turn) return;
    turn.exited = {
      at: event.at,
      line,
      since: event.since,
      how: exitKindOf(event),
    };
    // A turn normally ends with its release. A self-driven program reports none, and neither does a
    // program that has already left.
    if (!turn.asked || event.left) this.#end(event);
  }

  #reportedLate({ writer, at, said }: EventOf<'late-report'>, line: number): void {
    const turn = this.all.findLast(({ asker }) => asker === writer);
    if (turn) turn.lateReport = { at, line, said };
  }

  /**
   * The acquire gate ends the asker's turns. At the exit gate, the asker is detained until it
   * passes.
   */
  #cameToGate({ writer, gate, state, at }: EventOf<'gate'>): void {
    for (const turn of this.#open.get(writer)?.values() ?? []) {
      // An acquire with an unknown outcome may still lead to an `enter`. If the asker is back at
      // the acquire gate, it did not, so the turn is over.
      if (gate === 'acquire') this.#end({ writer, key: turn.key, at });
      else if (state === 'waiting') turn.detained = { from: at, to: NEVER };
      else if (turn.detained) turn.detained = { ...turn.detained, to: at };
    }
  }

  #died({ contender, at }: EventOf<'kill' | 'death'>, line: number): void {
    this.deaths.push({ contender, at, line });
    for (const turn of this.open.filter(
      ({ process, asker }) => process === contender || asker === contender,
    )) {
      turn.died = { at, line };
      if (turn.entered) turn.exited ??= { at, line, how: 'died' };
      this.#end({ writer: turn.asker, key: turn.key, at });
    }
  }

  #turnOf({ writer, key }: AskerLine): Turn | undefined {
    return this.#open.get(writer)?.get(key);
  }

  /** Begins a turn, and ends the asker's previous turn for this key. */
  #begin(event: AskerLine, asked?: Moment): Turn {
    const { writer, key, at } = event;
    const process = processOf(writer);
    const earliestGrant = asked?.at ?? this.#enteredAt.get(`${process} ${key}`) ?? -NEVER;
    const turn: Turn = {
      asker: writer,
      process,
      key,
      ...(asked && { asked }),
      earliestGrant,
      from: at,
      to: NEVER,
    };
    this.#end(event);
    this.all.push(turn);
    this.#byProcess.add(process, turn);
    this.#open.getOrInsert(writer, new Map()).set(key, turn);
    return turn;
  }

  #end(event: AskerLine): void {
    const turn = this.#turnOf(event);
    if (!turn) return;
    turn.to = event.at;
    const turns = this.#open.get(event.writer);
    turns?.delete(event.key);
    if (turns?.size === 0) this.#open.delete(event.writer);
  }
}
