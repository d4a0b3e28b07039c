/** Gives a stream the requests of `--request` and `--load`. */

import { appRequestsOf } from '../../../../model/service.ts';
import type { Caller } from '../../service/calls/callers.ts';
import type { DataBed } from '../../service/calls/data-bed.ts';
import { untilAvailable } from '../../service/calls/late-start.ts';
import { HOMES } from '../../service/clients/clients.ts';
import { isRetrySafe } from '../../service/clients/request-identity.ts';
import type { RequestStream } from './request-stream.ts';

/**
 * @returns why one of them cannot be sent again and again, as a clause. Undefined if all can.
 * @throws PreparationError
 */
export const addWrittenRequests = async (
  stream: RequestStream,
  bed: DataBed,
  caller: Caller,
): Promise<string | undefined> => {
  for (const [index, request] of appRequestsOf(bed.options).entries()) {
    // Both sides send this request.
    const pair = [index, index] as const;
    const prepare = () => caller.prepare(pair, HOMES);
    const sessions = await untilAvailable(bed, prepare, () => false);
    const whyNot = await stream.add({
      name: request.name,
      isRetrySafe: isRetrySafe(request),
      send(side, signal, job) {
        caller.assign(pair, sessions);
        return caller.call(HOMES[side], { side, signal, job });
      },
    });
    if (whyNot !== undefined) return whyNot;
  }
  return undefined;
};
