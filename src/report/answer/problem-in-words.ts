/** The texts of a problem that all formats share. Each format escapes them itself. */

import { worthAccepting } from '../../judge/decision/baseline-changes.ts';
import { counts } from '../../model/harm.ts';
import { list } from '../../model/phrases.ts';
import { unwrappedLinesOf } from '../outcome/advice-paragraph.ts';
import { differenceTable, orderInWords } from '../outcome/difference-in-words.ts';
import { proofInWords } from '../outcome/proof-in-words.ts';
import { type Answer, needsAction } from './answer.ts';
import { CAUSE_NAMES, type DecidedProblem, type Offer } from './problem.ts';

/** What follows its title, such as `bug, release:foreign-delete`. */
export const labelOf = ({ cause, id, harm }: DecidedProblem): string =>
  [(cause && CAUSE_NAMES[cause]) ?? (harm === 'warning' ? harm : []), id].flat().join(', ');

/** Its effects, after what the baseline says of it. */
export const effectsOf = ({ state, reason, remaining, effects }: DecidedProblem): string[] => {
  if (reason === undefined) return [...effects];
  if (state === 'accepted')
    return [reason ? `Accepted: ${reason}` : 'Accepted without a reason', ...effects];
  const places = [...new Set(remaining.flatMap(({ where, harm }) => (counts(harm) ? where : [])))];
  return [`It was accepted, but has got worse in ${list(places)}.`, ...effects];
};

export const isWorthAccepting = (problem: DecidedProblem): boolean =>
  needsAction(problem) && worthAccepting(problem.remaining).length > 0;

/** Empty if nothing that keeps the command from passing can be accepted. */
export const acceptOffer = ({ problems, recheck, results }: Answer): Offer[] => {
  const acceptable = problems.filter(isWorthAccepting);
  const { answerId, isReplay, shard } = results;
  if (acceptable.length === 0 || !answerId || recheck || isReplay || shard) return [];
  // A bug should be fixed, so the offer names it only if there is nothing else.
  const others = acceptable.filter(({ cause }) => cause !== 'bug');
  const chosen = others.length > 0 ? others : acceptable;
  const isAll = chosen.length > 1 && chosen.length === acceptable.length;
  const numbers = isAll ? 'all' : chosen.map(({ number }) => number).join(' ');
  return [
    [
      'To accept what you can live with:',
      `npx redlock-chaos accept ${numbers} --answer ${answerId} --reason '…'`,
    ],
  ];
};

/** The difference and the proof, for formats that do not wrap their lines. */
export const evidenceInWords = ({ proof }: DecidedProblem): string[] => [
  ...(proof?.difference
    ? [...differenceTable(proof.difference), ...orderInWords(proof.difference), '']
    : []),
  ...(proof?.proof.length ? proofInWords(proof) : []),
];

/** The whole problem as plain lines, without its title. */
export const problemInWords = (problem: DecidedProblem): string[] => [
  ...effectsOf(problem),
  ...problem.seen,
  ...problem.advice
    .flatMap((one) => [one.text, ...unwrappedLinesOf(one), one.settings?.note ?? []])
    .flat(),
  ...problem.offers.map((words) => words.join(' ')),
  ...evidenceInWords(problem),
];
