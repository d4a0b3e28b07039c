/** Some clients read their server's address from a file, not from a variable. */
import { writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import type { ClientAddresses } from './kind.ts';

/**
 * Writes the files of one client, such as `c1.kubeconfig`.
 * @returns the variables with their paths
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
