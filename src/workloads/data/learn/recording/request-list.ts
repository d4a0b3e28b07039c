/**
 * Decides which requests a recording keeps, within its limits, and says why others are left out.
 */

import { UsageError } from '../../../../model/errors.ts';
import type { ServiceOptions } from '../../../../model/service.ts';
import type { RouteLeftOut } from '../../../../model/stored/recording.ts';
import type { RequestHead } from '../../../../servers/http-passing.ts';
import type { RecordedRequest } from './recording.ts';
import { matchesRoute } from './route-patterns.ts';
import { pathOf } from './routes.ts';

export const LARGEST_BODY = 10_000_000;
const MOST_BYTES = 250_000_000;
const MOST_REQUESTS = 10_000;
const MOST_ROUTES = 200;
/**
 * Requests of one `kind` have the same route, status and queries, so the thousandth adds nothing.
 * So a request stays only if it is among the first of its kind, or near such a request, with which
 * it may share its data.
 */
const FIRST_OF_KIND = 5;
const NEIGHBOURS = 20;

const checkLimit = (count: number, limit: number, unit: string): void => {
  if (count <= limit) return;
  throw new UsageError(
    `the recording has passed its limit of ${limit.toLocaleString('en-US')} ${unit}`,
    {
      hint: "Run a part of your client in each test, or choose some routes, as with --route '/orders/*'.",
    },
  );
};

const postIncrement = (counts: Map<string, number>, name: string): number => {
  const count = counts.get(name) ?? 0;
  counts.set(name, count + 1);
  return count;
};

export class RequestList {
  readonly requests: RecordedRequest[] = [];
  readonly #options: Pick<ServiceOptions, 'route' | 'skipRoute'>;
  readonly #leftOut = new Map<string, RouteLeftOut>();
  readonly #usedPatterns = new Set<string>();
  readonly #countByRoute = new Map<string, number>();
  readonly #countByKind = new Map<string, number>();
  #added = 0;
  #bytes = 0;
  /** How many requests have come since the last one that was among the first of its kind. */
  #repeats = 0;

  constructor(options: Pick<ServiceOptions, 'route' | 'skipRoute'>) {
    this.#options = options;
  }

  get leftOut(): RouteLeftOut[] {
    return [...this.#leftOut.values()];
  }

  /** The patterns that have matched no request, probably because of a typing error. */
  get unusedPatterns(): string[] {
    const { route = [], skipRoute = [] } = this.#options;
    return [...route, ...skipRoute].filter((pattern) => !this.#usedPatterns.has(pattern));
  }

  leaveOut(route: string, why: string, isBroken = false): void {
    this.#leftOut.set(`${route} ${isBroken}`, { route, why, ...(isBroken && { isBroken }) });
  }

  /** Why the user's options leave this request out, if they do. */
  whySkipped(route: string, { method, url }: RequestHead): string | undefined {
    const matches = (patterns: readonly string[]): boolean => {
      const matching = patterns.filter((pattern) =>
        [route, `${method} ${pathOf(url)}`].some((name) => matchesRoute(pattern, name)),
      );
      for (const pattern of matching) this.#usedPatterns.add(pattern);
      return matching.length > 0;
    };
    const isChosen = matches(this.#options.route ?? ['*']);
    if (matches(this.#options.skipRoute ?? [])) return 'left out by --skip-route';
    return isChosen ? undefined : 'not chosen by --route';
  }

  /** @throws UsageError past a limit */
  add(request: Omit<RecordedRequest, 'position'>): void {
    this.requests.push({ ...request, position: postIncrement(this.#countByRoute, request.route) });
    this.#repeats =
      postIncrement(this.#countByKind, request.kind) < FIRST_OF_KIND ? 0 : this.#repeats + 1;
    // Of a long stretch of repeats, only the first and the last `NEIGHBOURS` stay.
    const [dropped] =
      this.#repeats > 2 * NEIGHBOURS ? this.requests.splice(-NEIGHBOURS - 1, 1) : [];
    this.#added += 1;
    this.#bytes += request.message.body.length - (dropped?.message.body.length ?? 0);
    checkLimit(this.#added, MOST_REQUESTS, 'requests that may change data');
    checkLimit(this.#countByRoute.size, MOST_ROUTES, 'routes that may change data');
    checkLimit(this.#bytes / 1e6, MOST_BYTES / 1e6, 'MB in the bodies of requests');
  }
}
