/**
 * Checks the resource that a semaphore protects: it must never have more users than there are
 * permits. The resource is a set of names, to which each holder adds its own, and which it then
 * reads. A "crowd" is a read that shows too many current holders.
 *
 * For a semaphore, this takes the place and the name of the check `ledger`, which looks for lost
 * updates and so needs a single holder.
 */
import type { Hold } from '../../../history/hold.ts';
import type { RunState } from '../../../history/run-state.ts';
import type { EventOf } from '../../../model/event.ts';
import { holderIncarnation } from '../../../model/incarnation.ts';
import { list, plural } from '../../../model/phrases.ts';
import type { Nanos } from '../../../model/time.ts';
import type { CheckResult, Finding } from '../../../model/verdict.ts';
import type { Checker, Handlers } from '../checker.ts';
import { MOST_FINDINGS } from '../first-findings.ts';
import { hasCountingOverlap } from '../hold-findings.ts';

export class Headcount implements Checker {
  readonly name = 'ledger';
  readonly #run: RunState;
  readonly #permits: number;
  readonly #crowds: {
    readonly key: string;
    readonly users: readonly Hold[];
    readonly line: number;
  }[] = [];
  #readCount = 0;
  /** The most users in any read that stayed within the permits. */
  #mostUsers = 0;

  constructor(run: RunState, permits: number) {
    this.#run = run;
    this.#permits = permits;
  }

  readonly on: Handlers = { 'ok read': (event, line) => this.#countUsers(event, line) };

  /**
   * A user that died stays in the set, so only holders that are still in the critical section
   * count.
   */
  #countUsers({ key, value = '' }: EventOf<'ok'>, line: number): void {
    const names = value.split(' ');
    // A hold must have lasted for the whole read.
    const sentLine = this.#run.grants.endedOperation?.line ?? line;
    const users = this.#run.holds
      .open(key)
      .filter((hold) => hold.enterLine < sentLine && names.includes(holderIncarnation(hold)));
    this.#readCount += 1;
    if (users.length <= this.#permits) this.#mostUsers = Math.max(this.#mostUsers, users.length);
    else if (this.#crowds.length < MOST_FINDINGS) this.#crowds.push({ key, users, line });
  }

  conclude(_: Nanos, before: readonly CheckResult[]) {
    // A crowd counts only if the check `mutual-exclusion` has proved an overlap. A user may also
    // have died before its death was recorded, so each needs a proof of being inside
    // (`certainLine`) at or after the read.
    const crowds = (hasCountingOverlap(before) ? this.#crowds : [])
      .map((crowd) => ({
        ...crowd,
        users: crowd.users.filter(({ certainLine }) => certainLine >= crowd.line),
      }))
      .filter(({ users }) => users.length > this.#permits);
    const findings = crowds.map(({ key, users, line }): Finding => {
      const contenders = users.map(({ contender }) => contender);
      const text = `The resource had ${users.length} users at once (${list(contenders)}), and has room for ${this.#permits}.`;
      return {
        check: this.name,
        text,
        key,
        contenders,
        lines: [line],
        counts: true,
        ofOverlap: true,
      };
    });
    const mostUsers = Math.max(this.#mostUsers, ...crowds.map(({ users }) => users.length));
    const unlessFailed = this.#readCount > 0 ? 'pass' : 'info';
    return {
      name: this.name,
      verdict: findings.length > 0 ? 'fail' : unlessFailed,
      measured: {
        what: `${plural(this.#readCount, 'count')} of users`,
        value:
          this.#readCount > 0
            ? `at most ${mostUsers}, with room for ${this.#permits}`
            : 'nothing to judge',
      },
      values: { counts: this.#readCount, mostUsers },
      findings,
    } as const;
  }
}
