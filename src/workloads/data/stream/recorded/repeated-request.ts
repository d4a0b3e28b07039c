/**
 * Sends one recorded request again and again, and logs in when an instance turns it away.
 *
 * Each instance has a session of its own, since it may keep its sessions in memory. A new session
 * replaces the old one only once it has worked, because the old one may only be out of reach during
 * the failover. A request that was turned away is not sent a second time, so the count stays right.
 */

import type { Side } from '../../../../model/app-request.ts';
import { type Millis, millisToNanos, type Nanos } from '../../../../model/time.ts';
import type { CallReply } from '../../clients/reply.ts';
import type { RecordedUser, Visit } from '../../recording/visits.ts';
import type { StreamedRequest } from '../request-stream.ts';
import { ClientSession, type Login, type Transport } from './client-session.ts';
import { type KnownAnswers, LOGGED_OUT, replyOfRepeat } from './recorded-reply.ts';

/** An application may limit the rate of logins, and hashing a password takes the processor. */
const LOGIN_PAUSE: Millis = 1_000;
/** Most other refusals have nothing to do with the session, although a CSRF check may answer 422. */
const LOGIN_PAUSE_AFTER_REFUSAL: Millis = 10_000;
/** The recorded session, that of the other instance, and a new one. */
const SESSIONS_TO_TRY = 3;

/** How a recorded request can be repeated. It is the same in all runs. */
export interface Repeatable extends KnownAnswers {
  readonly route: string;
  readonly visit: Visit;
  /** Undefined if no recorded request has given the test a session that works. */
  readonly login: Login | undefined;
  /** A token of its form works only once, so the form is loaded before each repeat. */
  readonly reloadsPages: boolean;
}

/** What the requests of one run share. */
export interface Connection {
  transportTo(side: Side, signal: AbortSignal): Transport;
  now(): Nanos;
  readonly refusedIf: string | undefined;
  /** It is tried before a further login, which might end it: a user may have only one session. */
  readonly newestSessions: Map<RecordedUser, ClientSession>;
}

interface Seat {
  session: ClientSession;
  readonly triedSessions: WeakSet<ClientSession>;
  /** Undefined while the instance accepts the session. */
  turnedAway?: { readonly nextLoginAt: Nanos; readonly pause: Millis } | undefined;
}

export class RepeatedRequest implements StreamedRequest {
  readonly name: string;
  readonly #request: Repeatable;
  readonly #connection: Connection;
  readonly #seats: Readonly<Record<Side, Seat>>;

  constructor(request: Repeatable, connection: Connection) {
    this.name = request.route;
    this.#request = request;
    this.#connection = connection;
    const session = ClientSession.asRecorded();
    const seat = (): Seat => ({ session, triedSessions: new WeakSet() });
    this.#seats = { 1: seat(), 2: seat() };
  }

  async #sessionFor(seat: Seat, transport: Transport): Promise<ClientSession> {
    const { now, newestSessions } = this.#connection;
    const { visit, login } = this.#request;
    const { turnedAway } = seat;
    if (!turnedAway) return seat.session;
    const newest = newestSessions.get(visit.user);
    if (newest && !seat.triedSessions.has(newest)) return newest;
    if (!login || now() < turnedAway.nextLoginAt) return seat.session;
    seat.turnedAway = { ...turnedAway, nextLoginAt: now() + millisToNanos(turnedAway.pause) };
    return ClientSession.after(login, transport);
  }

  async send(side: Side, signal: AbortSignal): Promise<CallReply> {
    const { now, refusedIf, newestSessions, transportTo } = this.#connection;
    const { visit, reloadsPages } = this.#request;
    const seat = this.#seats[side];
    const transport = transportTo(side, signal);
    const from = now();
    const session = await this.#sessionFor(seat, transport);
    seat.triedSessions.add(session);
    if (reloadsPages) await session.reloadPagesOf(visit, transport);
    const answer = await session.send(visit, transport);
    const reply = replyOfRepeat({ from, to: now(), answer }, this.#request, refusedIf);
    const isLoggedOut = reply.inShort.endsWith(LOGGED_OUT);
    if (reply.outcome === 'accepted') {
      if (session !== seat.session) newestSessions.set(visit.user, session);
      seat.session = session;
      seat.turnedAway = undefined;
    } else if (isLoggedOut || reply.outcome === 'refused') {
      const pause = isLoggedOut ? LOGIN_PAUSE : LOGIN_PAUSE_AFTER_REFUSAL;
      seat.turnedAway = { nextLoginAt: seat.turnedAway?.nextLoginAt ?? 0, pause };
    }
    return reply;
  }

  /** Sends it until the instance accepts one of the sessions that it can get. */
  async sendFirst(side: Side, signal: AbortSignal): Promise<CallReply> {
    let reply = await this.send(side, signal);
    for (let tried = 1; tried < SESSIONS_TO_TRY && reply.outcome !== 'accepted'; tried += 1) {
      reply = await this.send(side, signal);
    }
    return reply;
  }

  async logInAside(signal: AbortSignal): Promise<void> {
    const { visit, login } = this.#request;
    if (!login) return;
    const transport = this.#connection.transportTo(1, signal);
    const session = await ClientSession.after(login, transport);
    await session.fetchTokensOf(visit, transport);
    // This login may have ended the user's other sessions.
    this.#connection.newestSessions.set(visit.user, session);
  }
}
