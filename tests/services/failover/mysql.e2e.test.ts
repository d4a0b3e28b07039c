// @module-tag nightly
// @sample is demoted
/** MySQL gets the three questions of a failover. These tests run on MariaDB. */
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { shellWords } from '../../../src/model/shell-words.ts';
import { lookForProgram } from '../../../src/servers/runtime/programs.ts';
import { failoverAnswerOf } from './failover-answer.fixture.ts';
import { ORDER, testRecovery } from './test-recovery.fixture.ts';

const LIMIT = { timeout: 300_000 };
const BANK = join(import.meta.dirname, 'bank.mjs');
const SETUP = ['--setup', shellWords(['node', BANK, 'migrate'])];

describe.skipIf(!lookForProgram('mariadbd'))('MySQL (it needs mariadbd)', () => {
  it('is demoted under the open connections of a pool', LIMIT, async () => {
    const options = [...SETUP, ...ORDER];
    const { code, outcomes, story } = await testRecovery('mysql', options, 'bank.mjs defaults', [
      'demoted',
    ]);
    expect(outcomes, story).toEqual({ demoted: 'unprepared' });
    expect(story).toContain('1290');
    expect(code).toBe(2);
  });

  it('lets a pool recover that leaves the read-only server of --data', LIMIT, async () => {
    const options = [...SETUP, ...ORDER, '--data', 'mysql'];
    const { code, outcomes, story } = await testRecovery('single', options, 'bank.mjs reconnects', [
      'demoted-data',
    ]);
    expect(outcomes, story).toEqual({ 'demoted-data': 'recovered' });
    expect(code).toBe(0);
  });

  it('loses a GET_LOCK, and a commit if its replica may lag', LIMIT, async () => {
    const options = ['--on', 'mysql', '--request', 'POST /withdrawals'];
    const lagging = ['--only', 'failover/lagging-standby'];
    expect(await failoverAnswerOf(BANK, 'migrate', ...options, ...lagging)).toMatchObject({
      code: 1,
      bugs: ['data:stale-holder'],
      faults: { 'lost-write': { lost: 1 } },
    });
  });
});
