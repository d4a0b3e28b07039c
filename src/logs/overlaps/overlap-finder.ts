/**
 * Finds overlaps in the lock events of logs. A case that the logs leave uncertain, such as a hold
 * without an exit, is reported as a doubt instead.
 *
 * Events arrive in the order of their lines or times. Little more than the open holds is
 * remembered, so that memory does not grow with the length of a log.
 */
import { blockersOf, conflicts, permitsFor } from '../../model/contract.ts';
import type { Contract } from '../../model/stored/contract.ts';
import type { Nanos } from '../../model/time.ts';
import type { LogEventType } from '../events/event-columns.ts';
import type { Chronology, LogLine } from '../time/chronology.ts';
import { VagueHolds } from './vague-holds.ts';

export interface LoggedHold {
  readonly who: string;
  readonly key: string;
  /** Absent if the log does not say when the worker entered. */
  readonly enter?: LogLine;
  readonly exit?: LogLine;
  /** The last line that shows the worker inside. Only a hold without an exit has it. */
  readonly seen?: LogLine;
  /** When its lease ended, if that is known. */
  readonly leaseEnd?: Nanos;
}

export interface LoggedOverlap {
  /** In the order in which they entered. */
  readonly holds: readonly LoggedHold[];
  readonly from: Nanos;
  readonly to: Nanos;
  /** The lease of the earlier holder had ended. */
  readonly isOverrun: boolean;
}

/**
 * Why an overlap remains uncertain.
 * - `close`: it is shorter than clocks may differ.
 * - `coarse`: the times are too coarse.
 * - `no-exit`: the log does not say when the earlier worker left.
 * - `twice`: a worker entered twice without leaving.
 * - `no-enter`: a worker left that had not entered.
 * - `unnamed`: a hold without the name of its lock overlapped one with a name.
 * - `vague`: a pair of lines such as `took orders` and `freed orders` may be a hold that overlapped
 *   another.
 * - `unseen`: a worker that had not entered renewed or lost a lock that another had.
 */
export type DoubtKind =
  'close' | 'coarse' | 'no-exit' | 'twice' | 'no-enter' | 'unnamed' | 'vague' | 'unseen';

export interface Doubt {
  readonly kind: DoubtKind;
  /** The holds of the first case of this kind. */
  readonly holds: readonly LoggedHold[];
  count: number;
}

/** The lock passing from one holder to the next, with the time between them. */
export interface Handover {
  readonly holds: readonly [earlier: LoggedHold, later: LoggedHold];
  readonly gap: Nanos;
}

interface OpenHold {
  readonly who: string;
  readonly key: string;
  /** Whether it is the hold of a reader, which may overlap with those of other readers. */
  readonly shared: boolean;
  readonly enter: LogLine;
  leaseEnd: Nanos;
  /** The last line that shows the worker inside. */
  seen: LogLine;
  exit: LogLine | undefined;
  /** Whether a later event showed that the worker never got the lock. */
  isUndone: boolean;
  /** Encounters that wait for its end. */
  encounters: Encounter[] | undefined;
}

/**
 * A hold that began while others were open. Whether they certainly overlapped is decided when all
 * have ended.
 */
interface Encounter {
  readonly later: OpenHold;
  readonly others: readonly OpenHold[];
  /** How many of these holds have not ended yet. */
  stillOpen: number;
}

interface KeyState {
  readonly open: OpenHold[];
  /** How many holds of this lock have begun. */
  enters: number;
  /** The last hold that ended with an exit. */
  latest: OpenHold | undefined;
  /** By worker: the value of `enters` when it last left. */
  readonly entersAtExit: Map<string, number>;
  /**
   * Workers whose last line announced a release. The next holder may enter before they confirm it.
   */
  releasing: Set<string> | undefined;
  /** Whether a job has failed since the last hold began. */
  hasFailed: boolean;
}

const UNKNOWN_LEASE_END = Number.POSITIVE_INFINITY;

const OVERLAPS_KEPT = 100;
/**
 * The limit for one hold. A hold that never ends would otherwise get an encounter with every later
 * one.
 */
const ENCOUNTERS_KEPT = 1_000;
/** How many holds before and after the first overlap are kept for the report's timeline. */
const TIMELINE_HOLDS_BEFORE = 300;
const TIMELINE_HOLDS_AFTER = 50;
/**
 * Once there are this many locks, the locks without a holder are forgotten. Some logs have a lock
 * for each purchase.
 */
