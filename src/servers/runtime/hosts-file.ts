/**
 * Starts a program with host names of its own, in a private mount namespace. Everything else looks
 * to it as it does outside.
 */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { lookForProgram } from './programs.ts';

/**
 * `$0`: the hosts file. The files are on a tmpfs that ends with the program. The machine's resolver
 * (systemd-resolved, nscd) has read the machine's hosts file, so it must not be asked first.
 */
const MOUNT = `set -e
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

/** `hosts`: an address for each name. They replace what `original` says of these names. */
export const hostsFileWith = (original: string, hosts: ReadonlyMap<string, string>): string => {
  const replaced = new Set([...hosts.keys()].map((name) => name.toLowerCase()));
  const otherLines = original
    .split('\n')
    .map((line) =>
      (line.replace(/#.*/, '').match(/\S+/g) ?? []).filter(
        (word) => !replaced.has(word.toLowerCase()),
      ),
    )
    // Lists of blocked hosts may be longer than an argument can be.
    .filter(([address, name]) => name !== undefined && address !== '0.0.0.0');
  return [...[...hosts].map(([name, address]) => [address, name]), ...otherLines]
    .map((words) => words.join(' '))
    .join('\n');
};

/** The program keeps the process id, and its user. */
export const withHostsFile = (
  content: string,
  command: readonly string[],
): readonly [string, ...string[]] => {
  const user = process.getuid?.();
  const group = process.getgid?.();
  // dash would drop variables with names such as `spring.profiles`.
  const mount = [lookForProgram('bash') ?? '/bin/sh', '-c', MOUNT, content];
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

export const canReplaceHostsFile = (): Promise<boolean> => {
  const [program, ...words] = withHostsFile('', ['true']);
  return promisify(execFile)(program, words, { env: { ...process.env, SHLVL: '1' } }).then(
    () => true,
    () => false,
  );
};
