/**
 * Follows each contender through the lines of a history: when it asks for the lock, is inside, and
 * has released it. This is the only code that begins and ends turns and holds.
 *
 * An `enter` opens a hold. It is closed in one of five ways:
 * - Its contender writes `exit`. This is the only regular end.
 * - The test records the death of its contender.
 * - A line of its contender is missing, which may have been the `exit`.
 * - Its contender enters the same key again, so the `exit` is missing.
 * - The roll call begins its experiment, and the judge reads no further.
 *
 * A hold whose `exit` is missing gets the end `death` too, even if its contender lives on.
 */

import type { EventOf, HistoryEvent, Outcome } from '../model/event.ts';
import { effectsOf } from '../model/fault-kinds.ts';
import { endedIncarnation, incarnationOf, processOf } from '../model/incarnation.ts';
import type { Nanos } from '../model/time.ts';
import type { Grant } from './grant.ts';
import { Hold, LastSign } from './hold.ts';
import { type Moment, NEVER } from './time-span.ts';
import type { Timeline } from './timeline.ts';
import type { HeldTurn, Turn } from './turn.ts';

/** One thread of one process. After a restart, it is another asker. */
class Asker {
  /** Its open turns by key. */
  readonly turns = new Map<string, Turn>();
  lastTurn: Turn | undefined;
  /** Its open holds by key. A hold outlasts its turn from a `kill` line to the death. */
  readonly holds = new Map<string, Hold>();
  /** The last hold that a second `enter` ended. Its late `exit` must not end the new hold. */
  supersededHold: Hold | undefined;
  /** All its open holds, of which it may have thousands, share this object. */
  readonly sign = new LastSign();
  lastSeq: number | undefined;
  /** Its last acquire with an unknown outcome (`info`). A program may enter all the same. */
  uncertainAttempt: EventOf<'info'> | undefined;
}

const newAsker = (): Asker => new Asker();

const exitKindOf = ({
  left,
  lost,
  rejected,
}: EventOf<'exit'>): 'left' | 'lost' | 'failed' | 'done' => {
  if (left) return 'left';
  if (lost) return 'lost';
  return rejected ? 'failed' : 'done';
};

export class TurnFollower {
  readonly #run: Timeline;
  readonly #askers = new Map<string, Asker>();
  /** By process and key: the time of the last `enter`. Only for self-driven programs. */
  readonly #enteredAt = new Map<string, Nanos>();
  /** The logs of other tools have no sequence numbers. */
  #hasSequenceNumbers = false;

  constructor(run: Timeline) {
    this.#run = run;
  }

  see(event: HistoryEvent, line: number): void {
    const { type, seq, at } = event;
    const granted = this.#run.grants.see(event, line);
    this.#hasSequenceNumbers ||= seq !== 0;
    if (type === 'kill' || type === 'death') {
      this.#died(event, line);
      return;
    }
    const asker = this.#askers.getOrInsertComputed(incarnationOf(event), newAsker);
    // Without sequence numbers, a missing line cannot be noticed.
    const followsLastLine = asker.lastSeq === undefined || seq === 0 || seq === asker.lastSeq + 1;
    asker.lastSeq = seq;
    // Either way, the old holds end at the asker's previous line.
    if (followsLastLine) this.#closeSuperseded(asker, event);
    else this.#closeAll(asker, asker.sign);
    asker.sign.markAlive(line, at);
    // A contender may run the user's program as a separate process. Its lines prove that the
    // program is still inside, except for a pause (`gap`), a wait at a `gate` and an `exit`. It can
    // write those after the program has left.
    if (type !== 'gap' && type !== 'gate' && type !== 'exit') asker.sign.markInside(line, at);
    if (granted) this.#granted(asker, granted);
    else this.#follow(asker, event, line);
  }