const KEYS_KEPT = 50_000;

export interface OverlapFinderOptions {
  readonly chronology: Chronology;
  readonly contractOf: (key: string) => Contract;
  /** The log names its locks. */
  readonly hasNames: boolean;
  /** How long a lease lasts, if the log does not say. */
  readonly ttl?: Nanos;
}

export class OverlapFinder {
  readonly #options: OverlapFinderOptions;
  readonly #chronology: Chronology;
  readonly #keys = new Map<string, KeyState>();
  readonly #doubts = new Map<DoubtKind, Doubt>();
  /** The first overlaps. `overlapCount` counts the later ones too. */
  readonly overlaps: LoggedOverlap[] = [];
  readonly #timelineHolds: OpenHold[] = [];
  /**
   * The open holds of all locks. Kept only once a line lacks the name of its lock, so that other
   * logs do not pay for it.
   */
  #allOpen: Set<OpenHold> | undefined;
  #vague: VagueHolds | undefined;
  #holdsSinceOverlap = 0;
  #keyLimit = KEYS_KEPT;
  overlapCount = 0;
  /** A hold has met so many others that the later ones were not compared with it. */
  mayHaveMoreOverlaps = false;
  /** How many overlaps began after the earlier holder's lease had ended. */
  overrunCount = 0;
  longest: LoggedOverlap | undefined;
  /** The handover with the shortest gap. */
  closest: Handover | undefined;
  holds = 0;
  /**
   * Two workers have had the same lock, one after the other or at once, and not both as readers.
   */
  wasShared = false;
  hasReaders = false;
  /** The first lock or job that was taken a second time, although no failure called for a retry. */
  retaken: string | undefined;
  /** The number of lines that say that a worker left, or was still inside. */
  exits = 0;

  constructor(options: OverlapFinderOptions) {
    this.#options = options;
    this.#chronology = options.chronology;
  }

  get doubts(): readonly Doubt[] {
    return [...this.#doubts.values()];
  }

  /**
   * The holds for the report's timeline: those around the first overlap, or else the last ones, and
   * those of all overlaps that were kept.
   */
  get timelineHolds(): readonly LoggedHold[] {
    const drawn = this.#timelineHolds.filter(({ isUndone }) => !isUndone).map(asLoggedHold);
    const drawnEnters = new Set(drawn.map(({ enter }) => enter));
    const overlappingByEnter = new Map(
      this.overlaps.flatMap(({ holds }) => holds.map((hold) => [hold.enter, hold] as const)),
    );
    const notYetDrawn = [...overlappingByEnter].flatMap(([enter, hold]) =>
      drawnEnters.has(enter) ? [] : hold,
    );
    return [...drawn, ...notYetDrawn];
  }

  /**
   * Takes the next event. `loggedKey` is empty if the line names no lock, `until` is the end of the
   * lease (infinite if unknown), and `shared` marks a reader.
   */
  see(
    type: LogEventType,
    who: string,
    loggedKey: string,
    line: LogLine,
    until: Nanos,
    shared: boolean,
  ): void {
    if (this.#keys.size > this.#keyLimit) this.#forgetIdleKeys();
    const inferredKey =
      loggedKey === '' && this.#options.hasNames ? this.#onlyKeyOf(who) : undefined;
    const key = inferredKey ?? loggedKey;
    const state = this.#stateOf(key);
    // If a worker has exactly one lock, its `enter` without a name is only a second line about that
    // grant.
    if (type === 'enter' && inferredKey !== undefined) return;
    // `failed` is an exit too, after which another `enter` is a retry.
    if (type === 'failed') state.hasFailed = true;
    if (type === 'enter') {
      this.#enter(state, who, key, line, until, shared);
    } else if (type === 'exit' || type === 'left' || type === 'releasing') {
      this.#exit(state, who, key, line, type);
    } else if (type === 'failed') {
      this.#exit(state, who, key, line, 'releasing');
    } else if (type === 'holds' || type === 'inside') {
      this.#stillHolds(state, { who, key, line }, type);
    } else {
      this.#adjustOpenHold(state, who, type, until);
    }
  }

  /**
   * Handles a line that shows a worker at work. Both types prolong its open hold. If it has none,
   * `holds` (such as `I am the leader`) begins one. The weaker `inside` (such as a renewal) only
   * raises a doubt.
   */
  #stillHolds(
    state: KeyState,
    { who, key, line }: Pick<OpenHold, 'who' | 'key'> & { readonly line: LogLine },
    type: 'holds' | 'inside',
  ): void {
    const own = state.open.findLast((hold) => hold.who === who);
    const [other] = state.open;
    if (own) {
      own.seen = line;
      this.exits += 1;
    } else if (type === 'holds') {
      const shared = false;
      this.#enter(state, who, key, line, UNKNOWN_LEASE_END, shared);
    } else if (other && !state.entersAtExit.has(who)) {
      this.#addDoubt('unseen', [{ who, key, exit: line }, asLoggedHold(other)]);
    }
  }

  /** Handles the events that change an open hold without showing the worker inside. */
  #adjustOpenHold(state: KeyState, who: string, type: LogEventType, until: Nanos): void {
    if (type === 'interrupt') this.#interrupt(who);
    const own = state.open.findLast((hold) => hold.who === who);
    if (!own) return;
    if (type === 'extend') {
      own.leaseEnd = until;
    } else if (type === 'abandon') {
      this.#endHold(state, own);
    } else if (type === 'undo') {
      own.isUndone = true;
      this.holds -= 1;
      this.#endHold(state, own);
    }
  }

