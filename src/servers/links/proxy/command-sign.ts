/**
 * What the proxy tells the main thread about the commands that a server lacks. A sign has only the
 * names of commands and of their options, since a server's error may quote the user's data.
 */

export interface CommandRefusal {
  readonly kind: 'refused';
  /** Such as `DELEX IFEQ` or `script 930269`. */
  readonly command: string;
  readonly reason: 'unknown' | 'arguments' | 'no-append-only-file';
  /** For a script, the commands in its source. Empty if the proxy has not seen the source. */
  readonly calls?: readonly string[];
  /** The same instance had been refused before, so it is not merely probing the server. */
  readonly isRepeated: boolean;
  /** It names the key of a lock that the run knows. */
  readonly isAboutLock: boolean;
}

export type CommandSign =
  | CommandRefusal
  /** After this command was refused, the program has done its job with another one. */
  | { readonly kind: 'replaced'; readonly command: string }
  /** The program has sent WAITAOF to a server that knows it. */
  | { readonly kind: 'waits-for-disk' };
