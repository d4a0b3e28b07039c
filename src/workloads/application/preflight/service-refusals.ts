/**
 * Says why a service cannot be tested as the user has named it: what the preflight saw, and what is
 * most likely to work.
 */

import { UsageError } from '../../../model/errors.ts';
import { list, plural } from '../../../model/phrases.ts';
import type { ServiceOptions } from '../../../model/service.ts';
import type { SeenCall } from '../../../testbed/work-address/call-route.ts';
import { LOAD_HINT } from '../../lock/preflight/application-found.ts';
import type { KeyFamily } from './request-holds.ts';
import type { SeenLog } from './seen-log.ts';

const WORK_HINT =
  'Let its work call $WORK_URL/KEY while it holds the lock, where KEY names the work.';

const LINES_SHOWN = 3;
const LONGEST_LINE = 160;

/** All that one copy has shown so far. */
export interface Observation {
  readonly options: ServiceOptions;
  /** The command or a variable passes on the work address. */
  readonly namesWork: boolean;
  /** The variable with the address of its servers. */
  readonly variable: string | undefined;
  readonly hasRequests: boolean;
  /** The keys on Redis that it used as locks. */
  readonly kinds: readonly KeyFamily[];
  readonly lines: readonly string[];
  readonly log: SeenLog | undefined;
  readonly calls: readonly SeenCall[];
  /** A client of the work address did not speak plain HTTP/1. */
  readonly hasForeignClient: boolean;
  readonly hasUnencodedKey?: boolean;
  /** How `--load` ended last. */
  readonly loadOutcome: string | undefined;
}

/** The latest lines that differ in more than their numbers. */
const distinctLines = (lines: readonly string[]): string[] => {
  const byShape = new Map(
    lines.filter((line) => line.trim() !== '').map((line) => [line.replaceAll(/\d+/g, ''), line]),
  );
  return [...byShape.values()]
    .slice(-LINES_SHOWN)
    .map((line) => line.trim().slice(0, LONGEST_LINE));
};

const callInWords = ({ route, fields }: SeenCall): string =>
  `${route}${fields.length > 0 ? ` (with ${fields.join(', ')})` : ''}`;

const seenInWords = ({ hasRequests, kinds, lines, calls, loadOutcome }: Observation): string[] => [
  `requests: ${hasRequests ? (kinds.length > 0 ? `it locks ${list(kinds.map(({ pattern }) => pattern))}` : 'some, and no lock among them') : 'none'}`,
  `calls to the work address: ${calls.map(callInWords).join('; ') || 'none'}`,
  ...(loadOutcome === undefined ? [] : [loadOutcome]),
  `output: ${plural(lines.length, 'line')}`,
  ...distinctLines(lines).map((line) => `  ${line}`),
];

const quoted = (messages: readonly string[] = []): string =>
  list(messages.map((message) => `'${message}'`));

/** The most specific reason first. */
const reasonOf = ({
  options,
  namesWork,
  variable,
  hasRequests,
  log,
  calls,
  hasForeignClient,
  hasUnencodedKey,
}: Observation): readonly [string, string] => {
  const load = options.load === undefined ? ` ${LOAD_HINT}` : '';
  if (hasUnencodedKey) {
    return [
      'its call to the work address has a space or a non-ASCII character in its URL',
      'Percent-encode the key.',
    ];
  }
  if (hasForeignClient) {
    return [
      'its client does not speak plain HTTP/1 to the work address',
      'HTTPS and gRPC are not supported there.',
    ];
  }
  if (options.call !== undefined && calls.length > 0) {
    return [
      `no call matches --call '${options.call}'${options.callKey === undefined ? '' : ` and has ${options.callKey}`}`,
      proposedCall(calls),
    ];
  }
  if (!hasRequests) {
    return [
      'it sent nothing to its servers',
      `Does it use ${variable ?? 'the address in --env'}?${load}`,
    ];
  }
  if (namesWork) return ['it did not call $WORK_URL', `${WORK_HINT}${load}`];
  if (log?.flaw !== undefined) {
    return [`its log cannot show its holds: ${log.flaw}`, 'Let it write each line at once.'];
  }
  if (log && log.holds.length === 0) {
    return [
      options.exit
        ? `--exit ${quoted(options.exit)} matches no line that follows an entry`
        : 'it logs the start of a hold, and no end',
      "Name the message for the end of the work: --exit 'END {key}'. If it keeps its lock for good, add --leader.",
    ];
  }
  if (options.enter) {
    return [
      `--enter ${quoted(options.enter)} matches no line of its output`,
      `Name a message that it prints.${load}`,
    ];
  }
  return [
    `it showed no hold of ${options.key === undefined ? 'a lock' : options.key}`,
    `${WORK_HINT}${load}`,
  ];
};

export const noHoldSeen = (name: string, observation: Observation): UsageError => {
  const [reason, hint] = reasonOf(observation);
  return new UsageError(`${name}: ${reason}`, {
    hint: `${hint} This was seen:`,
    choices: seenInWords(observation),
  });
};

/**
 * The last route is proposed, since calls at start-up come first. A part of its path with a digit
 * is an ID, unless it is a version.
 */
const proposedCall = (calls: readonly SeenCall[]): string => {
  const { route = '', fields = [] } =
    calls.findLast((call) => !call.route.startsWith('GET ')) ?? calls.at(-1) ?? {};
  const withKey = route.replace(/\/(?!v\d)[^/]*\d[^/]*(?=(?:\/\D*)?$)/, '/{key}');
  const field =
    withKey === route ? (fields.find((name) => /id$|key$/i.test(name)) ?? fields[0]) : undefined;
  return `Name the call that it makes under its lock, such as --call '${withKey}'${field === undefined ? '' : ` --call-key ${field}`}.`;
};

/** Two orders may both call `POST /charge`, so a path is no key until the user says so. */
export const whichCall = (name: string, calls: readonly SeenCall[]): UsageError =>
  new UsageError(
    `${name} calls the work address as an API: which call is its work, and where is the key?`,
    {
      hint: `${proposedCall(calls)} --call-answer sets the body of the answers. It called:`,
      choices: calls.map(callInWords),
    },
  );

export const whichLock = (name: string, kinds: readonly KeyFamily[]): UsageError =>
  new UsageError(`${name} uses several locks: which one is to be tested?`, {
    hint: 'Name it:',
    choices: kinds.map(({ pattern }) => `--key '${pattern}'`),
  });

/** Its requests show a lock, and cannot show who is at work under it. */
export const needsWitness = (name: string, reason: string): UsageError =>
  new UsageError(`${name} ${reason}`, {
    hint: `${WORK_HINT} Or name its log messages for the start and the end of the work: --enter 'BEGIN {key}' --exit 'END {key}'.`,
  });

export const wrongName = (name: string, stated: string, copy: string): UsageError =>
  new UsageError(
    `${name} calls itself ${stated} in REDLOCK_CHAOS_EVENTS, but its name is ${copy}`,
    {
      hint: 'Begin `who` with the value of CONTENDER, as in c1/job-7.',
    },
  );

export const needsClaims = (): UsageError =>
  new UsageError(
    '--permits and --read-write need to know how each holder entered, and its work does not show that',
    {
      hint: 'Let it write its holds to REDLOCK_CHAOS_EVENTS, with `permits` or `shared`.',
    },
  );

export const noWorkLeft = (name: string): UsageError =>
  new UsageError(`${name} ran out of work before the test could begin`, {
    hint: 'Give it work that recurs: keep its queue filled, or add a --load.',
  });
