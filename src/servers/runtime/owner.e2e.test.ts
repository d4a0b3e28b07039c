/** Where /proc hides other users' processes, a live owner among them is not taken for dead. */
import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';

const LOOK = `
const { ownerState, thisOwner } = await import(process.argv[1]);
const here = thisOwner().replace(/\\d+-\\w+$/, '');
console.log([process.argv[2], '99999-1'].map((process) => ownerState(here + process)).join());`;

/**
 * The shell is root's and alive, and nobody looks for it; with the right to read files, for ours
 * may be in root's home. In a PID namespace of its own, so that nothing of this machine's /proc is
 * changed.
 */
const AS_NOBODY = `
mount -o remount,hidepid=2 /proc
setpriv --reuid 65534 --regid 65534 --clear-groups --inh-caps +dac_read_search --ambient-caps +dac_read_search \\
  "$1" --input-type=module --eval "$2" "$3" "$$-$(cut -d ' ' -f 22 /proc/$$/stat)"
exit`;

it.skipIf(process.getuid?.() !== 0)('is not known to be dead', () => {
  const owner = new URL('./owner.ts', import.meta.url).pathname;
  const words = [
    '--mount',
    '--pid',
    '--fork',
    '--mount-proc',
    'sh',
    '-c',
    AS_NOBODY,
    'sh',
    process.execPath,
    LOOK,
    owner,
  ];
  expect(execFileSync('unshare', words, { encoding: 'utf8' }).trim()).toBe('unknown,dead');
});
