/** The rows of `docs/results/performance.md`: what each one tests, and how it is set up. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { shellWords } from '../../src/model/shell-words.ts';
import { BOX_OFFICE } from '../classic-bugs/data/rows.ts';
import { CACHE } from '../harness/build-worker.ts';
import { buildRental } from '../harness/compose-project.ts';
import { pythonStarter, queueWorker } from '../harness/usual-programs.ts';
import { shopArguments } from '../requests/shop-arguments.ts';

export interface Prepared extends Partial<AsyncDisposable> {
  /** The words after `redlock-chaos test`. */
  readonly args: readonly string[];
  readonly cwd?: string;
}

export interface Subject {
  readonly name: string;
  readonly title: string;
  /** The bug that it is known to have. */
  readonly bug?: string;
  /** The form of the box office, if `curl` is to be compared. */
  readonly form?: string;
  /** Installs and builds what the test needs, before the clock starts. */
  readonly prepare: () => Prepared | Promise<Prepared>;
}

const LOCAL = ['--infra', 'local'];

/** The test gets the request, and no invariant. */
const boxOffice = (form: string, title: string, bug?: string): Subject => ({
  name: form,
  title,
  ...(bug && { bug }),
  form,
  prepare: () => ({
    args: [
      ...[...LOCAL, '--on', 'single', '--data', 'postgresql', '--request', 'POST /buy'],
      ...['--setup', shellWords(['node', BOX_OFFICE, 'migrate']), '--', 'node', BOX_OFFICE, form],
    ],
  }),
});

const composeProject = async (): Promise<Prepared> => {
  const cwd = join(CACHE, 'performance', 'rental');
  rmSync(cwd, { recursive: true, force: true });
  return { ...(await buildRental(cwd)), args: ['--env', 'FORM=careless'], cwd };
};

export const SUBJECTS: readonly Subject[] = [
  boxOffice(
    'voucher-unlocked',
    'A service without a lock',
    'It checks for a row, and then inserts it',
  ),
  boxOffice('wrong-key', 'A service with a lock', 'Each instance locks a different key'),
  boxOffice(
    'release-before-commit',
    'A service with a lock',
    'It releases the lock before it commits',
  ),
  boxOffice('plain-lock', 'A service with a lock', 'It still writes if its lock has expired'),
  boxOffice(
    'no-transaction',
    'A service without a transaction',
    'A crash can separate its two writes',
  ),
  boxOffice('for-update', 'A service with `FOR UPDATE`'),
  {
    name: 'ten-requests',
    title: 'A service with ten requests, 100 tables and 10,000 rows',
    prepare: () => ({ args: shopArguments(100) }),
  },
  {
    name: 'compose',
    title: 'A compose project with a web service, a worker and two invariants',
    bug: 'It has three bugs, which need a crash or a pause',
    prepare: composeProject,
  },
  {
    name: 'lock',
    title: 'The lock of `init python`, on one Redis',
    prepare: () => ({ args: [...LOCAL, ...pythonStarter()] }),
  },
  {
    name: 'worker',
    title: 'A BullMQ worker, on Redis with Sentinel',
    prepare: () => ({ args: [...LOCAL, ...queueWorker()] }),
  },
];
