/** `--open`, with a program in the place of the desktop's. */
// @module-tag nightly
// @sample opens the page
import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { afterAll, expect, it, vi } from 'vitest';
import { RECORDED } from '../../report/recorded.fixture.ts';
import { RunningCommand } from '../command.fixture.ts';

const bin = mkdtempSync(join(tmpdir(), 'rlc-test-'));
afterAll(() => rmSync(bin, { recursive: true }));

const opened = join(bin, 'opened');
const DESKTOP = {
  CI: '',
  SSH_CONNECTION: '',
  DISPLAY: ':0',
  PATH: `${bin}${delimiter}${process.env['PATH']}`,
};

it.runIf(process.platform === 'linux')('opens the page that it has written', async () => {
  writeFileSync(join(bin, 'xdg-open'), `#!/bin/sh\necho "$1" >'${opened}'\n`);
  chmodSync(join(bin, 'xdg-open'), 0o755);
  using command = new RunningCommand(['report', RECORDED, '--open'], DESKTOP);
  const file = join(command.folder, '.redlock-chaos', 'report.html');
  expect(await command.finished).toEqual({
    code: 0,
    stdout: '',
    stderr: `redlock-chaos: Opened ${file}\n`,
  });
  expect(readFileSync(file, 'utf8')).toMatch(/^<!doctype html>/);
  await vi.waitFor(() => expect(readFileSync(opened, 'utf8')).toBe(`${file}\n`), 10_000);
});

it.each([{ CI: 'true' }, { SSH_CONNECTION: '10.0.0.1 50000 10.0.0.2 22' }])(
  'says the path where nobody would see it: %j',
  async (env) => {
    using command = new RunningCommand(
      ['report', RECORDED, '--report', 'html=out/page.html', '--open'],
      { ...DESKTOP, ...env },
    );
    const file = join(command.folder, 'out', 'page.html');
    expect(await command.finished).toEqual({
      code: 0,
      stdout: '',
      stderr: `redlock-chaos: There is no browser here. The report is in ${file}\n`,
    });
  },
);
