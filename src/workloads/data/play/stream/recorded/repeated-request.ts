/**
 * Sends one recorded request again and again, and logs in when an instance turns it away.
 *
 * Each instance has a session of its own, since it may keep its sessions in memory. A new session
 * replaces the old one only once it has worked, because the old one may only be out of reach during
 * the failover. A request that was turned away is not sent a second time, so the count stays right.
 */

import type { Side } from '../../../../../model/app-request.ts';
import { type Millis, millisToNanos, type Nanos } from '../../../../../model/time.ts';
import type { RecordedUser, Visit } from '../../../learn/recording/visits.ts';
import type { CallReply } from '../../../service/clients/reply.ts';
import type { StreamedRequest } from '../request-stream.ts';
import { ClientSession, type Login, type Transport } from './client-session.ts';
import { type KnownAnswers, LOGGED_OUT, replyOfRepeat } from './recorded-reply.ts';

/**
 * The least time between two logins that do not help. An application may limit their rate, and
 * hashing a password takes the processor. A refusal seldom has to do with the session, although a
 * CSRF check may answer 422.
 */
const LOGIN_PAUSES = { 'logged-out': 1_000, refused: 10_000 } satisfies Record<string, Millis>;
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
  /** How the instance has answered the last request that it has not failed on. */
  lastAnswer: 'accepted' | keyof typeof LOGIN_PAUSES;
  /** When the last login has ended, or `under-way`. A slow login must not be joined by more. */
  lastLogin: Nanos | 'under-way' | 'none';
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
    const seat = (): Seat => ({
      session,
      triedSessions: new WeakSet(),
      lastAnswer: 'accepted',
      lastLogin: 'none',
    });
    this.#seats = { 1: seat(), 2: seat() };
  }

  async #sessionFor(seat: Seat, transport: Transport): Promise<ClientSession> {
    const { now, newestSessions } = this.#connection;
    const { visit, login } = this.#request;
    const { lastAnswer, lastLogin } = seat;
    if (lastAnswer === 'accepted') return seat.session;
    const newest = newestSessions.get(visit.user);
    if (newest && !seat.triedSessions.has(newest)) return newest;
    if (!login || lastLogin === 'under-way') return seat.session;
    const pause = millisToNanos(LOGIN_PAUSES[lastAnswer]);
    if (lastLogin !== 'none' && now() < lastLogin + pause) return seat.session;
    seat.lastLogin = 'under-way';
    const session = await ClientSession.after(login, transport);
    await session.fetchTokensOf(visit, transport);
    seat.lastLogin = now();
    return session;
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
    if (reply.outcome === 'accepted') {
      if (session !== seat.session) newestSessions.set(visit.user, session);
      seat.session = session;
      seat.lastAnswer = 'accepted';
    } else if (session === seat.session) {
      // A late reply to a session that has been replaced says nothing about the new one.
      if (reply.inShort.endsWith(LOGGED_OUT)) seat.lastAnswer = 'logged-out';
      else if (reply.outcome === 'refused') seat.lastAnswer = 'refused';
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
