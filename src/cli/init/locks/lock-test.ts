/** What `init` proposes for a lock: a program in a new folder, and the options that run it. */
import { readFileSync } from 'node:fs';
import type { TopologyKind } from '../../../model/topology.ts';
import { starterFile } from '../../../servers/runtime/package-root.ts';
import type { ProjectFiles } from '../../../testbed/project-files.ts';
import type { Setting } from '../proposal.ts';
import type { Toolchain } from './toolchains.ts';

export interface LockTest {
  /** A new folder, from the project's folder. */
  readonly folder: string;
  /** The text of each file in it, by name. */
  readonly files: Readonly<Record<string, string>>;
  readonly settings: readonly Setting[];
  readonly findings: readonly string[];
  /** What the user must do before the program can run. */
  readonly todo: readonly string[];
  readonly canFailOver: boolean;
}

export const FOLDER = 'lock-test';

const SERVERS: Partial<Record<TopologyKind, string>> = {
  independent:
    'The test starts five independent Redis nodes, which is what Redlock is meant for.\nIf your production gives it only one Redis, add --on managed to test that.',
  managed: 'The test starts a Redis with a replica behind one address, as a hosted Redis has.',
  sentinel: 'The test starts three Redis and three sentinels.',
  cluster: 'The test starts a Redis Cluster of three primaries and their replicas.',
  postgresql: 'The test starts a PostgreSQL with a standby.',
  etcd: 'The test starts three members of etcd.',
  zookeeper: 'The test starts three ZooKeeper servers.',
  consul: 'The test starts three Consul servers.',
  kubernetes: 'The test starts an API server of Kubernetes.',
};

export const freeFolderIn = (files: ProjectFiles): string => {
  let name = FOLDER;
  for (let number = 2; files.has(name); number++) name = `${FOLDER}-${number}`;
  return name;
};

export const starterText = ({ folder }: Toolchain, name: string): string =>
  readFileSync(starterFile(`libraries/${folder}`, name), 'utf8');

export const commandSetting = (words: readonly string[], comment: string): Setting => ({
  key: 'command',
  // The file reads no quotes in a command, so it takes a list for words that need them.
  value: words.some((word) => /[\s"'\\]/.test(word)) ? words : words.join(' '),
  comment,
});

export const serversSetting = (on: TopologyKind): Setting => ({
  key: 'on',
  value: on,
  comment: SERVERS[on] ?? '',
});