  #follow(asker: Asker, event: HistoryEvent, line: number): void {
    const { type, at } = event;
    if (type === 'invoke') this.#invoked(asker, event, line);
    else if (type === 'ok' || type === 'fail' || type === 'info')
      this.#answered(asker, event, line);
    else if (type === 'enter') this.#entered(asker, event, line);
    else if (type === 'exit') this.#exited(asker, event, line);
    else if (type === 'inside') this.#confirmedInside(asker, event);
    else if (type === 'gate') this.#cameToGate(asker, event);
    else if (type === 'stopped') this.#withdrew(asker, at);
    else if (type === 'late-report' && asker.lastTurn) {
      asker.lastTurn.lateReport = { at, line, said: event.said };
    } else if (type === 'roll-call' && event.step === 'experiment') {
      this.#abandonAll({ at, line });
    }
  }

  #invoked(asker: Asker, event: EventOf<'invoke'>, line: number): void {
    const turn = asker.turns.get(event.key);
    this.#run.turns.hasExtensions ||= event.f === 'extend';
    // An extension that the lock made by itself was either `seen` on the servers or `reported` by
    // the program.
    if (turn && event.f === 'extend' && !event.seen && !event.reported) {
      turn.isExtendedOnDemand = true;
    }
    // An acquire during an open attempt is a retry, and belongs to the same turn.
    if (event.f === 'acquire' && (!turn || turn.entered || turn.grant)) {
      this.#begin(asker, event, { at: event.at, line });
    }
  }

  #granted(asker: Asker, grant: Grant): void {
    const turn = asker.turns.get(grant.key);
    if (turn?.asked) grant.askedAt = turn.asked.at;
    if (turn) turn.grant = grant;
  }

  #answered(asker: Asker, event: Outcome, line: number): void {
    const { type, f, at } = event;
    if (f === 'acquire' && type === 'info') asker.uncertainAttempt = event;
    const turn = asker.turns.get(event.key);
    if (!turn) return;
    if (f === 'acquire') turn.refused = { at, line };
    if (f === 'extend' && type !== 'ok') turn.wasRefusedExtension = true;
    if (f === 'extend' && type === 'ok' && turn.asked) turn.extendedAt = at;
    if (f === 'release' && type === 'info' && event.cancelled) turn.gaveUpRelease = true;
    // With `waits`, the lock goes on trying by itself.
    const isFinalRefusal = f === 'acquire' && type === 'fail' && !event.waits;
    if (f === 'release' || isFinalRefusal) this.#end(asker, turn, at);
  }

  /**
   * Whether the holders are programs that report their own `enter` and `exit`, and nothing else.
   * They may fail unnoticed in the middle of their work, so only an `exit` proves that they were
   * inside until then.
   */
  get #isSelfReported(): boolean {
    return this.#run.subject.isSelfDriven || !this.#hasSequenceNumbers;
  }

  /**
   * The contender enters after an acquire with an unknown outcome. It certainly has no key if its
   * lease was already over (the line then has `since`), or if too few servers ran to grant one.
   */
  #keylessSince({ uncertainAttempt }: Asker, { asked }: Turn, op: number): Nanos | undefined {
    if (!uncertainAttempt || uncertainAttempt.op !== op) return undefined;
    const hadTooFewServers = asked && asked.at > (this.#run.servers.tooFewSince ?? NEVER);
    return uncertainAttempt.since ?? (hadTooFewServers ? asked.at : undefined);
  }

  #entered(asker: Asker, event: EventOf<'enter'>, line: number): void {
    const { key, op, at, shared } = event;
    const { turns, holds, grants } = this.#run;
    const open = asker.turns.get(key);
    const turn = (open && !open.entered ? open : this.#begin(asker, event)) as HeldTurn;
    const latestGrant = grants.latestOf(event);
    const grant = latestGrant?.op === op ? latestGrant : undefined;
    const hold = new Hold(event, line, asker.sign, {
      turn,
      grant,
      keylessSince: this.#keylessSince(asker, turn, op),
      selfReported: this.#isSelfReported,
      period: holds.periods?.numberOf(event),
    });
    Object.assign(turn, { entered: { at, line }, shared, hold });
    if (grant) grant.hold = hold;
    hold.hadTooFewServers = (hold.keylessSince ?? 0) > (this.#run.servers.tooFewSince ?? NEVER);
    if (!turn.asked) this.#enteredAt.set(`${turn.process} ${key}`, at);
    asker.holds.set(key, hold);
    holds.add(hold);
    turns.held.push(turn);
  }

  #confirmedInside({ holds, turns, sign }: Asker, { key, op, at }: EventOf<'inside'>): void {
    const hold = holds.get(key);
    if (hold?.op === op) hold.provenUntil(sign);
    const turn = turns.get(key);
    if (turn) turn.confirmedAt = at;
  }

  /** The line's `op` need not match, since logs in the style of Jepsen number each `exit` anew. */
  #exited(asker: Asker, event: EventOf<'exit'>, line: number): void {
    const { key, op, at, since, left } = event;
    const hold = asker.holds.get(key);
    const { supersededHold } = asker;
    if (supersededHold?.key === key && supersededHold.op === op && hold?.op !== op) return;
    const turn = asker.turns.get(key);
    if (turn) turn.exited = { at, line, since, how: exitKindOf(event) };
    // A turn normally ends with its release. A self-driven program reports none, and neither does a
    // program that has already left.
    if (turn && (!turn.asked || left)) this.#end(asker, turn, at);
    if (!hold) return;
    hold.lossReported = event.lost === true;
    // The lease end in the `exit` line is ignored after a renewal that only the servers showed,
    // because the contender does not know of that renewal.
    const hasUnreportedRenewal = hold.grant?.extensions.some(({ op }) => op === undefined);
    if (!hasUnreportedRenewal) hold.leaseEnd = event.leaseEnd;
    // `left`: the program had left earlier, at an unknown time. Such a line does not prove that it
    // was inside until now.
    if (left) hold.abandoned = this.#isBeingKilled(event) ? 'killed' : 'left';
    if (!left || this.#hungUpAfterItsLock(hold, event)) {
      hold.provenUntil(this.#isSelfReported ? { insideLine: line, insideAt: at } : asker.sign);
    }
    this.#close(asker, hold, 'exit', { at, line });
  }

  /**
   * Whether a holder that hung up on the work address still counts as inside until then. Usually it
   * does not, because the hang-up may be seen after the release that followed it. But if a fault
   * closes the connection that holds the lock, the lock is free before its holder can know. The
   * work address then has two calls open at once, as a real API would.
   */
  #hungUpAfterItsLock({ enterAt }: Hold, { writer, at }: EventOf<'exit'>): boolean {
    const { subject, lock, faults } = this.#run;
    return (
      subject.holdsAreCalls &&
      lock.mayEndWithConnection &&
      faults
        .disturbing(writer, 'links', enterAt, at)
        .some(({ kind }) => effectsOf(kind).closesConnections)
    );
  }

  /** Whether a fault had begun to kill the contender, and its death was not confirmed yet. */
  #isBeingKilled({ writer, at }: EventOf<'exit'>): boolean {
    return this.#run.faults
      .disturbing(writer, 'process', at, at)
      .some(({ kind, provedAt }) => effectsOf(kind).killsContender && at <= provedAt);
  }

  /** At the exit gate, the asker is detained until it passes. */
  #cameToGate(asker: Asker, { gate, state, at }: EventOf<'gate'>): void {
    if (gate === 'acquire') this.#withdrew(asker, at);
    for (const turn of asker.turns.values()) {
      // An acquire with an unknown outcome may still lead to an `enter`. If the asker is back at
      // the acquire gate, it did not, so the turn is over.
      if (gate === 'acquire') this.#end(asker, turn, at);
      else if (state === 'waiting') turn.detained = { from: at, to: NEVER };
      else if (turn.detained) turn.detained = { ...turn.detained, to: at };
    }
  }

  #withdrew({ lastTurn }: Asker, at: Nanos): void {
    if (lastTurn && !lastTurn.grant && !lastTurn.entered) lastTurn.withdrewAt ??= at;
  }

  #died(event: EventOf<'kill' | 'death'>, line: number): void {
    const { contender, at } = event;
    this.#run.turns.deaths.push({ contender, at, line });
    for (const asker of this.#askers.values()) {
      for (const turn of asker.turns.values()) {
        if (turn.process !== contender && turn.asker !== contender) continue;
        turn.died = { at, line };
        if (turn.entered) turn.exited ??= { at, line, how: 'died' };
        this.#end(asker, turn, at);
      }
    }
    const name = endedIncarnation(event);
    const asker = this.#askers.get(name);
    if (event.type === 'kill') {
      // The line is written before the signal is sent, so the contender was alive until then.
      asker?.sign.markAlive(line, at);
      return;
    }
    this.#askers.delete(name);
    if (asker) this.#closeAll(asker, { at, line });
  }

  /** Begins a turn, and ends the asker's previous turn for this key. */
  #begin(asker: Asker, { writer, key, at }: EventOf<'invoke' | 'enter'>, asked?: Moment): Turn {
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
    const previous = asker.turns.get(key);
    if (previous) this.#end(asker, previous, at);
    asker.turns.set(key, turn);
    asker.lastTurn = turn;
    this.#run.turns.add(turn);
    return turn;
  }

  #end(asker: Asker, turn: Turn, at: Nanos): void {
    asker.turns.delete(turn.key);
    this.#run.turns.end(turn, at);
  }

  #close(asker: Asker, hold: Hold, how: 'exit' | 'death', where: Moment): void {
    hold.close(how, where);
    asker.holds.delete(hold.key);
    this.#run.holds.close(hold);
  }

  #closeSuperseded(asker: Asker, event: HistoryEvent): void {
    const hold = event.type === 'enter' ? asker.holds.get(event.key) : undefined;
    if (!hold) return;
    this.#close(asker, hold, 'death', asker.sign);
    asker.supersededHold = hold;
  }

  #closeAll(asker: Asker, where: Moment, how: 'exit' | 'death' = 'death'): readonly Hold[] {
    const holds = [...asker.holds.values()];
    for (const hold of holds) this.#close(asker, hold, how, where);
    return holds;
  }

  /**
   * Ends the holds of self-driven programs as the end of a run does: at an unknown time. Such a
   * hold may last for the whole run, as the term of a leader does.
   */
  #abandonAll(where: Moment): void {
    const askers = this.#run.subject.isSelfDriven ? [...this.#askers.values()] : [];
    const closed = askers.flatMap((asker) => this.#closeAll(asker, where, 'exit'));
    for (const hold of closed) hold.abandoned = 'left';
  }
}
