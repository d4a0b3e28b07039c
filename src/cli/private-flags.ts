/** Tells the command's mask what the options and the project's files make private. */

import { commandMask } from '../testbed/privacy/command-mask.ts';
import { projectSettings, secretsAmong } from './project-secrets.ts';
import type { RunFlags } from './run-flags.ts';
import { isPlainVariable, looksLikeSecret, namesFiles } from './stored-runs/secrets.ts';

/**
 * A value that is passed by its name is secret even if it looks plain, unless the user has also
 * written it out, as `shop` is in `python shop.py`. Any other value must look like a secret, since
 * labels in place of ordinary settings would make the reports unreadable.
 */
export const isSecret = (name: string, value: string, written: string): boolean => {
  if (process.env[name] !== value) return looksLikeSecret(name, value);
  return !isPlainVariable(name, value) || !(namesFiles(value) || written.includes(value));
};

/** @returns the flags with a secret in place of each label, as in an `--ignore` from a report */
export const withSecretsKnown = <Flags extends RunFlags>(
  flags: Flags,
  command: readonly string[],
): Flags => {
  const { env = {}, ...otherFlags } = flags;
  const written = JSON.stringify([process.cwd(), command, Object.values(otherFlags)]);
  for (const [name, value] of Object.entries(env)) {
    // `testLock` also takes numbers and booleans.
    if (isSecret(name, String(value), written)) commandMask.addSecret(name, String(value));
  }
  for (const [name, value] of secretsAmong(projectSettings(process.cwd(), flags), written)) {
    commandMask.addFoundSecret(name, value);
  }
  if (!flags.showValues) commandMask.hideTokens(written);
  return commandMask.revealed(flags);
};
