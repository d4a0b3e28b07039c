/** Adds to a problem what the user of a known lock library can change, or says that nothing helps. */

import { grouped } from '../../model/grouped.ts';
import {
  type KnownLibrary,
  type LibraryRemedy,
  libraryWith,
} from '../../model/library-remedies.ts';
import { list } from '../../model/phrases.ts';
import type { AdviceParagraph } from '../outcome/advice-paragraph.ts';
import { isCustomLock } from '../outcome/limits.ts';
import type { DecidedProblem, ExplainedProblem } from './problem.ts';

interface LibraryProblem {
  readonly library: KnownLibrary;
  /** Undefined for a bug that no known setting mends. */
  readonly remedy: LibraryRemedy | undefined;
}

const libraryProblemOf = ({ id, cause, runs }: ExplainedProblem): LibraryProblem | undefined => {
  const library = libraryWith(runs.filter(isCustomLock).flatMap(({ scripts = [] }) => scripts));
  const remedy = library?.remedies.find(
    ({ mends, onlyIn }) =>
      mends.includes(id) && (!onlyIn || runs.some(({ scenario }) => scenario === onlyIn)),
  );
  return library && (remedy || cause === 'bug') ? { library, remedy } : undefined;
};

/** @param problems such as `this problem` */
const paragraphOn = ({ library, remedy }: LibraryProblem, problems: string): AdviceParagraph => {
  if (!remedy) {
    return {
      text: `We know no setting, version or fork of ${library.title} that mends ${problems}. The cause may also be in your own code around that library.`,
    };
  }
  const place = remedy.onlyIn ? ` in ${remedy.onlyIn}` : '';
  return {
    text: `Your lock sends the Lua scripts of ${library.title}. With these settings, our own program on that library no longer has ${problems}${place}:`,
    settings: {
      ...remedy,
      note: `${remedy.note} If you have these settings already, the cause may be in your own code.`,
    },
  };
};

/** Settings come first. Without any, the advice on the lock's own code does. */
export const withLibraryAdvice = (problem: ExplainedProblem): ExplainedProblem => {
  const found = libraryProblemOf(problem);
  if (!found) return problem;
  const paragraph = paragraphOn(found, 'this problem');
  const { advice } = problem;
  return { ...problem, advice: found.remedy ? [paragraph, ...advice] : [...advice, paragraph] };
};

/** The same advice for a whole answer, in which each setting stands once. */
export const libraryAdviceOn = (problems: readonly DecidedProblem[]): AdviceParagraph[] => {
  const affected = problems
    .filter(({ state }) => state === 'fails')
    .flatMap((problem) => {
      const found = libraryProblemOf(problem);
      return found ? { ...found, number: problem.number } : [];
    })
    .toSorted((one, other) => Number(!one.remedy) - Number(!other.remedy));
  const groups = grouped(affected, ({ library, remedy }) => (remedy ?? library).name);
  return [...groups.values()].map((alike) => {
    const numbers = list(alike.map(({ number }) => String(number)));
    return paragraphOn(alike[0], `${alike.length > 1 ? 'problems' : 'problem'} ${numbers}`);
  });
};
