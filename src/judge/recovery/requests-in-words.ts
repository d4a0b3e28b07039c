/** Says how the requests of a web service have ended after a failover. */

import type { FailoverRecord, Load } from '../../history/failover/failover-record.ts';
import { hasNoReply } from '../../history/failover/hanging-work.ts';
import { refusalIdOf, unrepeatableIn } from '../../history/failover/refusals.ts';
import type { Laggard } from '../../history/failover/symptom.ts';
import { grouped } from '../../model/grouped.ts';
import { duration, list } from '../../model/phrases.ts';
import { NAME_ANOTHER_REQUEST } from '../../model/refused-addresses.ts';
import { nanosToMillis } from '../../model/time.ts';

const endInWords = (load: Load, record: FailoverRecord): string => {
  if (hasNoReply(load)) return 'without a reply';
  const isNew = record.refusals.controlOf(load)?.result === 'absent';
  return `with ${load.reply}${isNew ? ', which as many requests without a fault do not get' : ''}`;
};

export const recentRequestsOf = ({ name, record, from, latelyFrom, to }: Laggard) => {
  const isRecent = ({ instance, at, isCutOff }: Load): boolean =>
    instance === name && Math.max(from, latelyFrom) < at && at <= to && !isCutOff;
  return { loads: record.loads.filter(isRecent), failed: record.failedLoads.filter(isRecent) };
};

/** Tells an instance that is down from one that has lost only a part. Empty for a worker. */
export const lastRequestsInWords = (laggard: Laggard): string[] => {
  const { name, record } = laggard;
  const { loads, failed } = recentRequestsOf(laggard);
  const instance = record.shownName(name);
  const last = failed.at(-1);
  if (!last) return loads.length > 0 ? [`the requests to ${instance} succeed`] : [];
  const end = endInWords(last, record);
  if (failed.length === loads.length) return [`every request to ${instance} fails ${end}`];
  const requests = [...new Set(failed.map(({ request }) => request))];
  const ofThese = loads.filter(({ request }) => requests.includes(request));
  return failed.length === ofThese.length
    ? [
        `${instance} fails only ${list(requests.map((request) => `"${request}"`))}, ${end}, while its other requests succeed`,
      ]
    : [`${failed.length} of the last ${loads.length} requests to ${instance} failed ${end}`];
};

/** Undefined unless the service has stopped accepting one of the requests by itself. */
export const unrepeatableInWords = (record: FailoverRecord): string | undefined => {
  const first = unrepeatableIn(record, record.refusals);
  if (!first) return undefined;
  const when =
    first.at < record.faultAt
      ? ` ${duration(nanosToMillis(record.faultAt - first.at))} before the fault`
      : ', as it does after as many requests without a fault';
  return `the service began to refuse "${first.request}" with ${first.reply}${when}, so its usual work could not come back; ${NAME_ANOTHER_REQUEST}`;
};

/** The refusals that have counted as work, although they did not come before the fault. */
export const excusedRefusalsIn = ({ refusals }: FailoverRecord) =>
  [...grouped(refusals.excused, refusalIdOf).values()].map(([refusal]) => {
    const isChecked = refusals.controlOf(refusal)?.result === 'same';
    const check = isChecked
      ? 'as it does after as many requests without a fault'
      : 'and the test could not check whether it does so without a fault too';
    return { isChecked, text: `it refuses "${refusal.request}" with ${refusal.reply}, ${check}` };
  });