  seeVague(type: 'vague-enter' | 'vague-exit', who: string, key: string, line: LogLine): void {
    if ((this.#vague?.overlaps.size ?? 0) > KEYS_KEPT) this.#doubtVagueHolds();
    this.#vague ??= new VagueHolds(this.#options.contractOf);
    if (type === 'vague-exit') this.#vague.exit(who, key, line);
    else this.#vague.enter({ who, key, enter: line }, this.#keys.get(key)?.open ?? []);
  }

  end(): void {
    this.#doubtVagueHolds();
    for (const state of this.#keys.values()) {
      for (const hold of [...state.open]) this.#endHold(state, hold);
    }
  }

  #forgetIdleKeys(): void {
    this.#doubtVagueHolds();
    for (const [key, { open }] of this.#keys) {
      if (open.length === 0) this.#keys.delete(key);
    }
    this.#keyLimit = Math.max(KEYS_KEPT, 2 * this.#keys.size);
  }

  /** Reports each vague hold that overlapped another, if its name is that of a real lock. */
  #doubtVagueHolds(): void {
    for (const [key, [vague, { who, enter }]] of this.#vague?.overlaps ?? []) {
      if (this.#keys.has(key)) this.#addDoubt('vague', [vague, { who, key, enter }]);
    }
    this.#vague?.overlaps.clear();
  }

  /** Some programs do not say which lock they release. It is clear if the worker has only one. */
  #onlyKeyOf(who: string): string | undefined {
    this.#allOpen ??= new Set([...this.#keys.values()].flatMap(({ open }) => open));
    const own = [...this.#allOpen].filter((hold) => hold.who === who);
    return own.length === 1 ? own[0]?.key : undefined;
  }

  /** Raises a doubt if an unnamed and a named hold are open at once: they may be of one lock. */
  #trackUnnamed(hold: OpenHold, allOpen: Set<OpenHold>): void {
    const isUnnamed = hold.key === '';
    const others = isUnnamed
      ? [...allOpen].filter(({ key }) => key !== '')
      : this.#stateOf('').open;
    const other = others.find(({ who }) => who !== hold.who);
    if (other) this.#doubtHolds('unnamed', isUnnamed ? [hold, other] : [other, hold]);
    allOpen.add(hold);
  }

