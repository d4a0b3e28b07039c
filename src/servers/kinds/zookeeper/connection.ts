/**
 * The test's own two ways to talk to a ZooKeeper server. `FourLetterConnection` sends the admin
 * commands that ZooKeeper calls four-letter words, such as `ruok`, which need no session.
 * `SessionConnection` keeps a real client session, for example to check a network fault with pings.
 */

import { addAbortListener } from 'node:events';
import { connect } from 'node:net';
import { abortedAfter, namedWithin, succeeds, within } from '../../../model/deadline.ts';
import { InfrastructureError } from '../../../model/errors.ts';
import type { Millis } from '../../../model/time.ts';
import type { Address } from '../../../model/topology.ts';
import type { Connection } from '../../server.ts';
import { PROBE_TIMEOUT, untilAnswered } from '../../until-answered.ts';
import { ZookeeperConnection } from './wire-client.ts';

const CALL_LIMIT: Millis = 2_000;
/**
 * The default deadline of a health check. The server uses a connection and a thread for each word.
 */
const ANSWER_LIMIT: Millis = 500;
/** The session's timeout. It is longer than a run, so that the session needs no heartbeat. */
const SESSION_TIMEOUT: Millis = 3_600_000;

/** A server that is starting may answer this without closing the connection. */
const NOT_SERVING = 'not currently serving requests';
const isComplete = (answer: string): boolean => answer === 'imok' || answer.includes(NOT_SERVING);

/** Sends a word. The answer ends when the server closes the connection. */
const sendWord = async (
  { host, port }: Address,
  word: string,
  signal: AbortSignal,
): Promise<string> => {
  const socket = connect({ host, port });
  using _ = addAbortListener(signal, () => socket.destroy());
  socket.write(word);
  let answer = '';
  // The loop destroys the socket, however it ends.
  for await (const chunk of socket) {
    answer += String(chunk);
    if (isComplete(answer)) break;
  }
  return answer;
};

export class FourLetterConnection implements Connection {
  protected readonly name: string;
  protected readonly address: Address;

  constructor(name: string, address: Address) {
    this.name = name;
    this.address = address;
  }

  /**
   * Sends a word, and returns the answer.
   * @throws InfrastructureError that names the server and the word, after 2 s at the latest
   */
  word(word: string): Promise<string> {
    return namedWithin(
      CALL_LIMIT,
      `${this.name} ${word}`,
      sendWord(this.address, word, AbortSignal.timeout(CALL_LIMIT)),
    );
  }

  /**
   * Sends a word that the server answers only while it serves clients. `endMarker` is a text near
   * the end of a complete answer. A dying server may send only a part, and behind Docker's proxy a
   * dead one seems to send an empty answer. Neither may be mistaken for "no lock is held".
   * @throws InfrastructureError if the server does not serve clients, or the answer is incomplete
   */
  async wordWhileServing(word: string, endMarker: string): Promise<string> {
    const answer = await this.word(word);
    if (answer.includes(NOT_SERVING)) {
      throw new InfrastructureError(`${this.name} ${word}: it does not serve clients now`);
    }
    if (!answer.includes(endMarker)) {
      throw new InfrastructureError(`${this.name} ${word}: its answer was incomplete`);
    }
    return answer;
  }

  /** Whether the process answers, even if it cannot serve clients because it has no quorum. */
  async answers(limit: Millis = ANSWER_LIMIT, signal?: AbortSignal): Promise<boolean> {
    return sendWord(this.address, 'ruok', abortedAfter(limit, signal)).then(
      (answer) => answer === 'imok',
      () => false,
    );
  }

  async answered(limit: Millis, signal?: AbortSignal): Promise<void> {
    await untilAnswered(this.name, this, limit, signal);
  }

  async [Symbol.asyncDispose](): Promise<void> {}
}

/** Opens a session for the first query, and a new one when it has ended. */
export class SessionConnection implements Connection {
  readonly #name: string;
  readonly #address: Address;
  #opening: Promise<ZookeeperConnection> | undefined;
  #current: ZookeeperConnection | undefined;
  #connectionCount = 0;

  constructor(name: string, address: Address) {
    this.#name = name;
    this.#address = address;
  }

  get connection(): number | undefined {
    return this.#current?.ended.aborted === false ? this.#connectionCount : undefined;
  }

  /**
   * Returns the current connection, or opens a new one.
   * @throws if the connection cannot be opened
   */
  async open(): Promise<ZookeeperConnection> {
    if (this.#current?.ended.aborted === false) return this.#current;
    this.#opening ??= ZookeeperConnection.open(
      this.#address,
      { timeout: SESSION_TIMEOUT, seen: 0n },
      AbortSignal.timeout(CALL_LIMIT),
    );
    try {
      const connection = await this.#opening;
      if (connection !== this.#current) this.#connectionCount += 1;
      this.#current = connection;
      return connection;
    } finally {
      this.#opening = undefined;
    }
  }

  async answers(limit: Millis = PROBE_TIMEOUT, signal?: AbortSignal): Promise<boolean> {
    const pong = this.open().then((connection) => connection.ask('ping'));
    return succeeds(within(limit, `${this.#name} ping`, pong, signal));
  }

  async answered(limit: Millis, signal?: AbortSignal): Promise<void> {
    await untilAnswered(this.#name, this, limit, signal);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#opening?.then((connection) => connection.end()).catch(() => {});
    this.#current?.end();
  }
}
