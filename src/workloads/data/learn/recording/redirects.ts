/** Keeps a recorded client from following a redirect past the recording. */

import type { IncomingHttpHeaders, IncomingMessage } from 'node:http';
import { fieldsOf } from '../../../../servers/http-passing.ts';
import { isLocalhost } from '../../../../testbed/guard/address.ts';

/** htmx and Inertia have headers of their own, which their scripts follow whatever the status. */
const SCRIPT_REDIRECT = /^(?:hx-redirect|x-inertia-location)$/i;
const ORIGIN = /^(?:https?:)?\/\/[^/?#]*/i;

interface RedirectContext {
  /** The headers of the request that the reply answers. */
  readonly request: IncomingHttpHeaders;
  readonly port: number;
  /** Only a fixed port, that of `--record-port`, can be known to a front end. */
  readonly isPortFixed: boolean;
  readonly instancePort: number;
  readonly allowsRedirect: (target: URL) => Promise<boolean>;
}

/** Undefined for a relative address, and for a scheme such as that of a mobile app. */
const originIn = (location: string): URL | undefined => {
  const [origin] = ORIGIN.exec(location) ?? [];
  const base = 'http://localhost';
  return origin && URL.canParse(origin, base) ? new URL(origin, base) : undefined;
};

const isInstance = (
  { protocol, hostname, port }: URL,
  { instancePort }: RedirectContext,
): boolean =>
  protocol === 'http:' &&
  isLocalhost(hostname.replace(/[[\]]/g, '')) &&
  Number(port) === instancePort;

/** The client keeps its cookies only if it comes back under the name that it has used. */
const hostnameFor = (target: URL, { request, port, instancePort }: RedirectContext): string => {
  // A name such as `acme.localhost` chooses a tenant, so it stays.
  if (target.hostname.endsWith('.localhost')) return target.hostname;
  const asked = originIn(`//${request.host}`);
  return asked && [port, instancePort].includes(Number(asked.port)) ? asked.hostname : '127.0.0.1';
};

/** A request that has come through a front end shows that this front end leads to the recording. */
const leadsToRecording = (target: URL, { request, port, isPortFixed }: RedirectContext): boolean =>
  Number(target.port) === port ||
  (isPortFixed &&
    [`//${request.host}`, `//${request['x-forwarded-host']}`, request.origin ?? ''].some(
      (address) => originIn(address)?.host === target.host,
    ));

/**
 * The raw headers of a reply, for the client. An application that knows its own port would send the
 * client past the recording, so that port is replaced.
 * @returns undefined if the reply leads to a server that the client must not use
 */
export const headersForClient = async (
  { rawHeaders, statusCode = 0 }: Pick<IncomingMessage, 'rawHeaders' | 'statusCode'>,
  recording: RedirectContext,
): Promise<string[] | undefined> => {
  const { port, allowsRedirect } = recording;
  // Beside a status such as 201, a location only names the new resource.
  const isRedirect = statusCode >= 300 && statusCode < 400;
  const headers: string[] = [];
  for (const [name, value] of fieldsOf(rawHeaders)) {
    const isForScript = SCRIPT_REDIRECT.test(name);
    const target = isForScript || /^location$/i.test(name) ? originIn(value) : undefined;
    if (target && isInstance(target, recording)) {
      headers.push(name, value.replace(ORIGIN, `http://${hostnameFor(target, recording)}:${port}`));
      continue;
    }
    const leadsAway = (isRedirect || isForScript) && target && !leadsToRecording(target, recording);
    if (leadsAway && !(await allowsRedirect(target))) return undefined;
    headers.push(name, value);
  }
  return headers;
};
