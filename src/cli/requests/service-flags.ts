/**
 * The options of a service as the user gives them. `serviceOptionsIn` checks them, and turns them
 * into the `ServiceOptions` with which the runs work.
 */

import { hasInvariant, recordsClient, type ServiceOptions } from '../../model/service.ts';
import type { WrittenHeaders, WrittenRequests } from './written-requests.ts';

export interface ServiceFlags extends Omit<ServiceOptions, 'load' | 'requests' | 'ignoredData'> {
  /** A shell command that makes an instance take its lock. A test of the data races several. */
  readonly load?: string | readonly string[];
  /** The requests that `test` sends and races, such as `'POST /orders/7/pay'`. */
  readonly request?: WrittenRequests;
  /** Headers for every HTTP request. A request's own header of the same name wins. */
  readonly header?: WrittenHeaders;
}

/** A recorded request is sent as it came, so these options cannot apply to it. */
export const OF_WRITTEN_REQUESTS = ['request', 'load', 'header'] as const;

/** The different commands of `--load`, in the order in which each was last given. */
export const loadsOf = ({ load = [] }: Pick<ServiceFlags, 'load'>): string[] =>
  [...new Set([load].flat().toReversed())].toReversed();

/** Whether the test sends HTTP requests itself, which the user has written or it has recorded. */
export const sendsRequests = (flags: ServiceFlags = {}): boolean =>
  flags.request !== undefined || recordsClient(flags);

export const asksForSerialCheck = (flags: ServiceFlags): boolean =>
  sendsRequests(flags) || flags.verifySerial === true || flags.state !== undefined;

/** Gives the same answer as `checksData` will give for the service's options. */
export const asksForDataCheck = (flags: ServiceFlags): boolean =>
  hasInvariant(flags) || asksForSerialCheck(flags);
