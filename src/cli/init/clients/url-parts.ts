/** Splits the addresses in a client's files. `URL` cannot, since they may have variables. */

const PARTS = /^([^/?#]*:\/\/)?(?:[^/?#]*@)?([^/?#]*)([^?#]*)/;

/**
 * The scheme, host and port. A user and a password are left out, so that the result can be printed.
 */
export const originOf = (url: string): string => {
  const [, scheme = '', host = ''] = PARTS.exec(url) ?? [];
  return scheme + host;
};

export const pathOf = (url: string): string => PARTS.exec(url)?.[3] ?? '';

export const isLocal = (url: string): boolean =>
  /^(\w+:\/\/)?(localhost|127\.0\.0\.1|0\.0\.0\.0|\[::1\])(:|$)/.test(originOf(url));

/** The port on which the test can stand in for all these addresses. */
export const recordPortFor = (urls: readonly string[]): number | undefined => {
  const [origin = '', ...otherOrigins] = new Set(urls.map(originOf));
  const port = Number(/^http:\/\/(?:localhost|127\.0\.0\.1):(\d+)$/.exec(origin)?.[1]);
  return otherOrigins.length === 0 && port >= 1024 && port <= 65_535 ? port : undefined;
};
