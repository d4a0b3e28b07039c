/**
 * Starts a program with an /etc/hosts of its own, in a private mount namespace. A run uses this to
 * make a server's host name lead to our proxy for the program under test, without changing the
 * machine's file. Everything else looks to the program as it does outside.
 */

import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { succeeds } from '../../model/deadline.ts';
import { lookForProgram } from './programs.ts';

/**
 * A shell script that mounts the hosts file whose content is in `$0`, and then runs its arguments.
 * The files are on a tmpfs that ends with the program. The machine's resolver (systemd-resolved,
 * nscd) has read the machine's hosts file, so the script also keeps it from being asked first.
 */
const MOUNT_SCRIPT = `set -e
mount -n -t tmpfs hosts /tmp
printf '%s\\n' "$0" >/tmp/hosts
mount -n --bind /tmp/hosts /etc/hosts
if [ -e /etc/nsswitch.conf ]; then
  sed 's/^hosts:/& files /' /etc/nsswitch.conf >/tmp/sources
  mount -n --bind /tmp/sources /etc/nsswitch.conf
fi
[ ! -d /var/run/nscd ] || mount -n -t tmpfs nscd /var/run/nscd
umount -n /tmp
exec "$@"`;

/**
 * The content of a hosts file in which `hosts`, a map from names to addresses, replaces what
 * `original` says of these names.
 */
export const hostsFileWith = (original: string, hosts: ReadonlyMap<string, string>): string => {
  const replaced = new Set([...hosts.keys()].map((name) => name.toLowerCase()));
  const otherLines = original
    .split('\n')
    .map((line) =>
      (line.replace(/#.*/, '').match(/\S+/g) ?? []).filter(
        (word) => !replaced.has(word.toLowerCase()),
      ),
    )
    // Lists of blocked hosts (0.0.0.0) are dropped, since they may be longer than an argument can
    // be.
    .filter(([address, name]) => name !== undefined && address !== '0.0.0.0');
  return [...[...hosts].map(([name, address]) => [address, name]), ...otherLines]
    .map((words) => words.join(' '))
    .join('\n');
};

/**
 * Wraps a command so that it sees this content as /etc/hosts. The program keeps the process id and
 * the user. A user other than root becomes root in a user namespace for the mounts, and is then
 * mapped back.
 */
export const withHostsFile = (
  content: string,
  command: readonly string[],
): readonly [string, ...string[]] => {
  const user = process.getuid?.();
  const group = process.getgid?.();
  // bash is preferred, since dash would drop environment variables with names such as
  // `spring.profiles`.
  const mount = [lookForProgram('bash') ?? '/bin/sh', '-c', MOUNT_SCRIPT, content];
  return user === 0
    ? ['unshare', '--mount', ...mount, ...command]
    : [
        'unshare',
        '--mount',
        '--map-root-user',
        ...mount,
        'unshare',
        `--map-user=${user}`,
        `--map-group=${group}`,
        '--',
        ...command,
      ];
};

/** Tries whether this machine allows the namespaces and mounts. */
export const canReplaceHostsFile = (): Promise<boolean> => {
  const [program, ...words] = withHostsFile('', ['true']);
  // Node.js uses sockets for a child's standard streams. Without SHLVL, bash takes those for a sign
  // of a remote login, and runs ~/.bashrc.
  return succeeds(promisify(execFile)(program, words, { env: { ...process.env, SHLVL: '1' } }));
};
