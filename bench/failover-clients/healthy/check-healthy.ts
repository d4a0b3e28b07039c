/** Runs the checks on a healthy server for one row. No server fails, and none is ever silent. */
import { abortedAfter, pause, until } from '../../../src/model/deadline.ts';
import { messageOf } from '../../../src/model/errors.ts';
import type { Millis } from '../../../src/model/time.ts';
import { growthOf, harmsIn, type Stock } from '../harms.ts';
import { sendUntilConfirmed } from '../requests.ts';
import type { Row } from '../rows.ts';
import { type Service, type ServiceOptions, withService } from '../service.ts';
import { CHECK_IDS, type CheckId, type Outcome, type Outcomes } from './outcomes.ts';
import { buildProject } from './project.ts';

/** Longer than every timeout that our settings have. */
const LONG_WAIT: Millis = 14_000;
const SLOW_WRITES: readonly Millis[] = [4_000, LONG_WAIT];
/** Redisson has the largest pool with a limit, of 64 connections. */
const BURST = { writes: 80, each: 1_000 };
/** How long a program may take to start, and a request to end. */
const PATIENCE: Millis = 90_000;

interface Reply {
  /** `absent` means that the project lacks this operation. */
  readonly kind: 'confirmed' | 'failed' | 'unanswered' | 'absent';
  readonly text: string;
}

const failuresIn = (replies: readonly Reply[]): Outcome => {
  const failures = replies.filter(({ kind }) => kind === 'failed' || kind === 'unanswered');
  const detail = failures[0]?.text.trim().slice(0, 200);
  return { failed: failures.length, ...(detail && { detail }) };
};

class HealthyChecks {
  readonly #service: Service;
  readonly #hasOwnUrl: boolean;
  readonly #signal: AbortSignal;
  #jobs = 0;

  constructor(service: Service, hasOwnUrl: boolean, signal: AbortSignal) {
    this.#service = service;
    this.#hasOwnUrl = hasOwnUrl;
    this.#signal = signal;
  }

  async quiet(): Promise<Outcome> {
    const { checkRunning, routes, store } = this.#service;
    const answers = async () => {
      checkRunning();
      return (await this.#post('')).kind === 'absent' || undefined;
    };
    await until(PATIENCE, 'the start of the program', answers, this.#signal, 200);
    // Only a job shows that a worker has started.
    if (routes.has('worker')) await this.#works();
    return (await this.#waitIn('listen', async () => store.publish?.())).outcome;
  }

  async blocking(): Promise<Outcome | undefined> {
    const { reply, outcome } = await this.#waitIn('block', await this.#service.store.block());
    return reply.kind === 'absent' ? undefined : outcome;
  }

  async options(): Promise<Outcome> {
    await this.#works();
    const ignoresUrl = this.#hasOwnUrl && !(await this.#service.store.seesOwnOptions());
    const reply = await this.#post('options');
    if (reply.kind === 'failed' || reply.kind === 'unanswered') return failuresIn([reply]);
    const own = reply.kind === 'absent' ? [] : reply.text.split(' ').filter(Boolean);
    const names = [...(ignoresUrl ? ['URL'] : []), ...own];
    return names.length > 0 ? { discarded: names.length, detail: names.join(', ') } : {};
  }

  slow(): Promise<Outcome> {
    return this.#write(SLOW_WRITES.map((each) => ({ writes: 1, each })));
  }

  burst(): Promise<Outcome> {
    return this.#write([BURST]);
  }

  async #post(operation: string, limit = PATIENCE): Promise<Reply> {
    const deadline = abortedAfter(limit, this.#signal);
    try {
      const url = `${this.#service.url}/${operation}`;
      const response = await fetch(url, { method: 'POST', signal: deadline });
      const text = await response.text();
      if (response.status === 404) return { kind: 'absent', text };
      return { kind: response.ok ? 'confirmed' : 'failed', text };
    } catch (error) {
      this.#signal.throwIfAborted();
      return { kind: deadline.aborted ? 'unanswered' : 'failed', text: messageOf(error) };
    }
  }

  async #stockAfter(confirmed: number): Promise<Stock> {
    const stock = await this.#service.stock(this.#jobs + confirmed);
    this.#jobs = stock.distinct ?? 0;
    return stock;
  }

  /** Waits until the service confirms a write. */
  async #works(): Promise<Stock> {
    const { url, checkRunning } = this.#service;
    await sendUntilConfirmed(`${url}/orders`, this.#signal, checkRunning);
    return this.#stockAfter(1);
  }

  /** Lets an operation wait for its news. The whole program is idle meanwhile, also its worker. */
  async #waitIn(operation: string, sendNews: () => Promise<void>) {
    const routes = [...this.#service.routes.values()];
    const dropped = () => routes.reduce((sum, route) => sum + route.dropped(), 0);
    const droppedBefore = dropped();
    const pending = this.#post(operation, 2 * LONG_WAIT);
    await pause(LONG_WAIT, this.#signal);
    const outcome = { dropped: dropped() - droppedBefore };
    await sendNews();
    const reply = await pending;
    const failures = reply.kind === 'unanswered' ? { lost: 1 } : failuresIn([reply]);
    return { reply, outcome: { ...outcome, ...failures } };
  }

  async #write(rounds: readonly (typeof BURST)[]): Promise<Outcome> {
    const route = this.#service.routes.get('web');
    const before = await this.#works();
    const replies: Reply[] = [];
    for (const { writes, each } of rounds) {
      await route?.delayBy(each);
      const end = pause(each, this.#signal);
      const sent = Promise.all(Array.from({ length: writes }, () => this.#post('orders')));
      // A write that its client has given up may still run, and must not count in the next round.
      replies.push(...(await Promise.all([sent, end]))[0]);
      await route?.delayBy(0);
    }
    const confirmed = replies.filter(({ kind }) => kind === 'confirmed').length;
    const growth = growthOf(before, await this.#stockAfter(confirmed));
    const harms = harmsIn({ sent: replies.length, confirmed, unanswered: 0, ...growth });
    return { ...failuresIn(replies), repeated: harms.repeated, lost: harms.lost + harms.half };
  }
}

const withoutZeros = (outcome: Outcome): Outcome =>
  Object.fromEntries(Object.entries(outcome).filter(([, value]) => value !== 0));

export const checkHealthy = async (row: Row, options: ServiceOptions): Promise<Outcomes> => {
  const subject = buildProject(row);
  const outcomes: Outcomes = {};
  await withService(subject, options, async (service) => {
    const checks: Record<CheckId, () => Promise<Outcome | undefined>> = new HealthyChecks(
      service,
      subject.hasOwnUrl,
      options.signal,
    );
    for (const id of CHECK_IDS) {
      try {
        const outcome = await checks[id]();
        service.checkRunning();
        if (outcome) outcomes[id] = withoutZeros(outcome);
      } catch (error) {
        options.signal.throwIfAborted();
        // The message may have the path of a log, which means nothing on another machine.
        outcomes[id] = { crashed: 1, detail: messageOf(error).replace(/: see .*/, '') };
        return;
      }
    }
  });
  return outcomes;
};
