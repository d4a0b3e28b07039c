/**
 * Finds the addresses of servers in free text, such as a variable, a command or a file of settings,
 * and decodes them. Each caller decides for itself which forms and products it trusts.
 */

import { isIPv6 } from 'node:net';
import { unescape as unescapeText } from 'node:querystring';
import { parse } from 'pg-connection-string';
import type { Product } from '../model/topology.ts';
import { productOfScheme } from './product-signs.ts';

export interface Host {
  /** A name, an IP address or the path of a socket. If it is empty, the client uses its default. */
  readonly name: string;
  /** `usual` if none is written, and `unknown` if a variable or a placeholder stands in its place. */
  readonly port: number | 'usual' | 'unknown';
}

export interface ServerAddress {
  readonly form: 'url' | 'keywords' | 'go' | 'host';
  /** What stands before the scheme of a URL, such as `jdbc:`, or Celery's `db+`. */
  readonly wrapper?: string;
  /** In lower case, and with its driver, as in `postgresql+asyncpg`. */
  readonly scheme?: string;
  readonly product?: Product | undefined;
  /** A host for which a variable or a placeholder stands is left out. */
  readonly hosts: readonly Host[];
  readonly database?: string | undefined;
  readonly username?: string | undefined;
  readonly password?: string | undefined;
}

export interface UrlAddress extends ServerAddress {
  readonly wrapper: string;
  readonly scheme: string;
  /** The hosts as they are written after the login, even if a parameter overrides them. */
  readonly authority: string;
}

/** A sign of the shell may follow the host, and so may the name of an instance of SQL Server. */
const HOST = /^(?:\[([\da-f:]+)\]|([\w.-]*))(?::(\d+))?($|[:\\)}\]&|<>#])/i;

const portIn = (text: string | null | undefined): Host['port'] => {
  if (!text) return 'usual';
  return /^\d+$/.test(text) ? Number(text) : 'unknown';
};

