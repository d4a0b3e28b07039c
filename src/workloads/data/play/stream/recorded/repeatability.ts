/** Finds out by experiment whether a recorded request can be repeated, and which login it needs. */

import type { Background } from '../../../../../history/background.ts';
import { SIDES } from '../../../../../model/app-request.ts';
import { abortedAfter } from '../../../../../model/deadline.ts';
import { list } from '../../../../../model/phrases.ts';
import { startLimitOf } from '../../../../../model/service.ts';
import type { Millis, Nanos } from '../../../../../model/time.ts';
import type { SavedData } from '../../../../../testbed/stores.ts';
import { jobLimitIn } from '../../../learn/recording/job-follower.ts';
import type { Recording } from '../../../learn/recording/recording.ts';
import type { RecordedUser, Visit } from '../../../learn/recording/visits.ts';
import type { DataBed } from '../../../service/calls/data-bed.ts';
import type { RawAnswer } from '../../../service/clients/raw-request.ts';
import { type Candidate, missingWrites, namesWrittenBy } from './candidates.ts';
import {
  ClientSession,
  hasTokenOfPage,
  type Login,
  loggedOut,
  possibleLoginsOf,
  type Transport,
} from './client-session.ts';
import { isUsual, LOGGED_OUT, loggedOutAnswerOf } from './recorded-reply.ts';
import { type Connection, type Repeatable, RepeatedRequest } from './repeated-request.ts';

const LOOK_INTERVAL: Millis = 50;

export class RepeatabilityCheck {
  /** The requests that a login has needed. */
  readonly loginSteps = new Set<Visit>();
  readonly #bed: DataBed;
  readonly #connect: () => Connection;
  readonly #end: SavedData;
  readonly #background: Background;
  readonly #logins = new Map<RecordedUser, Login>();

  /** @param connect gives a connection without any session */
  constructor(bed: DataBed, { end, background }: Recording, connect: () => Connection) {
    this.#bed = bed;
    this.#end = end;
    this.#background = background;
    this.#connect = connect;
  }

  get #signal(): AbortSignal {
    return abortedAfter(startLimitOf(this.#bed.options), this.#bed.signal);
  }

  get #transport(): Transport {
    return this.#connect().transportTo(1, this.#signal);
  }

  /** What the candidate has not written since that time, and neither has a job of it. */
  async #missingSince(from: Nanos, candidate: Candidate): Promise<readonly string[]> {
    const bed = this.#bed;
    const { request } = candidate;
    // A trigger or a cascade writes tables that no query names, so the recording's queries decide.
    const named = namesWrittenBy(request.sent, this.#background);
    const isNamed = (name: string): boolean => named.includes(name);
    const expected = {
      ...candidate,
      inserted: candidate.inserted.filter(isNamed),
      written: candidate.written.filter(isNamed),
    };
    const missing = (): readonly string[] => {
      const sent = bed.queriesOf(bed.instances, from).filter(({ at }) => at >= from);
      return missingWrites(expected, namesWrittenBy(sent, this.#background));
    };
    await bed.testbed.proxy.catchUp();

    await bed.until(() => missing().length === 0, jobLimitIn(bed), LOOK_INTERVAL);
    return missing();
  }

  async #tryOnce(candidate: Candidate, send: () => Promise<RawAnswer | undefined>) {
    const from = this.#bed.now;
    const answer = await send();
    this.#bed.signal.throwIfAborted();
    const hasUsualAnswer = answer !== undefined && isUsual(answer, candidate.request);
    const works = hasUsualAnswer && (await this.#missingSince(from, candidate)).length === 0;
    return { answer, works };
  }

  /** It uses the data from before the request, on which even one that works only once succeeds. */
  async #learnLogin(candidate: Candidate): Promise<Pick<Repeatable, 'login' | 'loggedOut'>> {
    const { visit, before } = candidate.request;
    await this.#bed.stores.restore(before);
    const asGuest = await this.#tryOnce(candidate, () => this.#transport(loggedOut(visit)));
    if (asGuest.works) return { login: undefined };
    const known = this.#logins.get(visit.user);
    for (const login of [...(known ? [known] : []), ...possibleLoginsOf(visit)]) {
      const session = await ClientSession.after(login, this.#transport);
      await session.fetchTokensOf(visit, this.#transport);
      const steps = [...session.sent];
      const send = () => session.send(visit, this.#transport);
      const { answer, works } = await this.#tryOnce(candidate, send);
      if (!answer || !works) continue;
      this.#logins.set(visit.user, login);
      for (const step of steps) this.loginSteps.add(step);
      return { login, loggedOut: asGuest.answer && loggedOutAnswerOf(asGuest.answer, answer) };
    }
    return { login: undefined };
  }

  /** Undefined if each instance accepts the request twice, and does its work each time. */
  async #whyUnrepeatable(candidate: Candidate, request: Repeatable): Promise<string | undefined> {
    const bed = this.#bed;
    await bed.stores.restore(this.#end);
    const repeated = new RepeatedRequest(request, this.#connect());
    for (const [index, side] of [...SIDES, ...SIDES].entries()) {
      const from = bed.now;
      const { outcome, inShort } = await (index < SIDES.length
        ? repeated.sendFirst(side, this.#signal)
        : repeated.send(side, this.#signal));
      bed.signal.throwIfAborted();
      if (inShort.endsWith(LOGGED_OUT) && !request.login) {
        return `a repeat got ${inShort}, and no recorded request gave the test a new session`;
      }
      if (outcome !== 'accepted') return `a repeat got ${inShort}`;
      const missing = await this.#missingSince(from, candidate);
      if (missing.length > 0) return `a repeat did not write ${list(missing)} again`;
    }
    return undefined;
  }

  /**
   * @returns how to repeat it, or else why that is impossible, as a clause
   * @throws StoreError
   */
  async check(candidate: Candidate): Promise<Repeatable | string> {
    const { route, visit, status, redirect } = candidate.request;
    const learned = await this.#learnLogin(candidate);
    const request = { route, visit, usual: { status, redirect }, ...learned, reloadsPages: false };
    const why = await this.#whyUnrepeatable(candidate, request);
    if (why === undefined) return request;
    if (!hasTokenOfPage(visit)) return why;
    const withPages = { ...request, reloadsPages: true };
    return (await this.#whyUnrepeatable(candidate, withPages)) ?? withPages;
  }
}
