/** Reads and checks the options that describe a service, such as `--load` and `--verify-sql`. */

import { WORK_URL } from '../../model/application.ts';
import { JOB } from '../../model/delivery.ts';
import { UsageError } from '../../model/errors.ts';
import { flagOf, optionsStoredIn, SERVICE_FLAGS, valuesOf } from '../../model/options/table.ts';
import { hasPlaceholder, placeholderNamesIn } from '../../model/placeholder.ts';
import type { Role } from '../../model/roles.ts';
import { LISTEN, type ServiceOptions } from '../../model/service.ts';
import { templateTextsOf } from '../../testbed/drivers/placeholders.ts';
import { checkFreePorts } from '../../testbed/placeholder-checks.ts';
import { templatesWithPort } from '../../testbed/request-port.ts';
import { keyReaderOf } from '../../testbed/work-address/call-route.ts';
import { requestOptionsIn } from '../requests/request-options.ts';
import { asksForDataCheck, loadsOf } from '../requests/service-flags.ts';
import { type RunFlags, serverOrStackOption } from '../run-flags.ts';

const checkInvariants = (flags: RunFlags): void => {
  for (const name of ['verify', 'verifySql'] as const) {
    if (flags[name]?.some((text) => text.trim() === '')) {
      throw new UsageError(`${flagOf(name)}: it is empty`);
    }
  }
  if (asksForDataCheck(flags) && flags.infra === 'external') {
    throw new UsageError(
      'a test of the data resets that data again and again, so it cannot use servers that are already running',
      {
        hint: "Let the test start them: --on, --data, --server 'COMMAND' or --stack.",
      },
    );
  }
};

const UNPIPED_CURL = /^\s*curl\s[^|]*$/;
/** Matches `--fail`, or `-f` alone or among other short flags, as in `-sf`. */
const CURL_FAIL_FLAG = /\s(?:--fail|-[a-zA-Z]*f)/;

const checkJobOptions = (flags: RunFlags): void => {
  const { delivery, oncePer, leader } = flags;
  // `--delivery` treats each key as one job, and checks how often that job is done.
  if (delivery && (oncePer || leader)) {
    throw new UsageError(
      `--delivery takes each key for one job, and with ${oncePer ? '--once-per' : '--leader'} a key recurs`,
      {
        hint: "Leave out one of them. To count scheduled jobs, put each job's time into its key.",
      },
    );
  }
  // A load with `{job}` submits a job, and its exit code must tell whether the job was accepted.
  const hidesRejection = (load: string): boolean =>
    hasPlaceholder(load, JOB) && UNPIPED_CURL.test(load) && !CURL_FAIL_FLAG.test(load);
  if (loadsOf(flags).some(hidesRejection)) {
    throw new UsageError(
      `--load submits ${JOB}, and its curl ends with code 0 even if the job is rejected`,
      {
        hint: 'Add --fail to curl.',
      },
    );
  }
};

/**
 * Undefined if nothing says that the program is a service. Its preflight may still show that it is.
 */
export const serviceOptionsIn = (
  flags: RunFlags,
  command: readonly string[],
  roles?: readonly Role[],
): ServiceOptions | undefined => {
  const { key, env = {} } = flags;
  const firstServiceOption = SERVICE_FLAGS.find((name) => flags[name] !== undefined);
  if (command.length === 0 && firstServiceOption !== undefined) {
    throw new UsageError(
      `${flagOf(firstServiceOption)} is for a service, but nothing says how to start one`,
      {
        hint: `Put its command at the end, as in: -- uvicorn shop:app --port ${LISTEN}. For a compose project, add --stack compose.yaml instead, or let \`npx redlock-chaos init\` write the options.`,
      },
    );
  }
  const service: ServiceOptions = {
    ...valuesOf(flags, optionsStoredIn('service')),
    ...requestOptionsIn(flags),
  };
  const source = { kind: 'program', command, service, ...(roles && { roles }) } as const;
  const hasOwnServers = serverOrStackOption(flags) !== undefined;
  // The values of `--env`, and the files that they name. Both may contain placeholders.
  const templates = templatesWithPort(source, env, hasOwnServers);
  // Only a service needs a port to listen on, or the work address.
  const hasServicePlaceholder =
    placeholderNamesIn(templateTextsOf(source, templates)).some(
      (name) => name === 'listen' || name === 'work',
    ) || command.some((word) => word.includes(WORK_URL));
  const isService =
    roles !== undefined || firstServiceOption !== undefined || hasServicePlaceholder;
  if (command.length === 0 || !isService) return undefined;
  checkInvariants(flags);
  // This throws if `--load` uses a port, such as `{listen}`, that the program is never given.
  checkFreePorts(source, templates);
  if (key !== undefined && (key === '' || key.split('*').length > 2)) {
    throw new UsageError(`--key ${key}: not a key, or a pattern with one *`, {
      hint: "Such as --key 'order:*'.",
    });
  }
  if (flags.call === undefined && flags.callKey !== undefined) {
    throw new UsageError('--call-key needs --call', {
      hint: "Add the route of the request that has this field, such as --call 'POST /charge'.",
    });
  }
  checkJobOptions(flags);
  // This throws if the route of `--call` cannot be parsed.
  keyReaderOf(service);
  return service;
};
