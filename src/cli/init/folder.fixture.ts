/** Gives a test of `init` a project to look at. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';

export type Files = Readonly<Record<string, string>>;

/** Writes these files into the working folder. */
export const writeProject = (files: Files): void => {
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text);
  }
};

export const MANAGE_PY = 'from django.core.management import execute_from_command_line';

export const packageJson = (scripts: object, ...libraries: string[]): string =>
  JSON.stringify({
    scripts,
    dependencies: Object.fromEntries(libraries.map((name) => [name, '*'])),
  });
