/**
 * Finds out from the events of logs whether two workers wanted the same lock. Without that, the
 * absence of overlaps proves nothing. Any line about a lock counts, not only an acquire: a worker
 * that was refused, or that lost an election, wanted the lock too.
 */
export class LoggedContenders {
  readonly #firstWorkerByLock = new Map<string, string>();
  /** By worker: whether one of its lines names a lock. */
  readonly #namesLock = new Map<string, boolean>();
  /** Two workers have named the same lock. */
  #isShared = false;

  /**
   * Notes that a worker logged something about a lock. An empty `key` means that the line names no
   * lock.
   */
  see(who: string, key: string): void {
    if (this.#isShared) return;
    this.#namesLock.set(who, key !== '' || this.#namesLock.get(who) === true);
    if (key === '') return;
    const firstWorker = this.#firstWorkerByLock.get(key) ?? who;
    this.#isShared = firstWorker !== who;
    this.#firstWorkerByLock.set(key, who);
  }

  /**
   * Whether two workers may have competed. A worker that never names a lock may have wanted any.
   */
  get haveRivals(): boolean {
    return (
      this.#isShared || (this.#namesLock.size > 1 && [...this.#namesLock.values()].includes(false))
    );
  }
}
