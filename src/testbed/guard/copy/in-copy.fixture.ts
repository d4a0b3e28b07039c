/**
 * A program that runs a shell script in a copy, keeps its changes, and prints what it has seen. It
 * is a process of its own, so that a test can start it as another user.
 *
 *     node in-copy.fixture.ts SCRIPT [FOLDER_TO_ALLOW...]
 */
import { spawnSync } from 'node:child_process';
import { readdirSync, rmSync } from 'node:fs';
import { makeTempFolder } from '../../../servers/runtime/temp-folder.ts';
import { realPathOf } from '../address.ts';
import { PrivateCopy } from './private-copy.ts';

const [script = '', ...writable] = process.argv.slice(2);
const variables = { HOME: String(process.env['HOME']) };
const opened = await PrivateCopy.open({
  allowed: [],
  writable: writable.map(realPathOf),
  variables,
});
if (!(opened instanceof PrivateCopy)) throw new Error(opened.obstacle);
await using copy = opened;
// A run makes its folders after the copy.
const ofRun = makeTempFolder('redlock-chaos-0c0c0c');
const [program, ...words] = copy.command;
const { stdout, stderr } = spawnSync(program, [...words, 'sh', '-c', script], {
  encoding: 'utf8',
  env: { ...process.env, LC_ALL: 'C', RUN: ofRun },
});
const inRun = readdirSync(ofRun);
rmSync(ofRun, { recursive: true });
const { changedFiles, errors } = await copy.keepChanges();
process.stdout.write(
  JSON.stringify({ stdout, stderr, inRun, changedFiles, errors: errors.map(String) }),
);
