/**
 * Puts the expected outcome of a run into words. They are those of the option `--expect`: `holds`
 * (the lock works), `violated:mutual-exclusion:split-brain`, `unavailable` or `any`. Results store
 * that text, and reports show it.
 */
import type { Expectation, Violation } from '../../model/expectation.ts';

/** Separates whole outcomes. A plain ` or `, without the comma, stays inside one of them. */
const OR = ', or ';

export const violationInWords = ({ check, class: name }: Violation): string =>
  name === undefined ? check : `${check}:${name}`;

/**
 * If no violation is demanded, the text lists the alternatives:
 * `holds, or unavailable, or violated:fencing`.
 */
export const expectationInWords = (expectation: Expectation): string => {
  if (expectation.kind !== 'violations') return expectation.kind;
  const { required, anyOf, accepted } = expectation;
  if (anyOf) return 'violated';
  if (required.length > 0) return `violated:${required.map(violationInWords).join('+')}`;
  const tolerated = [
    ...new Set([...expectation.allowed, ...(accepted?.violations ?? [])].map(violationInWords)),
  ];
  const alternatives = [
    ...(expectation.orUnavailable || accepted?.unavailable ? ['unavailable'] : []),
    ...(tolerated.length > 0 ? [`violated:${tolerated.join(' or ')}`] : []),
  ];
  return ['holds', ...alternatives].join(OR);
};

/**
 * Splits a text from `expectationInWords` into the outcomes that it allows, the preferred one
 * first.
 */
export const alternativesIn = (expected: string): readonly string[] => expected.split(OR);
