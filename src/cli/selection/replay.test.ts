import { cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import { result } from '../../report/result.fixture.ts';
import { DEFAULTS } from '../run-flags.ts';
import { writeLastCommand } from '../stored-runs/last-command.ts';
import { useWorkingFolder } from '../working-folder.fixture.ts';
import { selectReplay, serverOptionOf } from './replay.ts';

useWorkingFolder();

const STORY = {
  workload: { contenders: 2, ttl: 1_000, hold: [1, 2], think: [1, 2], retry: [1, 2] },
  steps: [],
  expect: { kind: 'any' },
};
const SCENARIO = {
  name: 'mine',
  sentence: 'One.',
  story: 'Two.',
  sources: [],
  locks: ['single'],
  stories: { single: STORY },
};

const recipeOf = (seed: string) => ({
  recipe: 1,
  version: '0.1.0',
  infra: 'local',
  seed,
  lock: 'single',
  lockOptions: {},
  scenario: SCENARIO,
});

/** The last command made these runs, each with its name as its seed. */
const made = (...seeds: readonly string[]): void => {
  for (const seed of seeds) {
    const folder = join('.redlock-chaos', seed);
    mkdirSync(folder, { recursive: true });
    writeFileSync(join(folder, 'run.json'), JSON.stringify(recipeOf(seed)));
  }
  writeLastCommand([], DEFAULTS, {
    seed: 'x',
    runs: seeds.map((folder) => result({ folder })),
    skipped: [],
    say: () => {},
  });
};

const seedsOf = (run: string): string[] =>
  selectReplay(run, DEFAULTS).cells.map(({ seed }) => seed);

beforeEach(() => made('one'));

it('repeats the last run, unless a folder is called last', () => {
  expect(seedsOf('last')).toEqual(['one']);
  made('two');
  expect(seedsOf('last')).toEqual(['two']);
  cpSync(join('.redlock-chaos', 'one'), 'last', { recursive: true });
  expect(seedsOf('last')).toEqual(['one']);
});

it('asks for a --topology-file whose copy has lost a secret', () => {
  made('a');
  const recipe = { ...recipeOf('a'), composeFile: 'docker-compose.yml' };
  writeFileSync('.redlock-chaos/a/run.json', JSON.stringify(recipe));
  writeFileSync('.redlock-chaos/a/docker-compose.yml', 'LICENSE_KEY: [secret-LICENSE_KEY-1]');
  expect(() => selectReplay('last', DEFAULTS)).toThrow('a copy of your file without its secrets');
  expect(selectReplay('last', { ...DEFAULTS, topologyFile: 'own.yml' }).topologyFile).toBe(
    'own.yml',
  );
});

it('lists the last runs where there are several', () => {
  made('one', 'two');
  expect(() => seedsOf('last')).toThrow(
    expect.objectContaining({
      exitCode: 64,
      choices: [join('.redlock-chaos', 'one'), join('.redlock-chaos', 'two')],
    }),
  );
});

describe('--server', () => {
  const SERVER = { ...DEFAULTS, infra: 'external', server: ['127.0.0.1:4222'] } as const;

  /** A run of a lock on a server of any kind. */
  const madeOnServer = (source: object, infra = 'external'): void => {
    const manners = {
      word: 'orders',
      extends: false,
      key: '',
      ownTtl: null,
      sameValue: false,
      fenced: false,
    };
    const recipe = {
      ...recipeOf('other'),
      infra,
      lock: 'mine',
      brought: { source, on: 'other', manners },
      scenario: { ...SCENARIO, locks: ['mine'], stories: { other: STORY } },
    };
    mkdirSync('other');
    writeFileSync(join('other', 'run.json'), JSON.stringify(recipe));
  };

  it('is refused for a run that did not use it', () => {
    expect(() => selectReplay('last', { ...SERVER, env: { URL: '{server}' } })).toThrow(
      /^--server: .* is a run of single/,
    );
  });

  it('must be named again, and passed to a program', () => {
    madeOnServer({ kind: 'program', command: ['./mine'] });
    expect(() => selectReplay('other', DEFAULTS)).toThrow(
      /^other is a run on a server of yours, whose address is not stored/,
    );
    expect(() => selectReplay('other', SERVER)).toThrow(/not told where its server is/);
    expect(
      selectReplay('other', { ...SERVER, env: { URL: '{server}' } }).usersServers?.servers,
    ).toHaveLength(1);
  });

  it('is --stack for a run in Docker', () => {
    madeOnServer({ kind: 'program', command: ['./mine'] }, 'docker');
    expect(serverOptionOf('other', undefined)).toBe('stack');
    expect(() => selectReplay('other', DEFAULTS)).toThrow(
      /^other is a run on a compose file of yours/,
    );
  });

  it('a module gets the address without a variable', () => {
    madeOnServer({ kind: 'module', file: '/lock.mjs' });
    expect(selectReplay('other', SERVER).usersServers?.servers).toHaveLength(1);
  });
});
