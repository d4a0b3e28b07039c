/**
 * Puts the expected outcome of a run into words. They are those of the option `--expect`: `holds`
 * (the lock works), `violated:mutual-exclusion:split-brain`, `unavailable` or `any`. Results store
 * that text, and reports show it.
 */
import type { Expectation, Violation } from '../../model/expectation.ts';

/** Separates whole outcomes. A plain ` or `, without the comma, stays inside one of them. */
const OR = ', or ';

/** The name of the failed check, followed by the way in which it failed (`class`), if known. */
export const violationInWords = ({ check, class: name }: Violation): string =>
  name === undefined ? check : `${check}:${name}`;

/**
 * An expectation of the kind `violations` has three lists: the violations that must appear
 * (`required`), the violations that may appear (`allowed`), and the violations that the user has
 * accepted, as with `--accept` (`accepted`).
 *
 * The flag `anyOf` demands some violation, no matter which. The flag `orUnavailable`
 * also allows the lock to stop granting. If none is demanded, the text lists the alternatives:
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
