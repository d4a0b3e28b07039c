/** Describes where the requests of one runner, such as Playwright, would go. */
import type { Invocation } from '../init/invocations.ts';

export interface Destination {
  readonly url: string;
  /** The file that names the address, or `IN_COMMAND`. */
  readonly path: string;
}

export const IN_COMMAND = 'the command or its variables';

export interface Destinations {
  /** Fits into a sentence, such as `the Playwright suite`. */
  readonly name: string;
  readonly fixed: readonly Destination[];
  /** Also true if the files leave that open. */
  readonly mayReachTest: boolean;
  /** The suite starts a server at its fixed address, which may pass requests on to the test. */
  readonly mayStartFrontEnd?: boolean;
  readonly remedy: string;
}

export type Reader = (invocation: Invocation) => Destinations | undefined;

/** Whether this is a URL whose host and port are written out. */
export const isFixed = (url: string): boolean =>
  /^https?:\/\/([^/@]*@)?([\w.-]+|\[[\da-f:]+\])(:\d+)?($|[/?#])/.test(url);
