/**
 * A trial in words, such as `at request 3 while c1 is releasing: late-request for a lease, with the
 * rival inside`.
 */
import { list } from '../../model/phrases.ts';
import type { FaultSpec } from '../../model/scenario.ts';
import { SIBLING, type Trial, VICTIM } from '../../model/trial.ts';
import { timeInWords } from './time-in-words.ts';

const LENGTHS = {
  moment: 'for a moment',
  lease: 'for a lease',
  timeouts: 'until the call ends',
} as const;

export const trialInWords = (trial: Trial, faultInWords: (fault: FaultSpec) => string): string => {
  const {
    phase,
    request,
    heartbeat,
    shape,
    nodes,
    fault,
    lasts = 'moment',
    rival = 'inside',
    sibling,
    next,
  } = trial;
  if (trial.data) {
    return `a trial of the data: ${trial.data.fault}${trial.data.at ? ` at ${trial.data.at.followedBy ?? trial.data.at.shape}` : ''}`;
  }
  const length = typeof lasts === 'number' ? `for ${timeInWords(lasts)}` : LENGTHS[lasts];
  if (fault === undefined) {
    return `${VICTIM} is ${phase} without a fault${typeof lasts === 'number' ? `, ${length}` : ''}`;
  }
  const which =
    shape ??
    (request === undefined ? undefined : `${heartbeat ? 'heartbeat' : 'request'} ${request}`);
  return [
    `${which === undefined ? '' : `at ${which}${nodes ? ` to ${list(nodes)}` : ''} `}while ${VICTIM} is ${phase}: `,
    `${typeof fault === 'string' ? fault : faultInWords(fault)} ${length}`,
    phase === 'working' ? '' : `, with ${sibling ? SIBLING : 'the rival'} ${rival}`,
    next === undefined ? '' : `, then ${next}`,
  ].join('');
};
