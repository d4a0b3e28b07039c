/**
 * Lists the kinds of fault that the test can inject, and the effects of each. Planning, judging and
 * reporting ask for an effect, as in `effectsOf(kind).losesKeys`, and never for a fault's name. So
 * a new fault only needs a row here, and does not compile without one.
 */

export interface FaultEffects {
  /** The node answers no contender. The value says how, for reports: "redis-1 froze". */
  readonly silencesNode?: string;
  /** The node's process does not run. */
  readonly stopsNode?: true;
  /** The node starts again from its disk, and its connections end. */
  readonly losesKeys?: true;
  /** The node's wall clock is stepped, and stepped back by the healing. */
  readonly movesNodeClock?: true;
  /** The node drops its keys with an expiry, and goes on running. */
  readonly evictsKeys?: true;
  /** If the node is the primary, the other servers lose it and promote another. */
  readonly deposesPrimary?: true;
  /** The primary hands over to another server in an orderly way. */
  readonly handsOver?: true;
  /**
   * The primary loses its place while it still answers contenders. The value says how, for reports:
   * "redis-1 lost its sentinels".
   */
  readonly demotesPrimary?: string;
  /** The primary is cut off from all other servers. */
  readonly isolatesPrimary?: true;
  /** Replicas miss the primary's writes. Clients and sentinels notice nothing. */
  readonly cutsReplication?: true;
  /** All traffic of contenders arrives, only later. No connection ends. */
  readonly delaysLinks?: true;
  /** Queries are applied, and their replies wait for the healing. */
  readonly holdsReplies?: true;
  /**
   * Nothing passes on contenders' links in at least one direction, and their connections stay open.
   */
  readonly cutsLinks?: true;
  /**
   * Queries or replies on contenders' links do not arrive, whether their connections stay open or
   * not.
   */
  readonly losesQueries?: true;
  /** Contenders' connections are closed, idle ones too. */
  readonly closesConnections?: true;
  /** Only the server learns of that. The contenders hear nothing more on those connections. */
  readonly silencesConnections?: true;
  /**
   * The proxy applies it to a single query. With `cutsLinks`, the query or its reply is held back,
   * and without it the query fails. Scenarios cannot name it as a fault.
   */
  readonly atQuery?: true;
  /** It acts on a contender's process. */
  readonly hitsContender?: true;
  /** It acts inside the contender's own process, so it cannot reach a separate program. */
  readonly needsOwnProcess?: true;
  /** It can keep a holder from renewing or releasing its lock until the lease has ended. */
  readonly stallsHolder?: true;
  /** The contender's wall clock is stepped. */
  readonly movesContenderClock?: true;
  /** The contender dies. Its hold ends, and its key may stay. */
  readonly killsContender?: true;
  /** The contender's program gets SIGTERM. Its hold may go on. */
  readonly terminates?: true;
  /** The work of a holder ends with an error. */
  readonly failsWork?: true;
  /** One query of an application is delayed before it takes its lock. */
  readonly slowsApproach?: true;
  /** It hinders no holder's queries, so it excuses nothing that a lock does. */
  readonly sparesLock?: true;
  /**
   * A contender is asked to cancel an acquire or a release. Only a custom lock can support that.
   */
  readonly cancels?: true;
}

const EFFECTS = {
  latency: { delaysLinks: true },
  bandwidth: {},
  'slow-close': {},
  reset: { losesQueries: true },
  cut: { cutsLinks: true, losesQueries: true, stallsHolder: true },
  refuse: { losesQueries: true, closesConnections: true },
  'close-connections': { losesQueries: true, closesConnections: true, stallsHolder: true },
  'silence-connections': {
    losesQueries: true,
    closesConnections: true,
    silencesConnections: true,
    stallsHolder: true,
  },
  'hold-replies': { holdsReplies: true },
  kill: { silencesNode: 'went down', stopsNode: true, losesKeys: true, deposesPrimary: true },
  pause: { silencesNode: 'froze', stopsNode: true, deposesPrimary: true, stallsHolder: true },
  vanish: {
    silencesNode: 'vanished',
    stopsNode: true,
    deposesPrimary: true,
    stallsHolder: true,
    losesQueries: true,
  },
  isolate: { silencesNode: 'lost all connections', deposesPrimary: true },
  throttle: {},
  'slow-disk': {},
  'step-clock': { movesNodeClock: true },
  evict: { evictsKeys: true },
  'cut-replication': { cutsReplication: true },
  'cut-sentinels': { deposesPrimary: true, demotesPrimary: 'lost its sentinels' },
  'isolate-primary': {
    deposesPrimary: true,
    demotesPrimary: 'lost its sentinels and replicas',
    isolatesPrimary: true,
  },
  'planned-failover': { handsOver: true, demotesPrimary: 'was to give up its place' },
  'stop-contender': { hitsContender: true, stallsHolder: true },
  'kill-contender': { hitsContender: true, killsContender: true, stallsHolder: true },
  'block-loop': { hitsContender: true, needsOwnProcess: true, stallsHolder: true },
  'step-contender-clock': { hitsContender: true, movesContenderClock: true },
  'terminate-contender': { hitsContender: true, terminates: true, sparesLock: true },
  'fail-work': { failsWork: true, sparesLock: true },
  'fail-statement': { failsWork: true, sparesLock: true },
  'hold-request': { slowsApproach: true, sparesLock: true },
  cancel: { cancels: true },
  'late-request': { atQuery: true, cutsLinks: true, stallsHolder: true },
  'late-reply': { atQuery: true, cutsLinks: true, stallsHolder: true },
  'close-before': { atQuery: true, stallsHolder: true },
  'close-after': { atQuery: true, stallsHolder: true },
  'server-error': { atQuery: true, stallsHolder: true },
} as const satisfies Readonly<Record<string, FaultEffects>>;

export type FaultKind = keyof typeof EFFECTS;

/** A fault as data; the fault named by `kind` knows its own parameters. */
export interface FaultSpec {
  readonly kind: FaultKind;
  readonly [parameter: string]: unknown;
}

export const isFaultKind = (kind: string): kind is FaultKind => Object.hasOwn(EFFECTS, kind);

/** A history may name a kind that this version does not know. It has no known effects. */
export const effectsOf = (kind: string): FaultEffects => (isFaultKind(kind) ? EFFECTS[kind] : {});

/** Whether a server can lose a key in this fault, although the key's lease is still running. */
export const canEndLeases = (kind: string): boolean => {
  const { losesKeys, movesNodeClock, evictsKeys } = effectsOf(kind);
  return Boolean(losesKeys ?? movesNodeClock ?? evictsKeys);
};
