/**
 * What the stand-in for `docker compose` (compose-stand-in.ts) and the main process say to each
 * other. The stand-in sends one line with a `ComposeCall`, and then its standard input as it is. The
 * main process sends one line for each `ComposeAnswer`.
 */

/** It has the port of the main process, a secret, and perhaps the name of an instance. */
export const COMPOSE_VARIABLE = 'REDLOCK_CHAOS_COMPOSE';

export interface ComposeCall {
  /** The arguments after `docker compose`. */
  readonly words: readonly string[];
  readonly environment: Readonly<Record<string, string | undefined>>;
}

export type ComposeAnswer =
  | { readonly stream: 'stdout' | 'stderr'; readonly base64: string }
  | { readonly exitCode: number };
