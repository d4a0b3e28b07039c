/**
 * Completion in the real shells: a line is typed with a Tab in it, and the shell runs what it has
 * become.
 */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { lookForProgram } from '../../servers/runtime/programs.ts';
import { redlockChaos } from '../command.fixture.ts';
import { HAS_TERMINALS, Terminal } from '../terminal.fixture.ts';

const folder = mkdtempSync(join(tmpdir(), 'rlc-test-'));
beforeAll(() => {
  mkdirSync(join(folder, '.redlock-chaos', '1201-0412-failover'), { recursive: true });
  writeFileSync(join(folder, 'my-lock.mjs'), '');
});
afterAll(() => rmSync(folder, { recursive: true }));

interface Shell {
  /** Starts it without the files of its user. */
  readonly start: string;
  /** Loads the script, and has the command print its words. */
  readonly prepare: (script: string) => string;
}

const FUNCTION = `redlock-chaos() { echo "words: $*;"; }`;

const SHELLS: Readonly<Record<string, Shell>> = {
  bash: {
    start: 'bash --norc --noprofile -i',
    prepare: (script) => `source ${script}; ${FUNCTION}`,
  },
  zsh: {
    start: 'zsh -f -i',
    prepare: (script) => `autoload -Uz compinit; compinit -D -u; source ${script}; ${FUNCTION}`,
  },
  fish: {
    start: 'fish --no-config --interactive',
    prepare: (script) => `source ${script}; function redlock-chaos; echo "words: $argv;"; end`,
  },
};

describe.each(Object.entries(SHELLS))('%s', (name, { start, prepare }) => {
  it.runIf(HAS_TERMINALS && lookForProgram(name) !== undefined)(
    'completes commands, options and values',
    async () => {
      const { stdout } = await redlockChaos('completion', name);
      writeFileSync(join(folder, name), stdout);
      using terminal = new Terminal(start, folder);
      const wordsAfter = async (line: string): Promise<string> => {
        terminal.type(`${line}\n`);
        return await terminal.shows(/^words: (.*?);\r?$/m);
      };
      await wordsAfter(`${prepare(join(folder, name))}; redlock-chaos ready`);
      // Behind a finished word, a shell adds a space. Behind a folder, zsh leaves out the slash.
      const completed = async (typed: string): Promise<string> =>
        (await wordsAfter(`redlock-chaos ${typed}\t`)).replace(/\/? *$/, '');
      expect(await completed('compl')).toBe('completion');
      expect(await completed('run --last-f')).toBe('run --last-failed');
      expect(await completed('run planned-f')).toBe('run planned-failover');
      expect(await completed('run --lock sentinel,zook')).toBe('run --lock sentinel,zookeeper');
      expect(await completed('run --lock=postgres-s')).toBe('run --lock=postgres-session');
      expect(await completed('run --lock ./my-')).toBe('run --lock ./my-lock.mjs');
      expect(await completed('run --on sen')).toBe('run --on sentinel');
      expect(await completed('report .redlock-chaos/12')).toBe(
        'report .redlock-chaos/1201-0412-failover',
      );
      expect(await completed('report --report mark')).toBe('report --report markdown');
      expect(await completed('run --report html=my')).toBe('run --report html=my-lock.mjs');
      expect(await completed('run --on single -- my')).toBe('run --on single -- my-lock.mjs');
    },
  );
});
