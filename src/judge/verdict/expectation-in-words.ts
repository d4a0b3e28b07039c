/**
 * An expectation in the words of `--expect`: `holds`, `violated:mutual-exclusion:split-brain`,
 * `unavailable`, `any`.
 */
import type { Expectation, Violation } from '../../model/expectation.ts';

const OR = ', or ';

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
 * A result stores its expectation in these words.
 * @returns the outcomes that it allows, the preferred one first
 */
export const alternativesIn = (expected: string): readonly string[] => expected.split(OR);
