/**
 * Chooses values for the variables in URLs such as `{{baseUrl}}/orders`, so that they lead to the
 * test. Postman, Bruno and Hurl share this syntax.
 */
import { grouped } from '../../../model/grouped.ts';
import { captures } from './client.ts';
import { originOf, pathOf } from './url-parts.ts';

export type Variables = ReadonlyMap<string, string>;

const VARIABLE = /\{\{([^{}\n]+)\}\}/g;
const ADDRESS =
  /^(?:(?<scheme>http|\{\{[^{}]+\}\}):\/\/)?(?<host>\{\{[^{}]+\}\}|localhost|127\.0\.0\.1)(?::(?<port>\{\{[^{}]+\}\}))?/;
const TEST_ADDRESS = /^(\{url\}|(http:\/\/)?(127\.0\.0\.1|localhost):\{listen\})($|[/?#])/;
/** These two limits end the expansion of variables that refer to each other. */
const DEEPEST_VARIABLE = 5;
const LONGEST_URL = 2_000;

export const variablesIn = (text: string): string[] =>
  captures(text, VARIABLE).map((name) => name.trim());

export const expanded = (url: string, values: Variables): string => {
  let text = url;
  for (let depth = 0; depth < DEEPEST_VARIABLE; depth++) {
    text = text
      .slice(0, LONGEST_URL)
      .replace(VARIABLE, (whole, name) => values.get(name.trim())?.slice(0, LONGEST_URL) ?? whole);
  }
  return text;
};

export const leadsToTest = (url: string, values: Variables): boolean =>
  TEST_ADDRESS.test(expanded(url, values));

/** The distinct origins, the most frequent first. */
export const originsOf = (urls: readonly string[]): string[] =>
  [...grouped(urls, originOf)]
    .sort(([, one], [, other]) => other.length - one.length)
    .map(([origin]) => origin);

/**
 * The values that make one origin lead to the test. For `http://{{host}}:{{port}}`, `host` becomes
 * `127.0.0.1` and `port` becomes `{listen}`. A variable keeps the path of its default, so a
 * `{{baseUrl}}` of `https://shop.test/api` becomes `{url}/api`.
 */
const valuesFor = (origin: string, defaults: Variables): (readonly [string, string])[] => {
  const { scheme = '', host = '', port = '' } = ADDRESS.exec(origin)?.groups ?? {};
  const assign = (part: string, value: string) =>
    variablesIn(part)
      // Bruno takes `{{process.env.NAME}}` from its environment, so no option can set it.
      .filter((name) => !name.startsWith('process.env.'))
      .map((name) => [name, value + pathOf(expanded(part, defaults))] as const);
  const withPort = scheme ? '127.0.0.1:{listen}' : '{url}';
  const withoutPort = scheme ? '127.0.0.1' : 'http://127.0.0.1';
  return [
    ...assign(scheme, 'http'),
    ...assign(host, port ? withoutPort : withPort),
    ...assign(port, '{listen}'),
  ];
};

/**
 * The most frequent address is taken for the application's. Another variable gets a value only if
 * it leads to the same server by default, since it may stand for another service.
 */
export const addressVariables = (urls: readonly string[], defaults: Variables): Variables => {
  const origins = originsOf(urls).filter((origin) => origin.includes('{{'));
  const serverOf = (origin = ''): string => originOf(expanded(origin, defaults));
  return new Map(
    origins
      .filter((origin) => serverOf(origin) === serverOf(origins[0]))
      // The last value of a variable wins, so the most frequent origin must come last.
      .toReversed()
      .flatMap((origin) => valuesFor(origin, defaults))
      .sort(([one], [other]) => one.localeCompare(other)),
  );
};
