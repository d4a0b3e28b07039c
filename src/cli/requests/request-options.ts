/**
 * Turns the options about requests and the serial check into their part of `ServiceOptions`, and
 * refuses the combinations in which one of them could have no effect.
 */

import { type AppRequest, MOST_APP_REQUESTS } from '../../model/app-request.ts';
import { UsageError } from '../../model/errors.ts';
import { namesData } from '../../model/options/run-options.ts';
import { flagOf, optionsWhere } from '../../model/options/table.ts';
import { recordsClient, type ServiceOptions } from '../../model/service.ts';
import { checkRoutePattern } from '../../workloads/data/learn/recording/route-patterns.ts';
import { withBodyRead } from '../../workloads/data/service/clients/body-file.ts';
import type { RunFlags } from '../run-flags.ts';
import { mergeHeaders, readHeaders } from './read-headers.ts';
import { checkedPattern, readRequests } from './read-requests.ts';
import { withNames } from './request-names.ts';
import {
  asksForDataCheck,
  asksForSerialCheck,
  loadsOf,
  OF_WRITTEN_REQUESTS,
  sendsRequests,
} from './service-flags.ts';

type Flags = Partial<RunFlags>;

const givenOptionsThatNeed = (
  need: 'request' | 'recording' | 'data check',
  flags: Flags,
): string[] =>
  optionsWhere(({ needs }) => needs?.includes(need))
    .filter((name) => flags[name] !== undefined)
    .map(flagOf);

const checkTexts = (flags: Flags): void => {
  for (const name of ['client', 'load', 'prepare', 'state'] as const) {
    if ([flags[name] ?? []].flat().some((command) => command.trim() === '')) {
      throw new UsageError(`${flagOf(name)}: it names no command`);
    }
  }
  if (flags.refusedIf !== undefined) checkedPattern('--refused-if', flags.refusedIf);
};

const checkHasRequest = (flags: Flags): void => {
  const [dependentOption] = givenOptionsThatNeed('request', flags);
  if (dependentOption === undefined || sendsRequests(flags) || flags.load !== undefined) return;
  throw new UsageError(`${dependentOption} needs a request, and none is given`, {
    hint: "Add one, such as --request 'POST /orders/7/pay', or a command with --load.",
  });
};

const checkRecording = (flags: Flags): void => {
  if (!recordsClient(flags)) {
    const [dependentOption] = givenOptionsThatNeed('recording', flags);
    if (dependentOption === undefined) return;
    throw new UsageError(`${dependentOption} is for recorded requests, and nothing is recorded`, {
      hint: "Add --record, or a client such as --client 'npx playwright test'.",
    });
  }
  if (flags.record && (flags.client !== undefined || flags.shard)) {
    throw new UsageError(
      `--record waits for a person, so it does not go with ${flags.shard ? '--shard' : '--client'}`,
      {
        hint: 'Leave out --record, and let the command of --client send the requests.',
      },
    );
  }
  const conflictingOption = OF_WRITTEN_REQUESTS.find((name) => flags[name] !== undefined);
  if (conflictingOption !== undefined) {
    throw new UsageError(
      `${flagOf(conflictingOption)} does not go with ${flags.record ? '--record' : '--client'}, whose requests are sent as they were recorded`,
      {
        hint: `Let your client do that part, or use ${flagOf(conflictingOption)} in a test of its own.`,
      },
    );
  }
};

const checkValuesOfRecording = (flags: Flags): void => {
  const { recordPort = 1 } = flags;
  if (recordPort < 1 || recordPort > 65_535) {
    throw new UsageError(`--record-port ${recordPort}: not a port between 1 and 65535`);
  }
  for (const name of ['route', 'skipRoute'] as const) {
    for (const pattern of flags[name] ?? []) checkRoutePattern(flagOf(name), pattern);
  }
};

const checkHasDataCheck = (flags: Flags): void => {
  const [dependentOption] = [
    ...givenOptionsThatNeed('data check', flags),
    ...(flags.ignore ?? []).filter(namesData).map((name) => `--ignore ${name}`),
  ];
  if (dependentOption === undefined || asksForDataCheck(flags)) return;
  throw new UsageError(
    `${dependentOption} is for a test of the data, and nothing checks the data`,
    {
      hint: 'Add --request, or --verify-serial with --load, or an invariant with --verify-sql or --verify.',
    },
  );
};

const requestsIn = (flags: Flags): AppRequest[] => {
  const requests = [
    ...(flags.request === undefined ? [] : readRequests(flags.request)),
    ...loadsOf(flags).map((command) => ({ command })),
  ];
  if (requests.length > MOST_APP_REQUESTS) {
    throw new UsageError(
      `${requests.length} requests are given, and a test takes at most ${MOST_APP_REQUESTS}`,
      {
        hint: 'Every pair is raced, so split them into several tests by the data that they change.',
      },
    );
  }
  const sharedHeaders = readHeaders('--header', flags.header ?? []);
  return withNames(
    requests.map((request) => {
      if (!('http' in request)) return request;
      const headers = mergeHeaders(sharedHeaders, request.http.headers);
      const hasHeaders = Object.keys(headers).length > 0;
      return { ...request, http: { ...request.http, ...(hasHeaders && { headers }) } };
    }),
  );
};

export const requestOptionsIn = (
  flags: Flags,
): Pick<ServiceOptions, 'load' | 'requests' | 'record' | 'verifySerial' | 'ignoredData'> => {
  checkTexts(flags);
  checkRecording(flags);
  checkValuesOfRecording(flags);
  checkHasRequest(flags);
  checkHasDataCheck(flags);
  const load = loadsOf(flags).at(-1);
  const requests = requestsIn(flags);
  // This throws if the file of a body cannot be read, before any server has started.
  for (const request of requests) if ('http' in request) withBodyRead(request.name, request.http);
  const ignoredData = [...new Set(flags.ignore?.filter(namesData))];
  return {
    ...(load !== undefined && { load }),
    // A single `--load` needs no list, since `load` already has it.
    ...((flags.request !== undefined || requests.length > 1) && { requests }),
    ...(flags.record && { record: true }),
    ...(asksForSerialCheck(flags) && { verifySerial: true }),
    ...(ignoredData.length > 0 && { ignoredData }),
  };
};
