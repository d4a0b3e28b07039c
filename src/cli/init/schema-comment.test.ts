import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { expect, it, vi } from 'vitest';
import { SCENARIOS } from '../../../chaos/catalogue.ts';
import { schemaMistakesIn } from '../configuration/schema.fixture.ts';
import { createProgram } from '../program.ts';
import { STARTERS } from '../starters.ts';
import { useWorkingFolder } from '../working-folder.fixture.ts';
import { writeProject } from './folder.fixture.ts';
import { schemaComment } from './schema-comment.ts';

useWorkingFolder();

const INSTALLED = 'node_modules/redlock-chaos/docs/configuration.schema.json';

const locationIn = (yaml: string): string =>
  /^# yaml-language-server: \$schema=(\S+)\n/.exec(yaml)?.[1] ?? '';

it('names the installed package by a relative path, also from a workspace', () => {
  writeProject({ [INSTALLED]: '{}' });
  mkdirSync('apps/shop', { recursive: true });
  expect(locationIn(schemaComment())).toBe(`./${INSTALLED}`);
  expect(locationIn(schemaComment(resolve('apps/shop')))).toBe(`../../${INSTALLED}`);
});

it('names the running package in a project that has not installed it', () => {
  expect(existsSync(new URL(locationIn(schemaComment())))).toBe(true);
});

const WITH_CONFIGURATION = Object.keys(STARTERS).filter((name) =>
  STARTERS[name]?.files.includes('redlock-chaos.yaml'),
);

it.each([[], ...WITH_CONFIGURATION.map((name) => [name])].map((words) => ({ words })))(
  'begins the file of init $words, which leads to the failover first',
  async ({ words }) => {
    writeProject({ [INSTALLED]: '{}', Procfile: 'web: ./web', Gemfile: 'gem "pg"' });
    using write = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
    await createProgram(SCENARIOS).parseAsync(['init', ...words], { from: 'user' });
    const yaml = readFileSync('redlock-chaos.yaml', 'utf8');
    expect(locationIn(yaml)).toBe(`./${INSTALLED}`);
    expect(schemaMistakesIn(yaml)).toEqual([]);
    expect(/npx redlock-chaos .*/.exec(write.mock.calls.join())?.[0]).toBe(
      'npx redlock-chaos run --scenario failover',
    );
  },
);
