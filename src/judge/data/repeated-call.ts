/**
 * Explains a trial in which a call to the work address took effect more often than when the same
 * requests run one after the other. For example, an instance charges a card and dies before its
 * COMMIT, and the retry charges the card again.
 */

import type { RunState } from '../../history/run-state.ts';
import type { Exchange } from '../../history/traffic.ts';
import type { DataFault } from '../../model/data.ts';
import { REPEAT_AFTER_CRASH } from '../../model/delivery.ts';
import { BREACHES } from '../../model/failures.ts';
import type { RepeatedCall } from '../../model/stored/data-lines.ts';
import { WORK_NODE } from '../../model/work-route.ts';
import type { DataBreach, Diagnosis, Remark } from './call-mistake.ts';
import { type Interleaving, nameOf, type Race } from './interleaving.ts';
import { queryInWords } from './proof-lines.ts';
import { mistakeShownBy } from './race-cause.ts';

const CHANGING_KEY =
  'Each try sends a new idempotency key, as some client libraries do by default, so the API takes it for a new call. Derive the key from the order, so that every try has the same one.';

/** A repeat that needs no fault is reported as a race. */
export const bugOfRepeat = (fault: DataFault): DataBreach =>
  fault === 'race' ? 'data:race' : 'data:repeated-call';

/**
 * The recorded calls to the work address that took effect. The proxy records a call just before it
 * arrives, so each effect belongs to the last call before it.
 */
const effectsIn = ({ route, effects }: RepeatedCall, { from }: Race, run: RunState): Exchange[] => {
  const found: Exchange[] = [];
  for (const { copy: instance, at } of effects) {
    const apiCall = run.traffic
      .sentBy(instance, from, at)
      .findLast(
        (query) => query.node === WORK_NODE && query.shape === route && !found.includes(query),
      );
    if (apiCall) found.push(apiCall);
  }
  return found;
};

const causeInWords = ({ fault }: Race, calls: Interleaving): string => {
  const { held } = calls;
  if (!held || fault === 'race') return 'Two requests overlapped';
  const instance = nameOf(held.by, calls);
  const query = queryInWords(held);
  if (fault === 'lost-reply') return `The reply to ${instance}'s ${query} was lost`;
  if (fault === 'deploy') return `${instance} got SIGTERM at ${query}`;
  return `${instance} was ${fault === 'kill' ? 'killed' : 'delayed'} at ${query}`;
};

const titleOfRepeat = (fault: DataFault): string | undefined => {
  if (fault === 'race') return 'Two requests at once both make a call to the API';
  return fault === 'kill' ? REPEAT_AFTER_CRASH : undefined;
};

export const repeatedCallDiagnosisOf = (
  repeat: RepeatedCall,
  race: Race,
  calls: Interleaving,
  run: RunState,
): Diagnosis => {
  const { route, hasChangingKey } = repeat;
  const effects = effectsIn(repeat, race, run);
  const again = hasChangingKey ? 'takes effect again, with another key' : 'takes effect again';
  const remarkOn = (apiCall: Exchange): Remark => {
    if (apiCall === effects.at(-1)) return [apiCall, again, 'write'];
    // The proof already says of a call whose answer was lost that it has been carried out.
    return [apiCall, apiCall === calls.held && !apiCall.reply ? '' : 'takes effect'];
  };
  const title = titleOfRepeat(race.fault);
  const diagnosis = {
    name: bugOfRepeat(race.fault),
    happened: `${causeInWords(race, calls)}, and the call "${route}" to ${WORK_NODE} was repeated.`,
    remarks: effects.map(remarkOn),
    advice: hasChangingKey ? CHANGING_KEY : BREACHES['data:repeated-call'].advice,
    ...(title && { title }),
  };
  if (race.fault !== 'race') return diagnosis;
  // In a race, the repeated call to the API is only a consequence of the mistake, so it is no
  // longer marked as the deciding write.
  const mistake = mistakeShownBy(race, calls, run, []);
  const consequences = diagnosis.remarks.map(([apiCall, comment]): Remark => [apiCall, comment]);
  return { ...diagnosis, ...mistake, remarks: [...consequences, ...mistake.remarks] };
};
