/**
 * Tells the user what the first run of a test of the data could not do, why, and what follows from
 * that. For example, a database user without the permission to delete rows cannot restore the data,
 * which makes the test slower.
 */

import { profilesIn } from '../../../../model/call-profile.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';

const limitsOfRequest = ({ whyNoComparison, whyNoRestore, whyNoLoop }: CallProfile): string[] =>
  [
    whyNoComparison &&
      `The test could not check that the application changes any data: ${whyNoComparison}.`,
    whyNoRestore &&
      `The data cannot be restored, so each trial needs fresh servers, which is slower: ${whyNoRestore}.`,
    whyNoLoop &&
      `The test cannot repeat single rounds of the application's work, so it checks the data only after each scenario: ${whyNoLoop}.`,
  ].filter((sentence): sentence is string => Boolean(sentence));

export const limitsInWords = (profile: CallProfile): string[] => [
  ...new Set(profilesIn(profile).flatMap(limitsOfRequest)),
];
