/**
 * Fills in the variables in a value from our docker-compose.yml, as Docker Compose would. The forms
 * are `${NAME}`, `${NAME:-default}`, and `$$` for a plain dollar sign.
 *
 * Local mode sets three variables of its own. In docker mode they are unset, so that their defaults
 * apply.
 */
import { UsageError } from '../../../model/errors.ts';

/**
 * Matches any use of `$`. The groups are the name and the default of `${NAME:-default}`. For `$$`
 * and for unsupported forms, neither group matches.
 */
const VARIABLE = /\$(?:\$|\{([A-Za-z_]\w*)(?::-([^}]*))?\}|.?)/gs;

/**
 * Variables that only local mode sets: the loopback address of a network namespace, the cache
 * folder, and the working folder of a server.
 */
const LOCAL_MODE_VARIABLES = [
  'REDLOCK_CHAOS_ADDRESS',
  'REDLOCK_CHAOS_CACHE',
  'REDLOCK_CHAOS_FOLDER',
] as const;

type LookUpVariable = (name: string) => string | undefined;

/** @throws UsageError for any other form of substitution, which compose would treat differently. */
export const interpolate = (text: string, lookUp: LookUpVariable): string =>
  text.replace(VARIABLE, (form, name: string | undefined, fallback: string | undefined) => {
    if (form === '$$') return '$';
    if (name === undefined) {
      throw new UsageError(`cannot read "${form}" in "${text}" of the compose file`, {
        hint: 'Write ${NAME}, ${NAME:-default} or $$.',
      });
    }
    return lookUp(name) || (fallback ?? '');
  });

/**
 * Looks a variable up for docker mode: in the user's environment, without the variables of local
 * mode.
 */
export const userValue: LookUpVariable = (name) =>
  LOCAL_MODE_VARIABLES.some((ours) => ours === name) ? undefined : process.env[name];

/**
 * Looks a variable up for local mode: first in the given values, and then in the user's
 * environment.
 */
export const valueWith =
  (
    ours: Readonly<Partial<Record<(typeof LOCAL_MODE_VARIABLES)[number], string>>>,
  ): LookUpVariable =>
  (name) =>
    Object.hasOwn(ours, name) ? ours[name as keyof typeof ours] : process.env[name];
