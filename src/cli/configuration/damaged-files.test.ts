import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { readJson } from '../../model/user-file.ts';
import { loadScenarios } from '../../run/planning/scenario-file/load-scenario.ts';
import { readComposeFile } from '../../servers/runtime/compose/file.ts';
import { composeComplaint } from '../../servers/runtime/stack/env-files.ts';
import { withBodyRead } from '../../workloads/data/service/clients/body-file.ts';
import { readBaseline, writeBaseline } from '../baseline/baseline-file.ts';
import { openBaseline } from '../baseline/use-baseline.ts';
import { useWorkingFolder } from '../working-folder.fixture.ts';
import { readConfiguration } from './read-configuration.ts';

useWorkingFolder();

const FILE = 'redlock-chaos.yaml';
const CONFLICT = '<<<<<<< HEAD\n  "a": 1\n=======\n  "a": 2\n>>>>>>> main\n';

describe.each<[string, () => Promise<unknown>]>([
  ['a configuration', async () => readConfiguration([])],
  ['a scenario', () => loadScenarios(FILE)],
  ['a baseline', async () => readBaseline(FILE)],
  ['a topology', async () => readComposeFile(FILE)],
  ['a compose file', async () => Promise.reject(composeComplaint([FILE], 'yaml: bad'))],
])('%s', (_, read) => {
  it.each([
    [`env:\n${CONFLICT}`, 'merge conflict'],
    ['\n```yaml\non: single\n```\n', 'Markdown'],
    ['env:\r\n\tA: b\r\n', 'a tab'],
    ['env:\n\u00a0\u00a0A: b\n', 'a no-break space'],
    ['# a\u00a0b\non:\u00a0single\nseed: 1\n', 'a no-break space'],
  ])('names the cause and the line in %j', async (text, cause) => {
    writeFileSync(FILE, text);
    await expect(read()).rejects.toThrow(new RegExp(`^${FILE}:2:\\d+: .*${cause}`));
  });

  it('does not blame characters that are a part of a text', async () => {
    writeFileSync(FILE, 'wrong: 5\u00a0km\nsetup: |\n  a\n  \tb\n  \u00a0c\n  =======\n');
    await expect(read()).rejects.not.toThrow(/no-break|a tab|conflict/);
  });

  it('is not a folder', async () => {
    mkdirSync(FILE);
    await expect(read()).rejects.toMatchObject({
      exitCode: 64,
      message: expect.stringContaining('it is a folder'),
    });
  });
});

it.each([
  [`{\n${CONFLICT}}`, /a.json:2:1: .*merge conflict/],
  ['{\t"a": "\u00a0",\n\u00a0"b": 1}', /a.json:2:1: a no-break space/],
])('names the cause and the line in the JSON %j', (text, message) => {
  writeFileSync('a.json', text);
  expect(() => readJson('a.json')).toThrow(message);
  const request = { method: 'POST', path: '/', headers: {}, bodyFile: 'a.json' };
  expect(() => withBodyRead('buy', request)).toThrow(message);
});

describe('an update of a baseline', () => {
  const TEXT = '# Größe\nversion: 2\naccepted: []\n';

  it.each([
    ['CRLF', Buffer.from(TEXT.replaceAll('\n', '\r\n'))],
    ['a byte order mark', Buffer.from(`\ufeff${TEXT}`)],
    ['UTF-16LE', Buffer.from(`\ufeff${TEXT}`, 'utf16le')],
    ['UTF-16BE', Buffer.from(`\ufeff${TEXT}`, 'utf16le').swap16()],
  ])('keeps %s', (_, bytes) => {
    writeFileSync('known.yaml', bytes);
    writeBaseline('known.yaml', [], []);
    expect(readFileSync('known.yaml')).toEqual(bytes);
  });

  it('is refused before the test if it would lose characters, while reading still works', () => {
    writeFileSync('known.yaml', `\n${TEXT}`, 'latin1');
    const message = /line 2 is not in UTF-8/;
    expect(() => openBaseline({ baseline: 'known.yaml', updateBaseline: true })).toThrow(message);
    expect(() => writeBaseline('known.yaml', [], [])).toThrow(message);
    expect(readBaseline('known.yaml')).toEqual([]);
  });

  it('is refused before the test if the file cannot be created', () => {
    writeFileSync('file', '');
    expect(() => openBaseline({ baseline: 'file/a/b.yaml', updateBaseline: true })).toThrow(
      'a part of its path is a file',
    );
  });
});
