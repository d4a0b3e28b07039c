/**
 * Finds out whether two workers wanted the same lock. A refusal or a follower's line shows that as
 * well as a hold.
 */
export class LoggedContenders {
  /** By lock: the first worker with a line about it. */
  readonly #firstOf = new Map<string, string>();
  /** By worker: whether one of its lines names a lock. */
  readonly #namesLock = new Map<string, boolean>();
  #isShared = false;

  see(who: string, key: string): void {
    if (this.#isShared) return;
    this.#namesLock.set(who, key !== '' || this.#namesLock.get(who) === true);
    if (key === '') return;
    this.#isShared = (this.#firstOf.get(key) ?? who) !== who;
    this.#firstOf.set(key, who);
  }

  /** A worker that never names a lock may have wanted any. */
  get haveRivals(): boolean {
    return (
      this.#isShared || (this.#namesLock.size > 1 && [...this.#namesLock.values()].includes(false))
    );
  }
}
