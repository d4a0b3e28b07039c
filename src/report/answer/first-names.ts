import { list } from '../../model/phrases.ts';

const NAMES_SHOWN = 8;

/** Lists the names, and only counts the rest of a long list. */
export const firstNames = (names: readonly string[]): string =>
  list(
    names.length > NAMES_SHOWN + 1
      ? [...names.slice(0, NAMES_SHOWN), `${names.length - NAMES_SHOWN} more (see --json)`]
      : names,
  );
