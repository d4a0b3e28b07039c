/** What every lock owes under any fault, and the ways to break each duty. Their names are `check:class`. */
import type { Nanos } from './time.ts';

export type Duty = 'enter only on a grant' | 'touch only your own' | 'heed a refusal' | 'keep it' | 'let go' | 'wake up';

export interface BreachDefinition {
  readonly duty: Duty;
  /** Names the bug in a report. */
  readonly title: string;
}

export const BREACHES = {
  'grant:no-grant': { duty: 'enter only on a grant', title: 'It enters although the servers have not granted the lock' },
  'grant:out-of-turn': { duty: 'enter only on a grant', title: 'It enters while another contender is ahead of it in the queue' },
  'grant:lost-place': { duty: 'enter only on a grant', title: 'It enters after its place in the queue is gone' },
  'grant:minority': { duty: 'enter only on a grant', title: 'It enters with the grants of a minority of the servers' },
  'grant:ignored-wait': { duty: 'enter only on a grant', title: 'It sends WAIT, and enters although too few replicas have its key' },
  'release:foreign-delete': { duty: 'touch only your own', title: "It deletes another holder's key" },
  'release:foreign-overwrite': { duty: 'touch only your own', title: "It overwrites another holder's key" },
  'release:foreign-renewal': { duty: 'touch only your own', title: "It prolongs another holder's key" },
  'continuity:silent-retake': { duty: 'heed a refusal', title: 'It sets a lost key again, and does not tell its holder' },
  'continuity:ignored-refusal': { duty: 'heed a refusal', title: 'It goes on renewing after the servers have refused' },
  'continuity:minority-renewal': { duty: 'heed a refusal', title: 'It renews on a minority of the servers, and works on' },
  'continuity:early-release': { duty: 'keep it', title: 'It deletes its own key while its holder is still at work' },
  'continuity:stopped-renewing': { duty: 'keep it', title: 'It stops renewing, although nothing is in its way' },
  'continuity:shrinking-lease': { duty: 'keep it', title: 'Its renewals fall behind, until the lease runs out' },
  'residue:no-expiry': { duty: 'let go', title: 'It leaves a key that never expires' },
  'residue:still-renewed': { duty: 'let go', title: 'It goes on renewing a key that no holder uses' },
  'residue:abandoned-entry': { duty: 'let go', title: 'It leaves an entry behind that its session keeps alive' },
  'residue:never-released': { duty: 'let go', title: 'It sends no release, although its link works' },
  'liveness:lost-wake-up': { duty: 'wake up', title: 'A waiter sleeps on although the lock is free' },
  'liveness:no-reconnect': { duty: 'wake up', title: 'A waiter hangs after its connection has ended' },
  'liveness:never-granted': { duty: 'wake up', title: 'It keeps failing to take a lock that is free' },
} as const satisfies Readonly<Record<string, BreachDefinition>>;

export type BreachName = keyof typeof BREACHES;
export const BREACH_NAMES = Object.keys(BREACHES) as BreachName[];

/** The part of a name after its check. */
export type BreachClass = BreachName extends `${string}:${infer Class}` ? Class : never;
export const classOf = (name: BreachName): BreachClass => name.slice(name.indexOf(':') + 1) as BreachClass;

/** What a lock may leave out without a bug. A holder then works on after the lock is gone. */
export const PRECAUTIONS = {
  'no-renewal': 'It does not renew its lease, so longer work loses the lock',
  'no-validity-check': 'It does not check the time that is left, so a late grant lets it enter without a lease',
  'no-lost-signal': 'It does not stop a holder in time that is cut off or has lost the lock',
} as const;

export type PrecautionName = keyof typeof PRECAUTIONS;

/** One line of a proof, such as `3.51 s  c1 → redis-1  DEL orders  1, and the key was c2's`. */
export interface ProofLine {
  readonly at: Nanos;
  /** Its line in the history. */
  readonly line: number;
  /** A contender, a server, or `test`. */
  readonly actor: string;
  /** The server to which a request was sent. Absent for an event, such as `enters` or `orders expires`. */
  readonly node?: string;
  /** The request, or the event. */
  readonly text: string;
  /** The reply, and what the request did. */
  readonly outcome?: string;
  /** When the request took effect, and when its reply was delivered, if the history has that. */
  readonly arrivedAt?: Nanos;
  readonly answeredAt?: Nanos;
}

/** A broken duty, as a finding has it. */
export interface Breach {
  readonly name: BreachName;
  /** What to change. It follows from the proof, and fits the servers. */
  readonly advice: string;
  /** In the order of time, and short enough to be shown whole. */
  readonly proof: readonly ProofLine[];
  /** The start of the workload, from which reports count the proof's times. */
  readonly zero?: Nanos;
}
