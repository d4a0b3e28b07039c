/**
 * The `github` report: annotations for GitHub Actions. Each is a line such as
 * `::error title=TITLE::MESSAGE` in the job's log, which GitHub shows at the top of the job's page.
 * Every problem that fails or is open gets an error, and the skipped runs share one notice.
 */

import { relative, resolve } from 'node:path';
import { plural } from '../../model/phrases.ts';
import type { CodeFrame } from '../../model/stored/code-location.ts';
import { RACES_ONLY } from '../../model/test-facts.ts';
import { answerOf, needsAction } from '../answer/answer.ts';
import type { DecidedProblem } from '../answer/problem.ts';
import { problemInWords } from '../answer/problem-in-words.ts';
import { shortTitleOf, witnessInWords } from '../outcome/run-in-words.ts';
import type { Reported } from '../report.ts';
import { escapeText } from '../text/escape.ts';

/** GitHub shows at most ten errors of a step, and drops the others silently. */
const MAX_ERRORS = 10;

/** GitHub cuts longer messages off silently. */
const MESSAGE_LIMIT = 4_096;

interface Annotation {
  readonly title: string;
  readonly lines: readonly string[];
  readonly place?: CodeFrame | undefined;
}

const escapeMessage = (text: string): string =>
  text.replaceAll('%', '%25').replaceAll('\r', '%0D').replaceAll('\n', '%0A');
const escapeProperty = (text: string): string =>
  escapeMessage(text).replaceAll(':', '%3A').replaceAll(',', '%2C');

/** Keeps as many lines as fit into a message, and replaces the rest by their number. */
const truncateToLimit = (lines: readonly string[]): readonly string[] => {
  // The real number in "and N more" is not known yet, so this leaves room for the largest.
  const fits = (count: number): boolean =>
    [...lines.slice(0, count), `and ${lines.length} more`].join('\n').length <= MESSAGE_LIMIT;
  if (lines.join('\n').length <= MESSAGE_LIMIT) return lines;
  // The first line is kept even if it is too long.
  const count = Math.max(
    1,
    lines.findIndex((_, index) => !fits(index + 1)),
  );
  return count === lines.length
    ? lines
    : [...lines.slice(0, count), `and ${lines.length - count} more`];
};

const locationProperties = (place: CodeFrame | undefined): string =>
  place ? `file=${escapeProperty(escapeText(place.file))},line=${place.line},` : '';

/**
 * GitHub takes a path from the root of the repository, and the test may have run in a subfolder.
 */
const annotationOf = (
  problem: DecidedProblem,
  { cwd, repository = cwd }: Reported['display'],
): Annotation => {
  const { edit = [], write = [], frames = [] } = problem.proof?.code ?? {};
  const frame = [...edit, ...write, ...frames].find(({ isOutside }) => !isOutside);
  return {
    title: `${problem.title} (${problem.id})`,
    lines: [...problemInWords(problem), ...witnessInWords(problem.runs)],
    place: frame && { ...frame, file: relative(repository, resolve(cwd, frame.file)) },
  };
};

const annotationLine = (
  level: 'error' | 'warning' | 'notice',
  { title, lines, place }: Annotation,
): string =>
  `::${level} ${locationProperties(place)}title=${escapeProperty(escapeText(title))}::${escapeMessage(truncateToLimit(lines.map(escapeText)).join('\n'))}\n`;

export const renderGithub = (reported: Reported): string => {
  const { skipped, display } = reported;
  const { problems } = answerOf(reported);
  const errors = problems.filter(needsAction).map((problem) => annotationOf(problem, display));
  // If there are too many errors, the last one that GitHub shows lists the titles of the rest.
  const shown = errors.length > MAX_ERRORS ? errors.slice(0, MAX_ERRORS - 1) : errors;
  const hidden = errors.slice(shown.length).map(({ title }) => title);
  return [
    ...shown.map((error) => annotationLine('error', error)),
    ...(hidden.length > 0
      ? [
          annotationLine('error', {
            title: `${hidden.length} more problems`,
            lines: hidden,
          }),
        ]
      : []),
    ...problems
      .filter(({ state, harm }) => state === 'note' && harm === 'warning')
      .map((warning) => annotationLine('warning', annotationOf(warning, display))),
    ...(reported.test?.isRacesOnly
      ? [annotationLine('notice', { title: 'Faults skipped', lines: [RACES_ONLY] })]
      : []),
    ...(skipped.length > 0
      ? [
          annotationLine('notice', {
            title: `${plural(skipped.length, 'run')} skipped`,
            lines: skipped.map(
              ({ scenario, lock, reason }) => `${shortTitleOf({ scenario, lock })}: ${reason}`,
            ),
          }),
        ]
      : []),
  ].join('');
};
