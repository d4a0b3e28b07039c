/** The starters that `init` writes, as the check has built them. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { cacheFolder } from '../servers/runtime/programs.ts';

export const ownLocks = (): string => cacheFolder('own-locks');

export interface StarterLock {
  /** Whether it has been built on this machine. */
  readonly there: boolean;
  /** The arguments of `run` that name the lock. */
  readonly words: readonly string[];
  readonly env: Readonly<Record<string, string>>;
}

/** Without these, the JIT compiler takes most of a short run. */
const SHORT_LIVED = ['-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC'];

const placeOf = (language: string, ...path: readonly string[]): string =>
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
  | 'once-per';

export const ownLock = (language: StarterName): StarterLock => {
  const java = (main: string): string[] => [
    '--',
    'java',
    ...SHORT_LIVED,
    '-cp',
    `${placeOf(language, 'target', 'classes')}:${placeOf(language, 'target', 'dependency', '*')}`,
    main,
  ];
  const command = {
    python: ['--', 'python3', placeOf(language, 'worker.py')],
    node: ['--', 'node', placeOf(language, 'worker.mjs')],
    queue: ['--', 'node', placeOf(language, 'worker.mjs')],
    module: ['--lock', placeOf(language, 'lock.mjs')],
    php: ['--', 'php', placeOf(language, 'worker.php')],
    predis: ['--', 'php', placeOf(language, 'worker.php')],
    shell: ['--', placeOf(language, 'worker.sh')],
    consul: ['--', placeOf(language, 'worker.sh')],
    cluster: ['--', 'python3', placeOf(language, 'worker.py')],
    postgres: ['--', 'python3', placeOf(language, 'worker.py')],
    zookeeper: ['--', 'python3', placeOf(language, 'worker.py')],
    go: ['--', placeOf(language, 'worker')],
    etcd: ['--', placeOf(language, 'worker')],
    'leader-election': ['--', placeOf(language, 'worker')],
    'leader-election-python': ['--', 'python3', placeOf(language, 'worker.py')],
    java: java('Worker'),
    semaphore: ['--lock', placeOf(language, 'lock.mjs')],
    curator: java('Worker'),
    'read-write': java('ReadWrite'),
    reentrant: ['--reentrant', ...java('Reentrant')],
    election: ['--', placeOf(language, 'worker')],
    'once-per': ['--once-per', '3s', ...java('Worker')],
  }[language];
  return {
    there: existsSync(placeOf(language)),
    words: command,
    env: { PYTHONPATH: placeOf(language, 'lib') },
  };
};

/**
 * They take long to build, and another starter covers their servers. Their tests need the tag
 * `nightly`.
 */
export const NIGHTLY_STARTERS: readonly string[] = [
  'leader-election',
  'go',
  'java',
  'php',
  'predis',
];
