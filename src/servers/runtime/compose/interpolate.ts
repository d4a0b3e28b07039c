/**
 * Fills in `${NAME}` and `${NAME:-default}` as Docker Compose does; `$$` is a plain dollar sign.
 */
import { UsageError } from '../../../model/errors.ts';

const VARIABLE = /\$(?:\$|\{([A-Za-z_]\w*)(?::-([^}]*))?\}|.?)/gs;

/**
 * Variables that only local mode sets: the loopback address of a network namespace, the cache
 * folder, and the working folder of a server.
 */
const LOCAL = ['REDLOCK_CHAOS_ADDRESS', 'REDLOCK_CHAOS_CACHE', 'REDLOCK_CHAOS_FOLDER'] as const;

type Values = (name: string) => string | undefined;

/** @throws UsageError for any other form of substitution, which compose would treat differently. */
export const interpolate = (text: string, value: Values): string =>
  text.replace(VARIABLE, (form, name: string | undefined, fallback: string | undefined) => {
    if (form === '$$') return '$';
    if (name === undefined) {
      throw new UsageError(`cannot read "${form}" in "${text}" of the compose file`, {
        hint: 'Write ${NAME}, ${NAME:-default} or $$.',
      });
    }
    return value(name) || (fallback ?? '');
  });

/** Reads the user's environment. The variables of local mode are unset there. */
export const userValue: Values = (name) =>
  LOCAL.some((ours) => ours === name) ? undefined : process.env[name];

/** The same for local mode, whose variables are passed in. */
export const valueWith =
  (ours: Readonly<Partial<Record<(typeof LOCAL)[number], string>>>): Values =>
  (name) =>
    Object.hasOwn(ours, name) ? ours[name as keyof typeof ours] : process.env[name];
