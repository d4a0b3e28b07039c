/**
 * Writes the expected outcome of a run in the syntax of the option `--expect`: `holds` (the lock
 * works), `violated:mutual-exclusion:split-brain`, `unavailable` or `any`. Results store that text,
 * and reports show it.
 */
import type { Expectation, Violation } from '../../model/expectation.ts';

const OR = ', or ';

/** The name of the failed check, followed by the class of the violation if it has one. */
export const violationInWords = ({ check, class: name }: Violation): string =>
  name === undefined ? check : `${check}:${name}`;

export const expectationInWords = (expectation: Expectation): string => {
  if (expectation.kind !== 'violations') return expectation.kind;
  const { required, anyOf, accepted } = expectation;
  if (anyOf) return 'violated';
  if (required.length > 0) return `violated:${required.map(violationInWords).join('+')}`;
  const allowed = [
    ...new Set([...expectation.allowed, ...(accepted?.violations ?? [])].map(violationInWords)),
  ];
  const alternatives = [
    ...(expectation.orUnavailable || accepted?.unavailable ? ['unavailable'] : []),
    ...(allowed.length > 0 ? [`violated:${allowed.join(' or ')}`] : []),
  ];
  return ['holds', ...alternatives].join(OR);
};

/**
 * Splits a text from `expectationInWords` into the outcomes that it allows, the preferred one
 * first.
 */
export const alternativesIn = (expected: string): readonly string[] => expected.split(OR);
