/**
 * The forms in which users write the requests of a test: on the command line, in the configuration
 * file, and for `testLock`. Every text may contain `${NAME}`, `{job}` and `{listen}`.
 */

/** A map such as `{ Authorization: 'Bearer ${token}' }`, or texts such as `'Accept: text/html'`. */
export type WrittenHeaders = string | readonly string[] | Readonly<Record<string, string | number>>;

interface RequestDetails {
  /** What reports call the request. Default: its method and path, or the start of its command. */
  readonly name?: string;
  /** A shell command that runs before the request, once for each side, and is not raced. */
  readonly prepare?: string;
  /** A regular expression. A reply whose body matches it is a refusal, whatever its status. */
  readonly refusedIf?: string;
}

interface WrittenHttpRequest extends RequestDetails {
  /** The method, the path and an optional body, such as `POST /orders/7/pay`. */
  readonly send: string;
  readonly headers?: WrittenHeaders;
  /** A text is sent as it is, and any other value as JSON. `@order.json` sends that file. */
  readonly body?: unknown;
  readonly command?: never;
}

interface WrittenCommand extends RequestDetails {
  /** A shell command that sends the request, such as `./import.sh {listen}`. */
  readonly command: string;
  readonly send?: never;
}

/** A text is short for `{ send: text }`. */
export type WrittenRequest = string | WrittenHttpRequest | WrittenCommand;

/** One request, a list of requests, or a map from names to requests. */
export type WrittenRequests =
  WrittenRequest | readonly WrittenRequest[] | Readonly<Record<string, WrittenRequest>>;
