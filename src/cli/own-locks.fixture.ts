/**
 * Tells end-to-end tests how to run the starters. The project's CI script builds them into a cache
 * folder beforehand.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { cacheFolder } from '../servers/runtime/programs.ts';

export const ownLocks = (): string => cacheFolder('own-locks');

export interface StarterLock {
  readonly isBuilt: boolean;
  /** The arguments of `run` that name the lock. */
  readonly words: readonly string[];
  readonly env: Readonly<Record<string, string>>;
}

/** JVM options. Without them, the JIT compiler uses most of the time of a short run. */
const SHORT_LIVED = ['-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC'];

const pathIn = (language: string, ...path: readonly string[]): string =>
  join(ownLocks(), language, ...path);

export type StarterName =
  | 'python'
  | 'node'
  | 'module'
  | 'shell'
  | 'go'
  | 'java'
  | 'queue'
  | 'etcd'
  | 'cluster'
  | 'postgres'
  | 'zookeeper'
  | 'consul'
  | 'leader-election'
  | 'leader-election-python'
  | 'php'
  | 'predis'
  | 'semaphore'
  | 'curator'
  | 'read-write'
  | 'reentrant'
  | 'election'
  | 'once-per'
  | 'wallet';

export const ownLock = (language: StarterName): StarterLock => {
  const java = (main: string): string[] => [
    '--',
    'java',
    ...SHORT_LIVED,
    '-cp',
    `${pathIn(language, 'target', 'classes')}:${pathIn(language, 'target', 'dependency', '*')}`,
    main,
  ];
  const command = {
    python: ['--', 'python3', pathIn(language, 'worker.py')],
    node: ['--', 'node', pathIn(language, 'worker.mjs')],
    queue: ['--', 'node', pathIn(language, 'worker.mjs')],
    module: ['--lock', pathIn(language, 'lock.mjs')],
    php: ['--', 'php', pathIn(language, 'worker.php')],
    predis: ['--', 'php', pathIn(language, 'worker.php')],
    shell: ['--', pathIn(language, 'worker.sh')],
    consul: ['--', pathIn(language, 'worker.sh')],
    cluster: ['--', 'python3', pathIn(language, 'worker.py')],
    postgres: ['--', 'python3', pathIn(language, 'worker.py')],
    zookeeper: ['--', 'python3', pathIn(language, 'kazoo_worker.py')],
    go: ['--', pathIn(language, 'worker')],
    etcd: ['--', pathIn(language, 'worker')],
    'leader-election': ['--', pathIn(language, 'worker')],
    'leader-election-python': ['--', 'python3', pathIn(language, 'worker.py')],
    java: java('Worker'),
    semaphore: ['--lock', pathIn(language, 'lock.mjs')],
    curator: java('Worker'),
    'read-write': java('ReadWrite'),
    reentrant: ['--reentrant', ...java('Reentrant')],
    election: ['--', pathIn(language, 'worker')],
    'once-per': ['--once-per', '3s', ...java('Worker')],
    // Its configuration file has the command.
    wallet: [],
  }[language];
  return {
    isBuilt: existsSync(pathIn(language)),
    words: command,
    env: { PYTHONPATH: pathIn(language, 'lib') },
  };
};
