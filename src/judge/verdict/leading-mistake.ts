/** Chooses the mistake that a report names for a run. */

/** A holder outlived its lease. */
const LAPSES: readonly string[] = ['mutual-exclusion:overrun', 'mutual-exclusion:expired-grant'];

const OF_A_LAPSE: readonly string[] = [...LAPSES, 'grant', 'ledger'];

/** A release of another holder's key may cause any overlap. A lapse needs no bug, so any other mistake beside it matters more. */
export const leadingMistake = (mistakes: readonly string[]): string | undefined => {
  const [first = ''] = mistakes;
  if (mistakes.includes('release')) return 'release';
  return (LAPSES.includes(first) ? mistakes.find((name) => !OF_A_LAPSE.includes(name)) : undefined) ?? mistakes[0];
};
