/**
 * What the script of the page gets to draw. This file imports nothing, because that script is
 * checked against what browsers have, and the other files use what only Node.js has.
 */

/** Milliseconds since the workload began. */
export type PictureTime = number;

/**
 * What a bar shows: a phase of waiting for or holding the lock, a pause of the process, a fault, or
 * the time in which a server stored the lock's key (`key`), or at least was seen with it
 * (`seen-key`). A trial of the data also has requests and queries, of which one may be `delayed` by
 * the test, and one the `deciding` write.
 */
export type BarKind =
  | ('waiting' | 'holding' | 'past-lease' | 'indeterminate')
  | ('gate' | 'kept' | 'stopped' | 'blocked')
  | ('span' | 'kill' | 'back' | 'promoted')
  | 'key'
  | 'seen-key'
  | 'request'
  | 'query'
  | 'delayed'
  | 'deciding';
export type Bar = readonly [kind: BarKind, from: PictureTime, to: PictureTime, label?: string];

export interface PictureLane {
  readonly name: string;
  /** The lock's key, which is empty in a trial of the data. Absent for lanes of faults. */
  readonly key?: string;
  /** In order of time. */
  readonly bars: readonly Bar[];
}

export interface Picture {
  /**
   * Decides the words of the legend. It is `work` for an application, where the test sees only when
   * each instance works, and `requests` for a trial of the data.
   */
  readonly shows: 'lock' | 'work' | 'requests';
  readonly from: PictureTime;
  readonly to: PictureTime;
  readonly lanes: readonly PictureLane[];
  /** `certain` is false if one of the two holders may already have been dead. */
  readonly overlaps: readonly {
    readonly key: string;
    readonly from: PictureTime;
    readonly to: PictureTime;
    readonly certain: boolean;
  }[];
  /** Each successful acquire, with how long it waited. */
  readonly waits: readonly (readonly [at: PictureTime, waited: PictureTime])[];
}
