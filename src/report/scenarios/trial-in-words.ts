/**
 * Describes a trial in words, such as
 * `at request 3 while c1 is releasing: late-request for a lease, with the other instance inside`.
 */
import { list } from '../../model/phrases.ts';
import type { FaultSpec } from '../../model/scenario.ts';
import { SIBLING, type Trial, victimOf } from '../../model/trial.ts';
import { timeInWords } from './time-in-words.ts';

const LENGTHS = {
  moment: 'for a moment',
  lease: 'for a lease',
  timeouts: 'until the attempt ends',
} as const;

/**
 * With `followedBy`, the fault hits that query, and `shape` is only the earlier query by which
 * the proxy finds it.
 */
const dataTrialInWords = ({ fault, at }: NonNullable<Trial['data']>): string =>
  `a trial of the data: ${fault}${at ? ` at ${at.followedBy ?? at.shape}` : ''}`;

/** Where the fault strikes, such as `at request 3 to redis-1 `. Empty if no query is named. */
const targetInWords = ({ request, heartbeat, shape, nodes }: Trial): string => {
  if (shape === undefined && request === undefined) return '';
  const target = shape ?? `${heartbeat ? 'heartbeat' : 'request'} ${request}`;
  return `at ${target}${nodes ? ` to ${list(nodes)}` : ''} `;
};

export const trialInWords = (trial: Trial, faultInWords: (fault: FaultSpec) => string): string => {
  if (trial.data) return dataTrialInWords(trial.data);
  // `rival` says where the rival is when the fault ends. `next` is a second fault.
  const { phase, fault, lasts = 'moment', rival = 'inside', sibling, next } = trial;
  const length = typeof lasts === 'number' ? `for ${timeInWords(lasts)}` : LENGTHS[lasts];
  if (fault === undefined) {
    return `${victimOf(trial)} is ${phase} without a fault${typeof lasts === 'number' ? `, ${length}` : ''}${sibling ? `, and then ${SIBLING} takes the lock` : ''}`;
  }
  // A sibling is a rival that shares the victim's client or lock object.
  const rivalName = sibling ? SIBLING : 'the other instance';
  return [
    `${targetInWords(trial)}while ${victimOf(trial)} is ${phase}: `,
    `${typeof fault === 'string' ? fault : faultInWords(fault)} ${length}`,
    // In the phase `working`, the program locks on its own schedule, so the text does not say where
    // the rival is.
    phase === 'working' ? '' : `, with ${rivalName} ${rival}`,
    next === undefined ? '' : `, then ${next}`,
    trial.siblingFollows ? `, then let ${SIBLING} take the lock` : '',
    trial.probe === 'takeover' ? ', then kill the next holder' : '',
  ].join('');
};
