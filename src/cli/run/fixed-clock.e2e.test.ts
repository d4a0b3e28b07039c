import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { expect, it } from 'vitest';
import { FIXED_CLOCK } from '../../model/fixed-clock.ts';
import { findProgram } from '../../servers/runtime/programs.ts';
import { RunningCommand } from '../command.fixture.ts';

it('skips the clock jump of a server that loads no library, and names its version', async () => {
  using programs = mkdtempDisposableSync(join(tmpdir(), 'rlc-test-'));
  const script = `#!/bin/sh\nunset LD_PRELOAD\nexec '${findProgram('redis-server')}' "$@"\n`;
  writeFileSync(join(programs.path, 'redis-server'), script, { mode: 0o755 });
  using command = new RunningCommand(
    'run baseline,clock-jump --lock single --infra local --retries 0 --json'.split(' '),
    { PATH: `${programs.path}${delimiter}${process.env['PATH']}` },
  );
  const { code, stdout, stderr } = await command.finished;
  expect(code, stderr).toBe(0);
  expect(JSON.parse(stdout)).toMatchObject({
    runs: [{ scenario: 'baseline', serverVersions: [expect.stringMatching(/^\w+ \d+\.\d+/)] }],
    skipped: [{ scenario: 'clock-jump', reason: FIXED_CLOCK }],
  });
});
