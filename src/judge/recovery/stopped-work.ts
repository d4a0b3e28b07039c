/**
 * Says in one clause what an instance has stopped doing for its users. A failing request or a queue
 * tells them more than a command does, so a command is named only if there is nothing better.
 */

import type { Load } from '../../history/failover/failover-record.ts';
import { hangingRequestOf, hasNoReply } from '../../history/failover/hanging-work.ts';
import { keyInWords, type Sighting, sightingOfKey } from '../../history/failover/sightings.ts';
import { type Laggard, missingPartsOf, symptomOf } from '../../history/failover/symptom.ts';
import type { Exchange } from '../../history/traffic.ts';
import { isBlockingRead } from '../../model/conversation.ts';
import { list } from '../../model/phrases.ts';
import type { InstanceRecovery } from '../../model/stored/recovery-result.ts';
import { partInWords, stoppedPartsOf } from './parts-in-words.ts';
import { recentRequestsOf } from './requests-in-words.ts';

const MOST_NAMED = 2;

const failedRequestsInWords = (loads: readonly Load[], failed: readonly Load[]): string => {
  const names = [...new Set(failed.map(({ request }) => request))];
  const areAll = loads.filter(({ request }) => names.includes(request)).length === failed.length;
  const named = names.length > MOST_NAMED ? `${names.length} of its routes` : list(names);
  const last = failed.at(-1) as Load;
  const verb = hasNoReply(last) ? 'get no reply' : `fail with ${last.reply}`;
  return `${areAll ? 'all' : 'some'} requests to ${named} ${verb}`;
};

interface StoppedPart {
  readonly part: Sighting;
  readonly command: Exchange | undefined;
}

/** The first that fits any stopped part is used. */
const CLAUSES: readonly ((stopped: StoppedPart) => string | false | undefined)[] = [
  ({ part: { kind, key }, command }) =>
    (kind === 'wait' || (command && isBlockingRead(command))) &&
    key &&
    `it takes nothing more from the queue ${keyInWords(key)}`,
  ({ command: { traits } = {} }) =>
    traits?.skipsLocked && traits.target && `it takes no more jobs from the table ${traits.target}`,
  ({ part }) => part.kind === 'call' && `it no longer makes ${partInWords(part)}`,
  ({ command: { traits } = {} }) =>
    traits?.writes?.[0] && `it no longer writes to ${traits.writes[0]}`,
  ({ part }) => part.kind === 'ephemeral' && `it no longer has ${partInWords(part)}`,
  ({ part }) => part.kind === 'hold' && 'it no longer begins any work',
  ({ part: { kind, key, group } }) =>
    kind === 'subscription' && `it no longer listens to ${key ? keyInWords(key) : group}`,
  ({ part }) => part.kind === 'message' && 'no message of its subscription reaches it',
  ({ part }) => part.kind !== 'request' && `${partInWords(part)} has stopped`,
];

const stoppedPartInWords = (laggard: Laggard): string | undefined => {
  const { name, record } = laggard;
  const commands = record.commandsOf(name, 0, record.faultAt);
  const holds = missingPartsOf(laggard).filter(({ kind }) => kind === 'hold');
  const stopped: StoppedPart[] = [...stoppedPartsOf(laggard), ...holds].map((part) => ({
    part,
    command: commands.findLast((command) => sightingOfKey(command).id === part.id),
  }));
  // A worker whose jobs were rare before the fault has no regular parts, but its command fails.
  const { kind, command } = symptomOf(laggard);
  if (command && (kind === 'keeps-failing' || kind === 'waits-for-frozen')) {
    stopped.push({ part: sightingOfKey(command), command });
  }
  return CLAUSES.flatMap((clauseOf) => stopped.flatMap((one) => clauseOf(one) || []))[0];
};

/** A worker may go on with its jobs, and only miss the messages that cancel one. */
const lacksOnlySubscriptions = (laggard: Laggard): boolean => {
  const isSubscription = ({ kind }: Sighting): boolean => kind === 'subscription';
  const missing = missingPartsOf(laggard);
  const { parts } = laggard.comeback.routine;
  return missing.length > 0 && missing.every(isSubscription) && !parts.every(isSubscription);
};

/** It has no words if the test knows no part of its work. */
export const stoppedWorkOf = (laggard: Laggard): Pick<InstanceRecovery, 'stoppedWork' | 'harm'> => {
  const hanging = hangingRequestOf(laggard)?.request;
  if (hanging) return { stoppedWork: `some requests to ${hanging.request} hang`, harm: 'hanging' };
  const { loads, failed } = recentRequestsOf(laggard);
  const stillWorks =
    loads.length > 0 ? failed.length < loads.length : lacksOnlySubscriptions(laggard);
  const harm = stillWorks && ({ harm: 'partly-stuck' } as const);
  if (failed.length > 0) return { stoppedWork: failedRequestsInWords(loads, failed), ...harm };
  const part = stoppedPartInWords(laggard);
  const stoppedWork = part && loads.length > 0 ? `its requests succeed, but ${part}` : part;
  return { ...(stoppedWork && { stoppedWork }), ...harm };
};
