/**
 * The options of a service as the user gives them. `serviceOptionsIn` checks them, and turns them
 * into the `ServiceOptions` with which the runs work.
 */

import { hasInvariant, type ServiceOptions } from '../../model/service.ts';
import type { WrittenHeaders, WrittenRequests } from './written-requests.ts';

export interface ServiceFlags extends Omit<ServiceOptions, 'load' | 'requests' | 'ignoredData'> {
  /** A shell command that makes an instance take its lock. A test of the data races several. */
  readonly load?: string | readonly string[];
  /** The requests that `test` sends and races, such as `'POST /orders/7/pay'`. */
  readonly request?: WrittenRequests;
  /** Headers for every HTTP request. A request's own header of the same name wins. */
  readonly header?: WrittenHeaders;
}

/** The different commands of `--load`, in the order in which each was last given. */
export const loadsOf = ({ load = [] }: Pick<ServiceFlags, 'load'>): string[] =>
  [...new Set([load].flat().toReversed())].toReversed();

export const asksForSerialCheck = ({ request, verifySerial, state }: ServiceFlags): boolean =>
  request !== undefined || verifySerial === true || state !== undefined;

/** Gives the same answer as `checksData` will give for the service's options. */
export const asksForDataCheck = (flags: ServiceFlags): boolean =>
  hasInvariant(flags) || asksForSerialCheck(flags);
