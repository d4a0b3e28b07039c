/**
 * Files that a server sees instead of this machine's own, so that it can resolve the names of the
 * other servers. A hosts file alone is not enough: if the machine uses a resolver
 * (systemd-resolved, nscd), that has read the machine's hosts file.
 */
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** Mounts the file `from` over `at`. */
export interface FileMount {
  readonly from: string;
  readonly at: string;
}

const SOURCES = '/etc/nsswitch.conf';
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
    { from: sources, at: SOURCES },
    { from: emptyFolder, at: NSCD },
  ].filter(({ at }) => existsSync(at));
};

/** The hosts file of one network namespace. */
export const hostsMount = (file: string, lines: readonly string[]): FileMount => {
  writeFileSync(file, `${lines.join('\n')}\n`);
  return { from: file, at: '/etc/hosts' };
};
