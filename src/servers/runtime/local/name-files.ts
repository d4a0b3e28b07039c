/**
 * Lets servers in local mode resolve the names of the other servers. Each runs in a mount namespace
 * in which the files made here are mounted over the machine's own.
 *
 * A hosts file alone is not enough, since a resolver of the machine (systemd-resolved, nscd) would
 * answer from the machine's hosts file. So nsswitch.conf is replaced too, and the socket of nscd is
 * hidden.
 */
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** Mounts the file `from` over `at`. */
export interface FileMount {
  readonly from: string;
  readonly at: string;
}

const NSSWITCH = '/etc/nsswitch.conf';
/** The socket folder of nscd. */
const NSCD = '/var/run/nscd';

/**
 * The mounts that all network namespaces share. Paths that this machine does not have need no
 * mount.
 */
export const makeNameMounts = (folder: string): FileMount[] => {
  const sources = join(folder, 'nsswitch.conf');
  const emptyFolder = join(folder, 'no-nscd');
  writeFileSync(sources, 'hosts: files\n');
  mkdirSync(emptyFolder);
  return [
    { from: sources, at: NSSWITCH },
    { from: emptyFolder, at: NSCD },
  ].filter(({ at }) => existsSync(at));
};

/** The hosts file of one network namespace. */
export const hostsMount = (file: string, lines: readonly string[]): FileMount => {
  writeFileSync(file, `${lines.join('\n')}\n`);
  return { from: file, at: '/etc/hosts' };
};
