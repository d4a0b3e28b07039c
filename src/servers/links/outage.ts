/**
 * Takes a link down like an unplugged cable: nothing passes, connections stay open, and the data
 * arrives when the link is up again. Toxiproxy has no such fault, so we combine three of its
 * toxics: `latency` holds the data, `slow_close` holds the end of a connection, and `limit_data`
 * blocks new connections.
 *
 * These toxics are always on the link, and faults switch them by their toxicity, the share of
 * connections that they affect. If they were added and deleted instead, Toxiproxy 2.12 could crash:
 * a closed connection that waits in a `slow_close` still counts the deleted toxic (`AddToxic` in
 * its link.go).
 */
import { isDeepStrictEqual } from 'node:util';
import pLimit from 'p-limit';
import type {
  ICreateToxicBody,
  Proxy as ToxiproxyProxy,
  Toxic as ToxiproxyToxic,
} from 'toxiproxy-node-client';
import type { Millis } from '../../model/time.ts';
import { addBuffer } from './buffer-toxic.ts';
import { answerTo } from './toxiproxy.ts';

/** A delay that is longer than any run. Switching the toxic off delivers the data that it held. */
const ENDLESS_DELAY: Millis = 3_600_000;

/**
 * The `limit_data` value that blocks connections that begin while the link is down. A real link
 * would not let them connect. Toxiproxy accepts them, and their queries would arrive later, even if
 * the client has left. (Our own proxy keeps such connections of the programs under test waiting, so
 * those do not get here.)
 *
 * Toxiproxy computes a connection's allowance as `bytes` minus the bytes that it has sent. This is
 * the lowest 64-bit number, so for a connection that has sent anything, the result wraps around to
 * a huge allowance. One that has sent nothing may send nothing, and is closed when the link is up
 * again.
 */
const ONLY_OLD_CONNECTIONS = -(2n ** 63n);
/** A `limit_data` value so high that it limits no connection. */
const EVERY_CONNECTION = 2n ** 62n;

const DIRECTIONS = ['upstream', 'downstream'] as const;

/** `upstream` is what the client sends, and `downstream` what the server answers. */
export type Direction = (typeof DIRECTIONS)[number];

/** The combined effect of all faults on one direction. */
interface WantedOutage {
  readonly down: boolean;
  readonly closeDelay: Millis;
}

type WantedOutages = Readonly<Record<Direction, WantedOutage>>;

/** A permanent toxic, and whether it holds data back in this state. */
interface OutageToxicState {
  readonly body: ICreateToxicBody<unknown>;
  readonly holds: boolean;
}

const anyDown = (wanted: WantedOutages): boolean =>
  DIRECTIONS.some((direction) => wanted[direction].down);

/** The state of each permanent toxic for the wanted outages, in the order in which data passes. */
const outageToxics = (wanted: WantedOutages): readonly OutageToxicState[] => [
  {
    body: {
      name: 'outage-connections',
      type: 'limit_data',
      stream: 'upstream',
      toxicity: 1,
      attributes: { bytes: anyDown(wanted) ? ONLY_OLD_CONNECTIONS : EVERY_CONNECTION },
    },
    holds: anyDown(wanted),
  },
  ...DIRECTIONS.flatMap((stream): OutageToxicState[] => {
    const { down: holds, closeDelay } = wanted[stream];
    // While the link is down, the end of a connection must not get through either.
    const delay = closeDelay + (holds ? ENDLESS_DELAY : 0);
    const data = {
      name: `outage-data-${stream}`,
      type: 'latency',
      stream,
      toxicity: holds ? 1 : 0,
      attributes: { latency: ENDLESS_DELAY },
    } as const;
    const end = {
      name: `outage-end-${stream}`,
      type: 'slow_close',
      stream,
      toxicity: delay > 0 ? 1 : 0,
      attributes: { delay },
    } as const;
    return [
      { body: data, holds },
      { body: end, holds },
    ];
  }),
];

const UP: WantedOutage = { down: false, closeDelay: 0 };

export class Outage {
  readonly #toxiproxyLink: ToxiproxyProxy;
  readonly #toxics = new Map<string, ToxiproxyToxic<unknown>>();
  /** The last state of each toxic that Toxiproxy has confirmed, by name. */
  readonly #confirmed = new Map<string, ICreateToxicBody<unknown>>();
  readonly #oneAtATime = pLimit(1);

  constructor(toxiproxyLink: ToxiproxyProxy) {
    this.#toxiproxyLink = toxiproxyLink;
  }

  /** Adds the permanent toxics, in the state in which they let everything pass. */
  async install(): Promise<void> {
    for (const { body } of outageToxics({ upstream: UP, downstream: UP })) {
      this.#toxics.set(
        body.name,
        await answerTo(
          `adding ${body.name} on ${this.#toxiproxyLink.name}`,
          this.#toxiproxyLink.addToxic(body),
        ),
      );
      this.#confirmed.set(body.name, body);
    }
    // Without a buffering toxic behind them, an update of these toxics can deadlock Toxiproxy.
    for (const stream of DIRECTIONS) await addBuffer(this.#toxiproxyLink, stream);
  }

  /**
   * Switches the toxics. `wanted` is called only when earlier changes are done, so that the latest
   * state is applied.
   */
  change(wanted: () => WantedOutages): Promise<void> {
    return this.#oneAtATime(() => this.#change(outageToxics(wanted())));
  }

  /** An update releases what a toxic holds, so only toxics whose state changes are updated. */
  async #change(toxics: readonly OutageToxicState[]): Promise<void> {
    const changed = toxics.filter(
      ({ body }) => !isDeepStrictEqual(this.#confirmed.get(body.name), body),
    );
    // Release from the receiver's end backwards. The receiver of released data may have left, and
    // if the data then ran into a toxic that is still on, Toxiproxy would never answer our update
    // of that toxic.
    const released = changed.filter(({ holds }) => !holds).reverse();
    for (const { body } of released) await this.#update(body);
    // Switch these on in parallel, so that a busy machine does not make a short outage a long one.
    await Promise.all(changed.filter(({ holds }) => holds).map(({ body }) => this.#update(body)));
  }

  async #update(body: ICreateToxicBody<unknown>): Promise<void> {
    this.#confirmed.delete(body.name); // until the answer, the state is unknown
    await answerTo(
      `switching ${body.name} on ${this.#toxiproxyLink.name}`,
      (this.#toxics.get(body.name) as ToxiproxyToxic<unknown>).update(body),
    );
    this.#confirmed.set(body.name, body);
  }
}

/** A toxic as Toxiproxy lists it. */
export interface ListedToxic {
  readonly name: string;
  readonly toxicity: number;
}

const OWN_NAMES = new Set(
  outageToxics({ upstream: UP, downstream: UP }).map(({ body }) => body.name),
);

export const isOutageToxicName = ({ name }: ListedToxic): boolean => OWN_NAMES.has(name);

/** Whether this direction is down, judged by Toxiproxy's list. */
export const isDown = (direction: Direction, listed: readonly ListedToxic[]): boolean =>
  listed.some(({ name, toxicity }) => name === `outage-data-${direction}` && toxicity > 0) &&
  closesLate(direction, listed);

/** Whether the closing of connections is delayed in this direction. */
export const closesLate = (direction: Direction, listed: readonly ListedToxic[]): boolean =>
  listed.some(({ name, toxicity }) => name === `outage-end-${direction}` && toxicity > 0);
