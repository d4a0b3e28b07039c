/**
 * Writes configuration files for the program under test. Some clients read their server's address
 * from a file instead of an environment variable, as Kubernetes clients do with a kubeconfig.
 */
import { writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import type { ClientAddresses } from './kind.ts';

/**
 * Writes the files of one client into `folder`, under names such as `c1.kubeconfig`.
 * @returns the environment variables that point to them, such as `{ KUBECONFIG: path }`
 */
export const writeClientFiles = (
  { files = {} }: ClientAddresses,
  folder: string,
  client: string,
): Readonly<Record<string, string>> =>
  Object.fromEntries(
    Object.entries(files).map(([variable, content]) => {
      const path = resolve(folder, `${client}.${variable.toLowerCase()}`);
      writeFileSync(path, content);
      return [variable, path];
    }),
  );
