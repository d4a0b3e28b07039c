/** What the test tells the user about a recording. */

import { UsageError } from '../../../../model/errors.ts';
import { list, plural } from '../../../../model/phrases.ts';
import type { ServiceOptions } from '../../../../model/service.ts';
import type { RouteLeftOut } from '../../../../model/stored/recording.ts';
import { LARGEST_BODY } from './request-list.ts';

export const IS_STREAM = 'an event stream is not raced';
export const IS_WEBSOCKET = 'a WebSocket is not raced';
export const IS_LONG_POLL = 'a request that waits, as a long poll does, is not raced';
export const IS_TOO_LARGE = `a body of over ${LARGEST_BODY / 1e6} MB is not recorded`;
export const CHANGES_NOTHING = 'no data changed';
export const HAS_UNSEEN_WRITE =
  'it changes Redis with a command or script that returns nil, and whose writes the test cannot follow. Let a script return a value such as 1';
export const TOO_MANY_KINDS = 'only the first ten sets of queries of a route are raced';
export const OTHER_PROTOCOL =
  'Your client also used TLS, HTTP/2 or another protocol, which passed unread. Only requests in plain HTTP/1 are recorded.';
export const INSTANCE_ENDED =
  'Your application ended while your client was using it. Its output in the logs of the run may say why.';
export const TRIES_LOOPBACK_IP =
  'No request to localhost has changed any data. The test runs your client again with 127.0.0.1, in case your application accepts only that host.';

export const failedWhenRecorded = (status: number | undefined): string =>
  `your client got ${status === undefined ? 'no reply' : `status ${status}`}`;

export const writesLike = (route: string): string =>
  `only the same writes as in ${route}, which is raced`;

export const fillsCache = (tables: readonly string[]): string =>
  `it only fills a cache in ${list(tables)}, once in each instance and with the same rows`;

export const clientFailed = (how: string): string =>
  `Your client failed (${how}), so it may not have sent all its requests. The test used the requests that it did send.`;

export const strayWrites = (names: readonly string[]): string =>
  `The application wrote ${list(names)} outside any recorded request, and that was not raced. The cause may be a WebSocket, a timer, or a link that leads your client past the recording.`;

export const writesOnce = (route: string, names: readonly string[]): string =>
  `"${route}" writes ${list(names)} only the first time in each instance, and that write was not raced.`;

export const noRestoreError = (cause: Error): UsageError =>
  new UsageError(
    `a recorded request must be sent again on the data that it first met, but ${cause.message}`,
    {
      hint: 'Write the requests with --request, which can also work without restoring the data.',
      cause,
    },
  );

export const noRequestError = (
  { record }: ServiceOptions,
  failure: string | undefined,
  hasOtherProtocol: boolean,
): UsageError => {
  if (hasOtherProtocol) {
    return new UsageError(
      'no request was recorded, because your client used TLS, HTTP/2 or another protocol',
      {
        hint: 'Let it use plain HTTP/1.1, with an address that begins with http://.',
      },
    );
  }
  if (record) {
    return new UsageError('--record: no request has reached the address', {
      hint: 'Open it in a browser, and use your application there before you press Enter. The end of the input counts as Enter, so in a script or in CI, use --client.',
    });
  }
  return new UsageError(
    `--client sent no request to the test${failure ? `, and failed (${failure})` : ''}`,
    {
      hint: "Make sure that the command works. Let it use the address in BASE_URL, or write {url} in its command. Tests that run inside the application's process, as those of Django, Rails and supertest do, send nothing that can be recorded.",
    },
  );
};

export const nothingToRaceError = (
  { route: chosen, skipRoute }: ServiceOptions,
  requests: number,
  leftOut: readonly RouteLeftOut[],
): UsageError => {
  const examples = leftOut.slice(0, 3).map(({ route, why }) => `${route}: ${why}`);
  return new UsageError(
    `the recording has ${plural(requests, 'request')}, and none that changes data and can be raced${examples.length > 0 ? ` (${examples.join('; ')})` : ''}`,
    {
      hint:
        (chosen ?? skipRoute)
          ? 'Compare the patterns of --route and --skip-route with these routes.'
          : 'Check that your client gets past its login, that --setup leaves the rows which it needs, and that the application uses the addresses of the test, such as DATABASE_URL.',
    },
  );
};
