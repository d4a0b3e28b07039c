// @module-tag repository
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';

it('lists each image of the compose file with its variable', () => {
  const page = readFileSync('docs/reference/servers.md', 'utf8');
  const images = [...readFileSync('docker-compose.yml', 'utf8').matchAll(/\{(\w+_IMAGE):-(.+)\}/g)];
  const rows = images.map(([, variable, image]) => `| \`${image}\` | \`${variable}\` |`);
  expect(rows).not.toEqual([]);
  expect(rows.filter((row) => !page.includes(row))).toEqual([]);
});
