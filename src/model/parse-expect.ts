/**
 * Parses the value of `--expect`, with which the user says how a run should come out. For example,
 * `holds` expects a pass, and `violated:mutual-exclusion:overrun` expects the check
 * `mutual-exclusion` to fail with the class `overrun`.
 */

import { UsageError } from './errors.ts';
import { type Expectation, SAFETY_VIOLATIONS, type ViolationClass } from './expectation.ts';
import { BREACH_NAMES, breachClassOf, CHECK_NAMES, checkOf, OVERLAP_CLASSES } from './failures.ts';

const FORMS = 'holds, violated, violated:<check>, violated:<check>:<class>, unavailable or any';

/**
 * `where` names the value in error messages, if it does not come from the command line.
 * @throws UsageError for an unknown word, check or class
 */
export const parseExpect = (text: string, where = `--expect ${text}`): Expectation => {
  const refuse = (what: string): never => {
    throw new UsageError(`${where}: ${what}`, { hint: `Write ${FORMS}.` });
  };
  const [word, checkName, className, ...rest] = text.split(':');
  if (rest.length > 0) refuse('too many parts');
  // A pass is expressed as violations of which none is required, and none allowed.
  if (word === 'holds' && checkName === undefined) {
    return { kind: 'violations', required: [], allowed: [] };
  }
  if ((word === 'unavailable' || word === 'any') && checkName === undefined) return { kind: word };
  if (word !== 'violated') return refuse('not known');
  if (checkName === undefined) {
    // Any safety check may fail, and (`anyOf`) at least one must.
    return { kind: 'violations', required: [], allowed: SAFETY_VIOLATIONS, anyOf: true };
  }
  const check =
    CHECK_NAMES.find((name) => name === checkName) ??
    refuse(`no check is called "${checkName}"; there are ${CHECK_NAMES.join(', ')}`);
  if (className === undefined) return { kind: 'violations', required: [{ check }], allowed: [] };
  // The classes of a check are its breaches. If it has none, like `mutual-exclusion`, they are the
  // reasons for an overlap, such as `overrun`.
  const breaches = BREACH_NAMES.filter((name) => checkOf(name) === check).map(breachClassOf);
  const classes: readonly ViolationClass[] = breaches.length > 0 ? breaches : OVERLAP_CLASSES;
  const violationClass =
    classes.find((name) => name === className) ??
    refuse(`no class is called "${className}"; there are ${classes.join(', ')}`);
  return { kind: 'violations', required: [{ check, class: violationClass }], allowed: [] };
};
