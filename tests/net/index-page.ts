/** index.md says what each history in custom/ and mended/ shows. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { NET } from './histories.ts';

const PATH = join(NET, 'index.md');

const HEADING = '# What each history shows\n';

export const readIndex = (): Map<string, string> => {
  const entries = readFileSync(PATH, 'utf8').matchAll(/^- `(.+?)`: (.+)$/gm);
  return new Map([...entries].map(([, name = '', description = '']) => [name, description]));
};

export const addToIndex = (name: string, description: string): void => {
  const entries = [...readIndex().set(name, description)].map(
    ([history, shows]) => `- \`${history}\`: ${shows}\n`,
  );
  writeFileSync(PATH, `${HEADING}\n${entries.sort().join('')}`);
};