/** @param port applies to a host that has none of its own */
const hostsIn = (list: string, port: Host['port'] = 'usual'): Host[] =>
  list.split(',').flatMap((text): Host[] => {
    if (/^[/@][^{$]*$/.test(text) || isIPv6(text)) return [{ name: text, port }];
    const [whole, ipv6, name = '', ownPort, next] = HOST.exec(text) ?? [];
    if (whole === undefined || (text === '' && list !== '')) return [];
    if (ownPort) return [{ name: ipv6 ?? name, port: Number(ownPort) }];
    return [{ name: ipv6 ?? name, port: next ? 'unknown' : port }];
  });

/** Undefined unless the whole text is one host, with or without a port. */
export const hostOf = (text: string): Host | undefined =>
  /^(\[[\da-f:]+\]|[\w.%-]*)(:\d+)?$/i.test(text) ? hostsIn(unescapeText(text))[0] : undefined;

/**
 * This only marks the parts off, since no parser of URLs takes a list of hosts, a placeholder, or a
 * password that is not escaped. It consumes nothing after the login, where another URL may begin.
 */
const URL_PARTS =
  /\b(?<wrapper>jdbc:|r2dbc:(?:pool:)?|(?:db|async)\+)?(?<scheme>[a-z][\w+]*):\/\/(?:(?<login>(?:[^\s/"'`]|\b'\b)*)@)?(?=(?<authority>[^\s/?;"'`]*)(?<rest>[^\s"'`]*))/gi;
const NEXT_URL = /[,;][\w+:]+:\/\/.*/;
const PATH = /^\/[^?#;,&|)}<>]*/;
/** Such a parameter overrides the host, as in `postgresql:///shop?host=/tmp`. */
const HOST_PARAMETERS = ['unix_socket', 'socketPath', 'socket', 'host'];
/** Given any of the parameters for TLS, the library would read files and print warnings. */
const PARAMETERS = [...HOST_PARAMETERS, 'port', 'user', 'password'];

/** The login and the parameters of a URL, with the precedence that PostgreSQL's driver gives them. */
const settingsOf = (login: string, query = '') => {
  const escapedLogin = login.replace(/[^:]+/g, (part) => encodeURIComponent(unescapeText(part)));
  const parameters = [...new URLSearchParams(query)].filter(([name]) => PARAMETERS.includes(name));
  return parse(`postgres://${escapedLogin}@/?${new URLSearchParams(parameters)}`);
};

const decodeUrl = ({ groups = {} }: RegExpMatchArray): UrlAddress => {
  const { wrapper = '', login = '', authority = '' } = groups;
  const scheme = (groups['scheme'] ?? '').toLowerCase();
  const { product, category = 'web' } = productOfScheme(scheme) ?? {};
  const whole = `${authority}${groups['rest']}`.replace(NEXT_URL, '');
  const list = whole.slice(0, authority.length);
  const rest = whole.slice(authority.length);
  const settings = settingsOf(login.toWellFormed(), rest.split('?')[1]);
  const path = unescapeText(PATH.exec(rest)?.[0] ?? '');

  const hosts = (): Host[] => {
    // A bare scheme is no address, as in `replace('postgres://', 'postgresql://')`.
    if (whole === '') return [];
    if (category === 'web') return hostsIn(list.replace(/[,\\)}&|<>#].*/, ''));
    if (category === 'broker') return hostsIn(list.replace(/[\\)}&|<>#].*/, ''));
    if (/\+(socket|unix)$/.test(scheme) && list === '') return hostsIn(path);
    const named = hostsIn(unescapeText(list), portIn(settings.port));
    const override = HOST_PARAMETERS.map((name) => settings[name]).find(Boolean);
    if (typeof override !== 'string') return named;
    return hostsIn(override, settings.port ? portIn(settings.port) : named[0]?.port);
  };
  return {
    form: 'url',
    wrapper,
    scheme,
    authority: list,
    product,
    hosts: hosts(),
    database: path.slice(1) || undefined,
    username: settings.user || undefined,
    password: settings.password || undefined,
  };
};

/** The URLs of any scheme, such as `postgres://app:secret@db1,db2:5433/shop`. */
export const urlsIn = (text: string): UrlAddress[] => [...text.matchAll(URL_PARTS)].map(decodeUrl);

/** The URL with which a value begins. */
export const urlOf = (value: string): UrlAddress | undefined => {
  const [first] = value.matchAll(URL_PARTS);
  return first?.index === 0 ? decodeUrl(first) : undefined;
};

/** Reads libpq's `host=db port=5433 dbname=shop`, or .NET's `Server=db,1433;Database=shop`. */
export const keywordAddressIn = (text: string): ServerAddress | undefined => {
  const setting = (keys: string): string | undefined =>
    new RegExp(`(?<![\\w-])(?:${keys})=([^\\s;"']*)`, 'i').exec(text)?.[1];
  const [, list = '', portAfterComma] =
    /^(?:tcp:)?(.*?)(?:,(\d+))?,?$/.exec(setting('host|hostaddr|server|data source') ?? '') ?? [];
  const port = portAfterComma ?? setting('port');
  if (!list && !port) return undefined;
  const isLibpq = list !== '' && /^(?=.*\bhost=)(?=.*\bdbname=)[^;]*$/.test(text);
  return {
    form: 'keywords',
    product: isLibpq ? 'postgresql' : undefined,
    hosts: hostsIn(list, portIn(port)),
    database: setting('dbname|database|initial catalog'),
    username: setting('user|user id|username'),
    password: setting('password|pwd'),
  };
};

const GO_ADDRESS = /\btcp\(([^\s)]*)\)(?:\/([\w$-]+))?/g;
const GO_LOGIN = /(?<![\w.-])([\w.-]*)(?::(.*))?@$/;

/** As in `app:secret@tcp(db:3306)/shop`, which Go's MySQL driver takes. */
export const goAddressesIn = (text: string): ServerAddress[] =>
  [...text.matchAll(GO_ADDRESS)].map(({ 1: host = '', 2: database, index }) => {
    const [, username, password] =
      GO_LOGIN.exec(text.slice(0, index).split(/\s/).at(-1) ?? '') ?? [];
    return { form: 'go', product: 'mysql', hosts: hostsIn(host), database, username, password };
  });

const HOST_WITH_PORT = /(?<=^|[\s,;=])(?:[a-z][\w.-]*|\d+(?:\.\d+){3}):\d{2,5}(?=$|[\s,;/])/gi;

/** The hosts that stand alone with a port, as in `kafka-1:9092,kafka-2:9092`. */
export const bareHostsIn = (text: string): Host[] =>
  (text.match(HOST_WITH_PORT) ?? []).flatMap((host) => hostsIn(host));

/** The addresses of every form. */
export const addressesIn = (text: string): ServerAddress[] => {
  // What follows a scheme belongs to its URL, even if it looks like a keyword or a list.
  const outsideUrls = text.replace(/:\/\/[^\s"'`;]*/g, '');
  const inStrings = outsideUrls.split(/["'`]/).flatMap((part) => keywordAddressIn(part) ?? []);
  return [
    ...urlsIn(text),
    ...goAddressesIn(text),
    ...inStrings,
    ...bareHostsIn(outsideUrls).map((host): ServerAddress => ({ form: 'host', hosts: [host] })),
  ];
};
