/**
 * The errors with which the preflight refuses an application, usually because no witness has shown
 * a hold. Each error says what was seen, and which option is most likely to help.
 */

import { UsageError } from '../../../model/errors.ts';
import { list, plural } from '../../../model/phrases.ts';
import { LISTEN, type ServiceOptions } from '../../../model/service.ts';
import type { SeenCall } from '../../../testbed/work-address/call-route.ts';
import type { KeyFamily } from './key-families.ts';
import type { SeenLog } from './seen-log.ts';

const LOAD_HINT = `If it is a web service, give \`test\` a request that changes data, such as --request 'POST /orders'. To send it requests from a command of your own, let it listen on ${LISTEN}, and add --load 'curl -X POST http://127.0.0.1:${LISTEN}/orders'.`;

const WORK_HINT =
  'To show the test its work, let each job or critical section request $WORK_URL/KEY, where KEY names what must not run twice at once.';

const LINES_SHOWN = 3;
const LONGEST_LINE = 160;

/** What the first instance has shown, as far as it helps to explain why no hold was seen. */
export interface Observation {
  readonly options: ServiceOptions;
  /** The command, a variable or `--call` mentions the work address. */
  readonly namesWork: boolean;
  /** The variable with the address of its servers. */
  readonly variable: string | undefined;
  readonly hasQueries: boolean;
  readonly lockFamilies: readonly KeyFamily[];
  readonly lines: readonly string[];
  readonly log: SeenLog | undefined;
  readonly calls: readonly SeenCall[];
  /** A client of the work address did not speak plain HTTP/1. */
  readonly hasForeignClient: boolean;
  /** A URL of the work address had a space or a non-ASCII character. */
  readonly hasUnencodedKey?: boolean;
  /** How the command of `--load` ended the last time, in words. */
  readonly loadOutcome: string | undefined;
}

/** The latest lines that differ in more than their numbers. */
const distinctLines = (lines: readonly string[]): string[] => {
  const byTextWithoutNumbers = new Map(
    lines.filter((line) => line.trim() !== '').map((line) => [line.replaceAll(/\d+/g, ''), line]),
  );
  return [...byTextWithoutNumbers.values()]
    .slice(-LINES_SHOWN)
    .map((line) => line.trim().slice(0, LONGEST_LINE));
};

const callInWords = ({ route, fields }: SeenCall): string =>
  `${route}${fields.length > 0 ? ` (with ${fields.join(', ')})` : ''}`;

const queriesInWords = ({ hasQueries, lockFamilies }: Observation): string => {
  if (!hasQueries) return 'none';
  return lockFamilies.length > 0
    ? `some, and it locks ${list(lockFamilies.map(({ pattern }) => pattern))}`
    : 'some, but none that shows which instance is working';
};

const seenInWords = (observation: Observation): string[] => {
  const { lines, calls, loadOutcome } = observation;
  return [
    `queries to its servers: ${queriesInWords(observation)}`,
    `requests to WORK_URL: ${calls.map(callInWords).join('; ') || 'none'}`,
    ...(loadOutcome === undefined ? [] : [loadOutcome]),
    `output: ${plural(lines.length, 'line')}`,
    ...distinctLines(lines).map((line) => `  ${line}`),
  ];
};

const quotedList = (messages: readonly string[] = []): string =>
  list(messages.map((message) => `'${message}'`));

interface Diagnosis {
  readonly reason: string;
  readonly hint: string;
  /** The application may only lack something to do. */
  readonly mayBeIdle?: true;
}

/** Finds a mistake in how the application calls the work address. */
const diagnoseCalls = ({
  options,
  calls,
  hasForeignClient,
  hasUnencodedKey,
}: Observation): Diagnosis | undefined => {
  if (hasUnencodedKey) {
    return {
      reason: 'its request to WORK_URL has a space or a non-ASCII character in its URL',
      hint: 'Percent-encode the key.',
    };
  }
  if (hasForeignClient) {
    return {
      reason: 'its client does not speak plain HTTP/1 to WORK_URL',
      hint: 'HTTPS and gRPC are not supported there.',
    };
  }
  // `--call` names the route that counts as work, and `--call-key` the field that has its key.
  if (options.call === undefined || calls.length === 0) return undefined;
  const andKey = options.callKey === undefined ? '' : ` and has ${options.callKey}`;
  return {
    reason: `none of its requests matches --call '${options.call}'${andKey}`,
    hint: proposedCall(calls),
  };
};

/** Finds the reason why a log that mentions holds does not show any. */
const diagnoseLog = ({ options, log }: Observation): Diagnosis | undefined => {
  if (log?.flaw !== undefined) {
    return {
      reason: `its log cannot show when it works: ${log.flaw}`,
      hint: 'Turn off the buffering of its output, so that it writes each line at once.',
    };
  }
  if (!log || log.holds.length > 0) return undefined;
  return {
    reason: options.exit
      ? `--exit ${quotedList(options.exit)} matches no line after the start of its work`
      : 'it logs the start of its work, but not the end',
    hint: "Name the message for the end of the work: --exit 'END {key}'. If it is a leader that works until it dies, add --leader.",
  };
};

