/**
 * Decides when a detained holder may leave, and whether its hold has tested the lock.
 *
 * A hold has tested the lock if, after the fault, another contender either entered too or got a
 * server's answer to its acquire. If the holder's gate opens before that, nobody has challenged it,
 * and the step has tested nothing. A holder that leaves by itself or dies is not reported here,
 * because the checks after the run deal with those cases.
 */

import type { Turns } from '../../history/turns.ts';
import { MUTEX } from '../../model/contract.ts';
import type { EventOf, HistoryEvent } from '../../model/event.ts';
import {
  askerNames,
  awaitsExit,
  type ContenderSettings,
  type Detain,
  isContenderName,
} from '../../model/scenario.ts';
import type { Contract } from '../../model/stored/contract.ts';

type DetainedUntil = Detain['until'];

interface ObservedHold {
  /**
   * How the hold has ended: `released` if its exit gate opened, and `left` if the holder left by
   * itself or died. Events after the end do not count for this hold.
   */
  end: 'released' | 'left' | undefined;
  /** Contenders that were inside at the same time, although the lock's contract forbids that. */
  readonly overlapped: Set<string>;
  /** Other contenders that have left the critical section during this hold. */
  readonly exits: Set<string>;
  /** Contenders whose acquire a server has answered since the last fault or healing on servers. */
  readonly answered: Set<string>;
}

export class HoldObserver {
  readonly #settings: ContenderSettings;
  /** The latest hold of each contender. */
  readonly #holds = new Map<string, ObservedHold>();
  /** For each detained contender, the hold in which it was detained. */
  readonly #detained = new Map<string, ObservedHold | undefined>();
  /**
   * Contenders that have sent an acquire since the last fault on servers: an earlier query may be
   * answered by a server that is now gone. Undefined before the first fault.
   */
  #askedSinceFault: Set<string> | undefined;
  /** The number of acquires each contender has sent. */
  readonly #attempts = new Map<string, number>();
  /**
   * Contenders that have used up the attempts that the scenario allows them, and now stand still.
   */
  readonly #outOfAttempts = new Set<string>();

  readonly #contract: Contract;
  /**
   * The lock is a semaphore or a read-write lock, so others may rightly be inside beside a holder.
   * Their grants and exits then test nothing, unless the lock had no room for them.
   */
  readonly #allowsSeveralHolders: boolean;

