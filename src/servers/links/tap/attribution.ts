/**
 * Finds the request behind each change that a watch reports, on servers whose watch does not name
 * it. All writers pass the tap, so a change was made by one of the requests that could have made
 * it, or else by an expiry. The author is named only if nothing else is possible.
 */
import { clockFrom, type Millis, millis } from '../../../model/time.ts';

const clock = clockFrom('0');
export const now = (): Millis => millis(clock.now());

/**
 * How long a change waits for replies that may decide it. The judge allows a change to be somewhat
 * later than this.
 */
const PATIENCE: Millis = 150;
/**
 * The reply to an older request is probably lost. If a link has only delayed the request, its reply
 * comes with the change.
 */
const OVERDUE: Millis = 1_000;
const PATIENCE_IF_OVERDUE: Millis = 50;
/**
 * A request that has no reply after this long is taken for lost. No fault of a link delays it so
 * long.
 */
const FORGOTTEN: Millis = 120_000;
const MOST_SUSPECTS = 1_000;

export interface SentRequest {
  readonly by: string;
  readonly id: number;
  /** When the tap passed it on. Undefined while a trap holds it. */
  readonly passedAt: Millis | undefined;
}

export type Involvement = 'did' | 'may' | 'did-not';

/** A request that can change a key. */
export interface Suspect<Change> {
  readonly request: SentRequest;
  /** The server's revision or transaction id in the reply. Undefined while the outcome is open. */
  readonly position: bigint | undefined;
  involvement(change: Change): Involvement;
}

export interface ReportedChange {
  /** What happened to which key. One request does that only once. */
  readonly subject: string;
  /** The watch has reported all changes up to this position earlier. */
  readonly after: bigint;
  /** The watch is still asking the server about it. */
  readonly isIncomplete?: boolean;
  /** Whether it is a removal, and the lease or session may have run out by then. */
  mayBeExpiry(at: Millis): boolean;
}

export interface Attributed<Found> {
  /** Empty unless it is certain. */
  readonly author: { readonly by?: string; readonly request?: number };
  /** The requests that may have made the change. */
  readonly suspects: readonly Found[];
  /** It is certain that no request made it. */
  readonly isUnprompted: boolean;
}

interface Waiting<Change, Found> {
  readonly change: Change;
  readonly at: Millis;
  readonly write: (finding: Attributed<Found>) => void;
}

const authorAmong = ([first, ...others]: readonly SentRequest[]): Attributed<never>['author'] => {
  if (!first || others.some(({ by }) => by !== first.by)) return {};
  return others.length === 0 ? { by: first.by, request: first.id } : { by: first.by };
};

export class Attribution<
  Change extends ReportedChange,
  Found extends Suspect<Change> = Suspect<Change>,
> {
  /** For each suspect, the subjects that were attributed to it. */
  readonly #suspects = new Map<Found, Set<string>>();
  readonly #waiting: Waiting<Change, Found>[] = [];
  #timer: NodeJS.Timeout | undefined;
  #seesAll = true;

  get seesAll(): boolean {
    return this.#seesAll;
  }

  get suspects(): readonly Found[] {
    return [...this.#suspects.keys()];
  }

  add(suspect: Found): void {
    this.#suspects.set(suspect, new Set());
    if (this.#suspects.size <= MOST_SUSPECTS) return;
    const all = [...this.#suspects.keys()];
    const answered = all.find(({ position }) => position !== undefined);
    if (!answered) this.loseSight();
    this.#suspects.delete(answered ?? all[0] ?? suspect);
  }

  /** The server has refused the request, so it has changed nothing. */
  clear(suspect: Found): void {
    this.#suspects.delete(suspect);
    this.review();
  }

  /**
   * Some requests are unknown, since a connection cannot be read. From now on, only a reply proves
   * anything.
   */
  loseSight(): void {
    this.#seesAll = false;
  }

  /** Calls `write` once the change is decided. Changes keep their order. */
  report(change: Change, write: (finding: Attributed<Found>) => void): void {
    this.#waiting.push({ change, at: now(), write });
    this.review();
  }

  /** Writes the changes that are decided. Call it when a suspect or a change has new facts. */
  review(): void {
    this.#writeDecided(true);
  }

  /** Writes all changes with what is known now. */
  flush(): void {
    this.#writeDecided(false);
  }

  #writeDecided(mayWait: boolean): void {
    clearTimeout(this.#timer);
    for (let [next] = this.#waiting; next; [next] = this.#waiting) {
      const { finding, patience } = this.#examine(next);
      const left = next.at + patience - now();
      if (mayWait && patience > 0 && left > 0) {
        // After a stall of this process, replies that have arrived meanwhile are read first.
        this.#timer = setTimeout(() => setImmediate(() => this.review()), left + 1).unref();
        return;
      }
      this.#waiting.shift();
      for (const suspect of finding.author.request === undefined ? [] : finding.suspects) {
        this.#suspects.get(suspect)?.add(next.change.subject);
      }
      next.write(finding);
    }
  }

  #examine({ change, at }: Waiting<Change, Found>): {
    finding: Attributed<Found>;
    patience: Millis;
  } {
    const involved: Record<Involvement, Found[]> = { did: [], may: [], 'did-not': [] };
    for (const [suspect, subjects] of this.#suspects) {
      const { passedAt = Number.POSITIVE_INFINITY } = suspect.request;
      if (
        suspect.position === undefined
          ? at - passedAt > FORGOTTEN
          : suspect.position <= change.after
      ) {
        this.#suspects.delete(suspect);
      } else if (passedAt <= at && !subjects.has(change.subject)) {
        involved[suspect.involvement(change)].push(suspect);
      }
    }
    const isProved = involved.did.length > 0;
    const suspects = isProved ? involved.did : involved.may;
    const isCertain = isProved || (this.#seesAll && !change.mayBeExpiry(at));
    const author = isCertain ? authorAmong(suspects.map(({ request }) => request)) : {};
    const finding = { author, suspects, isUnprompted: this.#seesAll && suspects.length === 0 };
    const ages = suspects.flatMap(({ position, request }) =>
      position === undefined ? [at - (request.passedAt ?? at)] : [],
    );
    if (author.request !== undefined) return { finding, patience: 0 };
    if (change.isIncomplete || ages.some((age) => age < OVERDUE)) {
      return { finding, patience: PATIENCE };
    }
    return {
      finding,
      patience: ages.length > 0 && author.by === undefined ? PATIENCE_IF_OVERDUE : 0,
    };
  }
}
