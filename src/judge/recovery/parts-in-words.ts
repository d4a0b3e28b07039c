/** Names the parts of an instance's work that have stopped. */

import type { Part } from '../../history/failover/routine.ts';
import {
  commandInWords,
  isState,
  type Sighting,
  sightingOfKey,
} from '../../history/failover/sightings.ts';
import { type Laggard, missingPartsOf } from '../../history/failover/symptom.ts';
import { list, plural } from '../../model/phrases.ts';
import { scriptInWords } from '../evidence/exchange-in-words.ts';

const MOST_NAMED = 2;

export const partInWords = (part: Sighting): string => {
  switch (part.kind) {
    case 'request':
      return part.group;
    case 'hold':
      return 'its work';
    case 'message':
      return 'the messages of its subscription';
    case 'ephemeral':
      return `its ephemeral key ${part.key}`;
    case 'call':
      return part.key === undefined ? 'its calls to the mock API' : `the call ${part.key}`;
    default:
      return scriptInWords(commandInWords(part));
  }
};

/** A script is known only by its hash, so any other command tells the user more. */
const inOrderOfInterest = (parts: readonly Part[]): Part[] => {
  const rankOf = ({ group, key }: Part): number =>
    Number(group.startsWith('script ')) + Number(key === undefined);
  return parts.toSorted((one, other) => rankOf(one) - rankOf(other));
};

/**
 * A request or a hold is left out, since it says nothing about the cause. So is what a fresh instance
 * has not done either, if that has done some of the rest.
 */
export const stoppedPartsOf = (laggard: Laggard): Part[] => {
  const missing = missingPartsOf(laggard).filter(
    ({ kind }) => kind !== 'hold' && kind !== 'request',
  );
  const proved = missing.filter((part) => laggard.record.hasFreshShown(laggard.name, part));
  return inOrderOfInterest(proved.length > 0 ? [...proved, ...missing.filter(isState)] : missing);
};

/** Follows the name of the instance, as in `no longer sends ZRANGEBYSCORE schedule:*`. */
export const stoppedPartsInWords = (parts: readonly Part[], laggard: Laggard): string => {
  const { name, record, latelyFrom, to } = laggard;
  const sent = new Set(record.commandsOf(name, latelyFrom, to).map((one) => sightingOfKey(one).id));
  const named = parts.slice(0, parts.length > MOST_NAMED + 1 ? MOST_NAMED : undefined);
  const isUnsent = ({ id, kind }: Part): boolean =>
    ['command', 'wait', 'subscription'].includes(kind) && !sent.has(id);
  const others = parts.length - named.length;
  const names = [
    ...new Set(named.map(partInWords)),
    ...(others > 0 ? [`${plural(others, 'other part')} of its work`] : []),
  ];
  if (parts.every(({ kind }) => kind === 'ephemeral')) return `no longer has ${list(names)}`;
  return `no longer ${named.every(isUnsent) ? 'sends' : 'succeeds with'} ${list(names)}`;
};
