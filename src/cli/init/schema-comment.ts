/** The first line of a new configuration file, which leads an editor to its JSON schema. */
import { existsSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { pathToFileURL } from 'node:url';
import { configurationSchemaPath } from '../../servers/runtime/package-root.ts';

const INSTALLED = 'node_modules/redlock-chaos/docs/configuration.schema.json';

/** Searches as Node does for a package, since a workspace installs it in a parent folder. */
const installedSchema = (folder: string): string | undefined => {
  if (existsSync(join(folder, INSTALLED))) return join(folder, INSTALLED);
  return folder === dirname(folder) ? undefined : installedSchema(dirname(folder));
};

/**
 * Prefers the project's own installation, whose relative path also holds on a colleague's machine.
 * Otherwise it names the running package by a URL, because a space would end a path there.
 */
export const schemaComment = (folder = process.cwd()): string => {
  const installed = installedSchema(folder);
  const location = installed
    ? relative(folder, installed).replace(/^(?!\.)/, './')
    : pathToFileURL(configurationSchemaPath()).href;
  return `# yaml-language-server: $schema=${location}\n`;
};