  /**
   * Whether this is the same line again from another log, such as a combined log of all workers.
   */
  #isCopiedLine(before: LogLine | undefined, line: LogLine): boolean {
    return (
      this.#chronology.by === 'at' &&
      before !== undefined &&
      before.log !== line.log &&
      before.at === line.at
    );
  }

  #enter(
    state: KeyState,
    who: string,
    key: string,
    line: LogLine,
    until: Nanos,
    shared: boolean,
  ): void {
    const own = state.open.find((open) => open.who === who);
    if (this.#isCopiedLine(own?.enter, line)) return;
    const { ttl } = this.#options;
    const leaseEnd = until === UNKNOWN_LEASE_END && ttl !== undefined ? line.at + ttl : until;
    const hold: OpenHold = {
      who,
      key,
      shared,
      enter: line,
      leaseEnd,
      seen: line,
      exit: undefined,
      isUndone: false,
      encounters: undefined,
    };
    this.holds += 1;
    this.hasReaders ||= shared;
    this.#addToTimeline(hold);
    if (own) {
      this.#doubtHolds('twice', [own, hold]);
      this.#endHold(state, own);
    }
    const others = state.open.length === 0 ? undefined : [...state.open];
    this.#compareWithPrevious(state, hold, others);
    if (this.#allOpen) this.#trackUnnamed(hold, this.#allOpen);
    state.open.push(hold);
    this.#vague?.granted(hold, state.open);
    state.enters += 1;
    // There are no blockers if the lock has room for this hold, as a semaphore or a read lock may.
    const blockers = others && blockersOf(this.#options.contractOf(key), hold, others);
    if (blockers?.length) this.#beginEncounter(hold, blockers);
  }

  /**
   * Compares a new hold with the last one that ended. `others` are the holds that are still open.
   */
  #compareWithPrevious(
    state: KeyState,
    hold: OpenHold,
    others: readonly OpenHold[] | undefined,
  ): void {
    const { latest } = state;
    if (latest && !state.hasFailed) this.retaken ??= hold.key;
    state.hasFailed = false;
    const isHandover = latest !== undefined && latest.who !== hold.who && conflicts(latest, hold);
    this.wasShared ||= isHandover || others?.some((other) => conflicts(other, hold)) === true;
    if (!isHandover || !latest.exit) return;
    // In a tie, such as an exit and an enter in the same whole second, either may have come first.
    if (this.#chronology.isTie(latest.exit, hold.enter)) this.#doubtHolds('coarse', [latest, hold]);
    else if (!others) this.#noteGap(latest, latest.exit, hold);
  }

  #addToTimeline(hold: OpenHold): void {
    if (this.overlapCount > 0) this.#holdsSinceOverlap += 1;
    if (this.#holdsSinceOverlap <= TIMELINE_HOLDS_AFTER) this.#timelineHolds.push(hold);
    if (this.#timelineHolds.length > 2 * TIMELINE_HOLDS_BEFORE) {
      this.#timelineHolds.splice(0, TIMELINE_HOLDS_BEFORE);
    }
  }

  #noteGap(earlier: OpenHold, exit: LogLine, later: OpenHold): void {
    const gap = later.enter.at - exit.at;
    if (this.closest && this.closest.gap <= gap) return;
    this.closest = { holds: [asLoggedHold(earlier), asLoggedHold(later)], gap };
  }

  #beginEncounter(later: OpenHold, blockers: readonly OpenHold[]): void {
    const others = blockers.filter(({ encounters = [] }) => encounters.length < ENCOUNTERS_KEPT);
    this.mayHaveMoreOverlaps ||= others.length < blockers.length;
    if (others.length === 0) return;
    const encounter: Encounter = { later, others, stillOpen: others.length + 1 };
    for (const hold of [later, ...others]) {
      hold.encounters ??= [];
      hold.encounters.push(encounter);
    }
  }

  /**
   * Ends the worker's hold. If it has none, its `enter` may be missing, which raises a doubt. Two
   * types excuse that: `left` may be logged by a worker that has left already, and `releasing` may
   * be followed by a second exit that confirms it.
   */
  #exit(
    state: KeyState,
    who: string,
    key: string,
    line: LogLine,
    type: 'exit' | 'left' | 'releasing',
  ): void {
    this.exits += 1;
    const own = state.open.find((hold) => hold.who === who);
    if (!own && state.latest?.who === who && this.#isCopiedLine(state.latest.exit, line)) return;
    const mayHaveLeftAlready =
      type !== 'releasing' && (state.releasing?.delete(who) || type === 'left');
    if (type === 'releasing') state.releasing = (state.releasing ?? new Set<string>()).add(who);
    if (own) {
      own.exit = line;
      own.seen = line;
      state.latest = own;
      this.#endHold(state, own);
    } else if (!mayHaveLeftAlready && this.#mayHaveOverlapped(state, who)) {
      this.#addDoubt('no-enter', [{ who, key, exit: line }]);
    }
    state.entersAtExit.set(who, state.enters);
  }

  /**
   * Whether a hold whose `enter` is missing may have overlapped another, because others were inside
   * since this worker last left. The very first exit is harmless, since a log may begin while one
   * worker is inside.
   */
  #mayHaveOverlapped({ open, enters, entersAtExit }: KeyState, who: string): boolean {
    const entersAtLastExit = entersAtExit.get(who);
    const hasAnyoneEnteredSince = enters > (entersAtLastExit ?? 0);
    const hasAnotherLeftFirst = entersAtLastExit === undefined && entersAtExit.size > 0;
    return open.length > 0 || hasAnyoneEnteredSince || hasAnotherLeftFirst;
  }

  /** Ends all holds of a worker without an exit. */
  #interrupt(who: string): void {
    for (const state of this.#keys.values()) {
      for (const hold of state.open.filter((open) => open.who === who)) this.#endHold(state, hold);
    }
  }

  #endHold(state: KeyState, hold: OpenHold): void {
    this.#allOpen?.delete(hold);
    state.open.splice(state.open.indexOf(hold), 1);
    for (const encounter of hold.encounters ?? []) {
      encounter.stillOpen -= 1;
      if (encounter.stillOpen === 0) this.#judgeEncounter(encounter);
    }
    hold.encounters = undefined;
  }

  /**
   * Reports an overlap if each hold certainly began before the other was last seen inside, and
   * otherwise a doubt.
   */
  #judgeEncounter({ later, others }: Encounter): void {
    if (later.isUndone) return;
    const contract = this.#options.contractOf(later.key);
    const granted = others.filter(({ isUndone }) => !isUndone);
    const certainlyOverlapping = granted.filter(
      (other) =>
        this.#chronology.isBefore(later.enter, other.seen) &&
        this.#chronology.isBefore(other.enter, later.seen),
    );
    if (blockersOf(contract, later, certainlyOverlapping).length > 0) {
      // With one permit, each pair is a violation. With more, only the whole group is.
      if (permitsFor(contract, later) === 1) {
        for (const other of certainlyOverlapping) this.#addOverlap([other, later]);
      } else {
        this.#addOverlap([...certainlyOverlapping, later]);
      }
      return;
    }
    const hadRoom = blockersOf(contract, later, granted).length === 0;
    if (hadRoom) return;
    const unended = granted.find(({ exit }) => !exit);
    this.#doubtHolds(unended ? 'no-exit' : 'close', [unended ?? granted[0] ?? later, later]);
  }

  #addOverlap(holds: readonly OpenHold[]): void {
    const later = holds[holds.length - 1] as OpenHold;
    const overlap: LoggedOverlap = {
      holds: holds.map(asLoggedHold),
      from: later.enter.at,
      to: Math.max(later.enter.at, Math.min(...holds.map(({ seen }) => seen.at))),
      isOverrun: holds.some((hold) => hold !== later && hold.leaseEnd <= later.enter.at),
    };
    this.overlapCount += 1;
    if (overlap.isOverrun) this.overrunCount += 1;
    if (this.overlaps.length < OVERLAPS_KEPT) this.overlaps.push(overlap);
    if (!this.longest || overlap.to - overlap.from > this.longest.to - this.longest.from) {
      this.longest = overlap;
    }
  }

  #doubtHolds(kind: DoubtKind, holds: readonly OpenHold[]): void {
    this.#addDoubt(kind, holds.map(asLoggedHold));
  }

  /** Only the first case of each kind is kept. */
  #addDoubt(kind: DoubtKind, holds: readonly LoggedHold[]): void {
    this.#doubts.getOrInsert(kind, { kind, holds, count: 0 }).count += 1;
  }

  #stateOf(key: string): KeyState {
    return this.#keys.getOrInsertComputed(key, () => ({
      open: [],
      enters: 0,
      latest: undefined,
      entersAtExit: new Map(),
      releasing: undefined,
      hasFailed: false,
    }));
  }
}

const asLoggedHold = ({ who, key, enter, exit, seen, leaseEnd }: OpenHold): LoggedHold => ({
  who,
  key,
  enter,
  ...(exit ? { exit } : seen !== enter && { seen }),
  ...(leaseEnd !== UNKNOWN_LEASE_END && { leaseEnd }),
});
