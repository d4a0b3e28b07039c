/** A service: a program that is tested as it is. It takes its locks by itself, and neither takes orders nor writes the events file. */
import type { Millis } from './time.ts';

/** Stands for a free port of each copy, in the command, in `--load` and in the values of `--env`. */
export const LISTEN = '{listen}';

/** How long a copy may take until it listens, or asks for its lock. */
export const SERVICE_START_LIMIT: Millis = 120_000;

/** What the user says about a service. */
export interface ServiceOptions {
  /** A shell command that makes a copy take its lock. */
  readonly load?: string;
  /** The keys of its locks on Redis, such as `order:*`. */
  readonly key?: string;
  /** Its messages for a grant and for a release, as `check` takes them. */
  readonly enter?: readonly string[];
  readonly exit?: readonly string[];
}

export const SERVICE_OPTIONS = ['load', 'key', 'enter', 'exit'] as const satisfies readonly (keyof ServiceOptions)[];

/**
 * What shows the holds of a service.
 * - `log`: its own output. A hold lasts from the message for the grant to the message for the release.
 * - `requests`: its requests to Redis. A hold lasts from the reply that grants the key to the request that releases it.
 */
export const WITNESSES = ['log', 'requests'] as const;
export type Witness = (typeof WITNESSES)[number];

/** The locks of a service on Redis. */
export interface ServiceLocks {
  /** Their keys, with at most one `*`. */
  readonly pattern: string;
  /** The shapes of the requests that were seen to acquire such a key. Absent in the runs of older versions. */
  readonly acquires?: readonly string[];
  /** The shapes of the requests with which a release begins or ends. Empty if no such request names its key. */
  readonly releases: readonly string[];
}

export interface ServiceLog {
  /** Lines of the preflight. Each run recognises the format from them. */
  readonly sample: readonly string[];
  /** What the key on Redis has before and after the name in a message. */
  readonly prefix: string;
  readonly suffix: string;
  /** Its holds end long after their release. */
  readonly outlastsRelease?: true;
}

/** What the preflight has found out about a service. */
export interface ServiceTraits {
  /** It takes its lock without `--load`. */
  readonly hasOwnWork: boolean;
  /** A key that it takes again and again. Scenarios are about this key. Absent if keys seldom repeat, or the test cannot hold its copies back. */
  readonly busiestKey?: string;
  /** Absent on other servers than Redis. */
  readonly locks?: ServiceLocks;
  /** Absent if the requests are the only witness. */
  readonly log?: ServiceLog;
}

export const witnessOf = ({ log }: ServiceTraits): Witness => (log ? 'log' : 'requests');

/** Whether the test can decide which copy asks for one key when, and keep its holder inside. */
export const isSteered = (service: ServiceTraits | undefined): boolean => service?.busiestKey !== undefined;

export const matchesPattern = (pattern: string, key: string): boolean => {
  const [prefix = '', suffix] = pattern.split('*');
  if (suffix === undefined) return key === pattern;
  return key.length >= prefix.length + suffix.length && key.startsWith(prefix) && key.endsWith(suffix);
};

/** `text`: that of a request line, in which a long key is cut short and one with a space stands in quotes. */
export const namesKey = (text: string, key: string): boolean =>
  keysIn(text).some((word) => word === key || (word.endsWith('…') && key.startsWith(word.slice(0, -1))));

/** The words of a request line that may be keys. */
export const keysIn = (text: string): string[] =>
  text.includes('"')
    ? (text.match(/"(?:[^"\\]|\\.)*"|\S+/g) ?? []).slice(1).map((word) => word.replace(/^"(.*)"$/, '$1').replaceAll('\\"', '"'))
    : text.split(' ').slice(1);

/** The file in a folder of logs that has everything that the copy's service prints. */
export const serviceOutputOf = (copy: string): string => `${copy}.out`;
