/** The traps of one run, as the tap's thread keeps them. */
import type { Millis } from '../../../model/time.ts';
import {
  keyFamilyOf,
  type ServerError,
  type TrappedRequest,
  type TrapSpec,
} from '../../../model/trap.ts';
import type { Chunk } from './lane.ts';
import type { Reply, Request } from './protocol.ts';
import { bounded, boundedKeys } from './tap-log.ts';
import type { ConnectionTraps, TappedConnection } from './tapped-connection.ts';

/** A request may block in the server, or get no reply at all. */
const REPLY_LIMIT: Millis = 300;

interface Catch {
  readonly connection: TappedConnection;
  readonly piece: Chunk<Request>;
  readonly request: TrappedRequest;
  /** The pieces that came with the request or before it, and may still pass. */
  readonly passing: ReadonlySet<Chunk<unknown>>;
}

interface SetTrap {
  readonly spec: TrapSpec;
  readonly onSprung: (request: TrappedRequest) => void;
  seen: number;
  /** With `followedBy`: the connection of the counted request. */
  followed?: TappedConnection;
  caught?: Catch;
  reply?: Chunk<Reply>;
  /** Runs while the trap waits for the reply. */
  timer?: NodeJS.Timeout | undefined;
  isClosed?: true;
}

const covers = (
  { contender, nodes }: TrapSpec,
  { by, node }: Pick<TappedConnection['name'], 'by' | 'node'>,
): boolean => by === contender && (nodes?.includes(node) ?? true);

/**
 * Counts a request.
 * @returns whether the trap springs at it
 */
const isAwaited = (trap: SetTrap, connection: TappedConnection, request: Request): boolean => {
  const { spec, followed } = trap;
  const shape = bounded(request.shape);
  if (followed) return followed === connection && shape === spec.followedBy;
  if (spec.notOn?.includes(keyFamilyOf({ keys: boundedKeys(request.keys) }))) return false;
  if ((spec.shape !== undefined && spec.shape !== shape) || ++trap.seen < spec.count) return false;
  if (spec.followedBy !== undefined) trap.followed = connection;
  return !trap.followed;
};

export class Traps implements ConnectionTraps {
  readonly #traps = new Map<number, SetTrap>();
  readonly #connections: ReadonlySet<TappedConnection>;

  constructor(connections: ReadonlySet<TappedConnection>) {
    this.#connections = connections;
  }

  set(id: number, spec: TrapSpec, onSprung: SetTrap['onSprung']): void {
    this.#traps.set(id, { spec, onSprung, seen: 0 });
  }

  onRequest(connection: TappedConnection, piece: Chunk<Request>, request: Request): void {
    for (const trap of this.#traps.values()) {
      const { spec } = trap;
      if (trap.caught || !covers(spec, connection.name) || !spec.topics.includes(request.topic)) {
        continue;
      }
      if (!isAwaited(trap, connection, request)) continue;
      const holdsReply = spec.holds === 'reply';
      const errors = holdsReply ? [] : connection.errorsFor(request);
      const trapped = {
        id: request.id,
        node: connection.name.node,
        text: bounded(request.text),
        keys: boundedKeys(request.keys),
        errors,
      };
      const passing = new Set(
        connection.waitingRequests.filter((other) => holdsReply || other !== piece),
      );
      trap.caught = { connection, piece, request: trapped, passing };
      if (holdsReply) trap.timer = setTimeout(() => this.#spring(trap), REPLY_LIMIT);
      else this.#spring(trap);
    }
  }

  onReply(_: TappedConnection, piece: Chunk<Reply>, reply: Reply): void {
    for (const trap of this.#traps.values()) {
      if (
        trap.spec.holds !== 'reply' ||
        trap.reply ||
        !trap.caught ||
        trap.caught.request.id !== reply.request
      ) {
        continue;
      }
      trap.reply = piece;
      if (trap.timer) this.#spring(trap);
    }
  }

  #spring(trap: SetTrap): void {
    clearTimeout(trap.timer);
    trap.timer = undefined;
    if (trap.caught) trap.onSprung(trap.caught.request);
  }

  holds(connection: TappedConnection, piece: Chunk<unknown>): boolean {
    for (const { spec, caught, reply } of this.#traps.values()) {
      if (!caught || caught.passing.has(piece)) continue;
      if (spec.scope === 'machine' && connection.name.by === spec.contender) return true;
      if (
        spec.scope === 'contender'
          ? covers(spec, connection.name)
          : piece === caught.piece || piece === reply
      ) {
        return true;
      }
    }
    return false;
  }

  /** Whether a trap closes the new connections of this contender to this node. */
  closes(name: Pick<TappedConnection['name'], 'by' | 'node'>): boolean {
    return [...this.#traps.values()].some(
      ({ spec, isClosed }) => isClosed && spec.scope === 'contender' && covers(spec, name),
    );
  }

  close(id: number): void {
    const trap = this.#traps.get(id);
    if (!trap) return;
    trap.isClosed = true;
    const { spec, caught } = trap;
    const isHit = (connection: TappedConnection): boolean =>
      spec.scope === 'machine'
        ? connection.name.by === spec.contender && connection !== caught?.connection
        : covers(spec, connection.name);
    if (spec.scope === 'connection') {
      caught?.connection.close();
    } else {
      for (const connection of this.#connections) {
        if (isHit(connection)) connection.close();
      }
    }
  }

  /**
   * Ends the trap, so that the error reaches the contender.
   * @throws if the trap holds no request that can get this error
   */
  fail(id: number, error: ServerError): void {
    const caught = this.#traps.get(id)?.caught;
    if (!caught?.request.errors.includes(error)) {
      throw new Error(`the trap holds no request that can get the error ${error}`);
    }
    caught.connection.fail(caught.piece, error);
    this.lift(id);
  }

  lift(id: number): void {
    const trap = this.#traps.get(id);
    clearTimeout(trap?.timer);
    this.#traps.delete(id);
    trap?.caught?.connection.pass();
    for (const connection of this.#connections) connection.pass();
  }

  liftAll(): void {
    for (const id of this.#traps.keys()) this.lift(id);
  }
}
