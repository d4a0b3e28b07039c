/**
 * Reads config.json of the `docker` command. We talk to the engine's API directly, and need this
 * file to use the same engine (the current context) and the same registry logins as `docker` would.
 */

import { readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { z } from 'zod';
import { orUndefined } from '../../../model/or-undefined.ts';

const login = z.object({ auth: z.string().optional(), identitytoken: z.string().optional() });

export const logins = z.record(z.string(), login);
export type Logins = z.infer<typeof logins>;

// Invalid parts are ignored: `docker` itself reports them.
const cliConfig = z.object({
  currentContext: z.string().optional().catch(undefined),
  auths: logins.optional().catch(undefined),
  credsStore: z.string().optional().catch(undefined),
  credHelpers: z.record(z.string(), z.string()).optional().catch(undefined),
});

/** Parses a JSON file. Undefined if it is missing or invalid. */
export const readConfigFile = (path: string): unknown =>
  orUndefined(() => JSON.parse(readFileSync(path, 'utf8')));

export const cliFolder = (): string => process.env['DOCKER_CONFIG'] || join(homedir(), '.docker');

export const readCliConfig = (): z.infer<typeof cliConfig> =>
  cliConfig.safeParse(readConfigFile(join(cliFolder(), 'config.json'))).data ?? {};