/** The most specific reason why no hold was seen. */
const diagnose = (observation: Observation): Diagnosis => {
  const { options, namesWork, variable, hasQueries } = observation;
  const callMistake = diagnoseCalls(observation);
  if (callMistake) return callMistake;
  if (!hasQueries) {
    return {
      reason: 'it sent nothing to its servers',
      hint: `Does it use ${variable ?? 'the address in --env'}?`,
      mayBeIdle: true,
    };
  }
  if (namesWork)
    return { reason: 'it sent no request to $WORK_URL', hint: WORK_HINT, mayBeIdle: true };
  const logMistake = diagnoseLog(observation);
  if (logMistake) return logMistake;
  if (options.enter) {
    return {
      reason: `--enter ${quotedList(options.enter)} matches no line of its output`,
      hint: 'Name a message that it prints.',
      mayBeIdle: true,
    };
  }
  return {
    reason:
      options.key === undefined
        ? 'the test could not see when it works'
        : `it never held a lock with the key ${options.key}`,
    hint: WORK_HINT,
    mayBeIdle: true,
  };
};

export const noHoldSeen = (name: string, observation: Observation): UsageError => {
  const { reason, hint, mayBeIdle } = diagnose(observation);
  const lacksLoad = mayBeIdle && observation.options.load === undefined;
  return new UsageError(`${name}: ${reason}`, {
    hint: `${hint}${lacksLoad ? ` ${LOAD_HINT}` : ''} This is what the test saw:`,
    suggests: lacksLoad ? '--load' : undefined,
    choices: seenInWords(observation),
  });
};

/**
 * Suggests a value for `--call`. It takes the last route, and prefers one that is no GET. The last
 * is best because calls at start-up come first. The last part of its path with a digit is taken for
 * the key, unless it is a version such as `v2`. So `POST /v2/orders/17/charge` becomes
 * `POST /v2/orders/{key}/charge`.
 */
const proposedCall = (calls: readonly SeenCall[]): string => {
  const { route = '', fields = [] } =
    calls.findLast((call) => !call.route.startsWith('GET ')) ?? calls.at(-1) ?? {};
  const withKey = route.replace(/\/(?!v\d)[^/]*\d[^/]*(?=(?:\/\D*)?$)/, '/{key}');
  // If the path has no key, a field of the call may have one.
  const field =
    withKey === route ? (fields.find((name) => /id$|key$/i.test(name)) ?? fields[0]) : undefined;
  return `Name the request that does its work, such as --call '${withKey}'${field === undefined ? '' : ` --call-key ${field}`}.`;
};

/**
 * For an application that uses the work address as an API. Two different orders may both call
 * `POST /charge`, so the user must say which part of a call names its work.
 */
export const whichCall = (name: string, calls: readonly SeenCall[]): UsageError =>
  new UsageError(
    `${name} uses {work} as an API, and the test cannot tell which request is its work, or which id that work has`,
    {
      hint: `${proposedCall(calls)} --call-answer sets the body of the replies. It sent these requests:`,
      choices: calls.map(callInWords),
    },
  );

export const whichLock = (name: string, lockFamilies: readonly KeyFamily[]): UsageError =>
  new UsageError(`${name} uses several locks, and the test takes one at a time`, {
    hint: `${WORK_HINT} Or, if one of these keys guards that work, choose it:`,
    choices: lockFamilies.map(({ pattern }) => `--key '${pattern}'`),
  });

/** For an application whose queries show a lock, but not who is working under it. */
export const needsWitness = (name: string, reason: string): UsageError =>
  new UsageError(`${name} ${reason}`, {
    hint: `${WORK_HINT} Or name its log messages for the start and the end of the work: --enter 'BEGIN {key}' --exit 'END {key}'.`,
  });

/** A line of the events file begins with another name than that of the instance which wrote it. */
export const wrongName = (name: string, stated: string, instance: string): UsageError =>
  new UsageError(
    `${name} calls itself ${stated} in REDLOCK_CHAOS_EVENTS, but its name is ${instance}`,
    {
      hint: 'Begin `who` with the value of CONTENDER, as in c1/job-7.',
    },
  );

/**
 * For a semaphore or a read-write lock, each holder must state what it claims: a permit, or shared
 * access.
 */
export const needsClaims = (): UsageError =>
  new UsageError(
    '--permits and --read-write need to know whether each holder has a permit, a read lock or a write lock, and its work does not show that',
    {
      hint: 'Let it report the start and the end of its work in the file $REDLOCK_CHAOS_EVENTS, with the field `permits` or `shared`.',
    },
  );

export const noWorkLeft = (name: string): UsageError =>
  new UsageError(`${name} ran out of work before the test could begin`, {
    hint: 'Keep work coming: let it fill its own queue, or add --load with a command that submits a job.',
    suggests: '--load',
  });
