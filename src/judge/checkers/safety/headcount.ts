/**
 * Safety of a semaphore's resource, which is the set of its users: it never has more users than
 * there are permits.
 */
import type { Hold } from '../../../history/holds.ts';
import type { RunState } from '../../../history/run-state.ts';
import type { EventOf } from '../../../model/event.ts';
import { holderIncarnation } from '../../../model/life.ts';
import { list, plural } from '../../../model/phrases.ts';
import type { Nanos } from '../../../model/time.ts';
import type { CheckResult, Finding } from '../../../model/verdict.ts';
import type { Checker, Handlers } from '../checker.ts';
import { hasCountingOverlap } from '../hold-findings.ts';

const CROWDS_KEPT = 100;

export class Headcount implements Checker {
  readonly name = 'ledger';
  readonly #run: RunState;
  readonly #permits: number;
  readonly #crowds: {
    readonly key: string;
    readonly users: readonly Hold[];
    readonly line: number;
  }[] = [];
  #counts = 0;
  #most = 0;

  constructor(run: RunState, permits: number) {
    this.#run = run;
    this.#permits = permits;
  }

  readonly on: Handlers = { 'ok read': (event, line) => this.#counted(event, line) };

  /** A user that died stays in the set, so only open holds count. */
  #counted({ key, value = '' }: EventOf<'ok'>, line: number): void {
    const names = value.split(' ');
    const askedIn = this.#run.holds.endedOperation?.line ?? line;
    const users = this.#run.holds
      .open(key)
      .filter((hold) => hold.enterLine < askedIn && names.includes(holderIncarnation(hold)));
    this.#counts += 1;
    if (users.length <= this.#permits) this.#most = Math.max(this.#most, users.length);
    else if (this.#crowds.length < CROWDS_KEPT) this.#crowds.push({ key, users, line });
  }

  conclude(_: Nanos, before: readonly CheckResult[]) {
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
    const mostUsers = Math.max(this.#most, ...crowds.map(({ users }) => users.length));
    return {
      name: this.name,
      verdict: findings.length > 0 ? 'fail' : this.#counts > 0 ? 'pass' : 'info',
      measured: {
        what: `${plural(this.#counts, 'count')} of users`,
        value:
          this.#counts > 0
            ? `at most ${mostUsers}, with room for ${this.#permits}`
            : 'nothing to judge',
      },
      values: { counts: this.#counts, mostUsers },
      findings,
    } as const;
  }
}
