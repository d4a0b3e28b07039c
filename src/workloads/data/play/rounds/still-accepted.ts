/**
 * Notices a request that has stopped working, as when it has used up a quota that no restore resets.
 * Its refusals would otherwise become the samples, and every trial would match them.
 */

import type { AppRequest } from '../../../../model/app-request.ts';
import { profilesIn } from '../../../../model/call-profile.ts';
import { appRequestsOf, hasInvariant } from '../../../../model/service.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import type { AppCall } from '../../service/calls/calls.ts';
import type { DataBed } from '../../service/calls/data-bed.ts';
import { HOMES } from '../../service/clients/clients.ts';
import type { SerialOrder } from '../../service/rows/observation.ts';
import { UnprovedError } from './round.ts';

/** @throws UnprovedError if the order begins as the first run did, and that call is not accepted */
export const checkStillAccepted = (
  { options }: Pick<DataBed, 'options'>,
  profile: CallProfile,
  { pair: [index, other], calls: [first], turns, lateJob }: SerialOrder,
  [call]: readonly AppCall[],
): void => {
  // The first run lets these two kinds of request pass although they are refused.
  const mayBeRefused = hasInvariant(options) || profilesIn(profile)[index]?.access?.isIdle;
  const isAsAtFirst = index === other && first?.side === 1 && first.instance === HOMES[1];
  const reply = call?.returned()?.reply;
  if (mayBeRefused || !isAsAtFirst || turns || lateJob || !reply) return;
  if (reply.outcome === 'accepted') return;
  const { name } = appRequestsOf(options)[index] as AppRequest;
  throw new UnprovedError(
    `"${name}" has stopped working: it was accepted at first, and now gets ${reply.inShort} on the same data, without a fault or a second request`,
  );
};