  constructor(settings: ContenderSettings) {
    this.#settings = settings;
    this.#contract = settings.contract ?? MUTEX;
    this.#allowsSeveralHolders = Boolean(
      settings.contract?.permits ?? settings.contract?.readWrite,
    );
  }

  /**
   * Must be called with every event of the history, in order. `turns` must already include that
   * event.
   */
  see(event: HistoryEvent, turns: Turns): void {
    switch (event.type) {
      case 'enter':
        this.#entered(event, turns);
        break;
      case 'exit':
        this.#end(event.writer, 'left');
        for (const hold of this.#openHolds(event.writer)) {
          if (!this.#allowsSeveralHolders || hold.overlapped.has(event.writer)) {
            hold.exits.add(event.writer);
          }
        }
        break;
      case 'death':
        this.#end(event.contender, 'left');
        this.#attempts.delete(event.contender);
        break;
      case 'gate':
        this.#seeGate(event);
        break;
      case 'fault':
        this.#seeFault(event);
        break;
      case 'invoke':
        if (event.f === 'acquire') this.#acquireSent(event.writer);
        break;
      case 'ok':
      case 'fail':
        this.#seeAnswer(event, turns);
        break;
    }
  }

  #entered({ writer: contender, shared }: EventOf<'enter'>, turns: Turns): void {
    // The present holders that should have kept this contender out. `shared` marks a reader.
    const blockers = turns
      .blockersOf(contender, this.#contract, { shared })
      .map(({ asker }) => asker);
    const otherHolds = [...this.#holds].filter(
      ([name, { end }]) => blockers.includes(name) && end === undefined,
    );
    for (const [, hold] of otherHolds) hold.overlapped.add(contender);
    const overlapped = new Set(otherHolds.map(([name]) => name));
    this.#holds.set(contender, {
      end: undefined,
      overlapped,
      exits: new Set(),
      answered: new Set(),
    });
  }

  #acquireSent(contender: string): void {
    this.#end(contender, 'left'); // whoever asks again has left its last hold
    this.#askedSinceFault?.add(contender);
    this.#attempts.set(contender, (this.#attempts.get(contender) ?? 0) + 1);
  }

  #seeGate({ writer, gate, state, early }: EventOf<'gate'>): void {
    if (gate === 'exit') {
      // `early` means that the holder left by itself, although nobody had opened the gate.
      if (state === 'passed') this.#end(writer, early ? 'left' : 'released');
      return;
    }
    // A contender waits at its acquire gate once it has made all attempts that its behaviour
    // allows.
    const maxAttempts = this.#settings.roles?.[writer]?.attempts ?? Number.POSITIVE_INFINITY;
    if (state === 'waiting' && (this.#attempts.get(writer) ?? 0) >= maxAttempts) {
      this.#outOfAttempts.add(writer);
    } else {
      this.#outOfAttempts.delete(writer);
    }
  }

  #end(contender: string, end: ObservedHold['end']): void {
    const hold = this.#holds.get(contender);
    if (hold) hold.end ??= end;
  }

  #openHolds(except?: string): ObservedHold[] {
    return [...this.#holds].flatMap(([name, hold]) =>
      name === except || hold.end !== undefined ? [] : [hold],
    );
  }

  #seeFault({ phase, nodes, targets }: EventOf<'fault'>): void {
    // A fault on contenders alone changes no server.
    if (nodes.length === 0 && targets.every(isContenderName)) return;
    // Once a fault is `proved` to have taken effect, or its healing begins, earlier answers say
    // nothing about the servers' new state.
    if (phase === 'proved') this.#askedSinceFault = new Set();
    if (phase === 'proved' || phase === 'heal') {
      for (const hold of this.#openHolds()) hold.answered.clear();
    }
  }

  #seeAnswer({ type, writer, f, answers = [] }: EventOf<'ok' | 'fail'>, turns: Turns): void {
    if (f !== 'acquire') return;
    const wasSentBeforeFault = this.#askedSinceFault?.has(writer) === false;
    if (wasSentBeforeFault) return;
    // A lock that admits several holders is tested only by a refusal while it is full.
    if (this.#allowsSeveralHolders && (type === 'ok' || !turns.isFull(this.#contract))) return;
    // An acquire that only timed out does not count. An empty list means that the lock does not
    // report its servers' answers, and then one is assumed.
    const wasAnswered =
      answers.length === 0 || answers.some(({ said }) => said === 'granted' || said === 'refused');
    if (!wasAnswered) return;
    for (const hold of this.#openHolds(writer)) hold.answered.add(writer);
  }

  /**
   * From now on `isOver` and `whyUntested` are about the holder's present hold, even if it has
   * entered again by the time they are asked.
   */
  detain(holder: string): void {
    this.#detained.set(holder, this.#holds.get(holder));
  }

  #holdOf(holder: string): ObservedHold | undefined {
    return this.#detained.get(holder) ?? this.#holds.get(holder);
  }

  /**
   * Whether the holder may be released: the awaited exit has come, or nobody else has an attempt
   * left, or the hold has ended.
   */
  isOver(holder: string, until: DetainedUntil): boolean {
    const hold = this.#holdOf(holder);
    if (hold === undefined) return false;
    return (
      hold.end !== undefined ||
      (awaitsExit(until) && includesAwaited(hold.exits, until)) ||
      this.#areAllOthersOutOfAttempts
    );
  }

  /** The companions and the holder (the 1) are not counted. */
  get #areAllOthersOutOfAttempts(): boolean {
    return (
      this.#outOfAttempts.size ===
      askerNames(this.#settings).length - (this.#settings.companions?.length ?? 0) - 1
    );
  }

  /**
   * Remembers the holder's present hold. Call the returned function when the fault lands. It gives
   * a message for the user if the holder has been released by then.
   */
  endedBeforeFault(holder: string): () => string | undefined {
    const hold = this.#holds.get(holder);
    return () =>
      hold?.end === 'released' ? `${holder} had left before the fault landed` : undefined;
  }

  whyUntested(holder: string, until: DetainedUntil): string | undefined {
    const hold = this.#holdOf(holder);
    // If all others have used up their attempts, the checks judge what those showed.
    if (hold === undefined || hold.end === 'left' || this.#areAllOthersOutOfAttempts)
      return undefined;
    const wasChallenged = [hold.overlapped, hold.exits, hold.answered].some((names) =>
      includesAwaited(names, until),
    );
    if (wasChallenged) return undefined;
    return `${holder} had to leave before any server had answered ${awaitedContender(until) ?? 'another instance'}. Try a longer --ttl, or raise \`atMost\` in a scenario file`;
  }
}

/** The contender in `exit of c2`; undefined where any contender will do. */
const awaitedContender = (until: DetainedUntil): string | undefined =>
  /^exit of (.+)$/.exec(until)?.[1];

const includesAwaited = (names: ReadonlySet<string>, until: DetainedUntil): boolean => {
  const awaited = awaitedContender(until);
  return awaited === undefined ? names.size > 0 : names.has(awaited);
};
