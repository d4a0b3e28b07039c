/**
 * What a stand-in (stand-in.ts) and the conductor say to each other. The stand-in sends one line
 * with a `StandInCall`, and then its standard input as it is, if it is asked for that. The
 * conductor sends one line for each `StandInAnswer`.
 */

export interface StandInCall {
  /** The command as it was typed, such as `docker compose exec db psql`. */
  readonly words: readonly string[];
  readonly environment: Readonly<Record<string, string | undefined>>;
}

export type StandInAnswer =
  /** The stand-in is to run the real program, which it finds on this PATH. */
  | { readonly realPath: string }
  | { readonly wantsInput: true }
  | { readonly stream: 'stdout' | 'stderr'; readonly base64: string }
  | { readonly exitCode: number };

/** As in a shell, this says that the command has not run. So no invariant counts as violated. */
export const NOT_RUN = 126;
