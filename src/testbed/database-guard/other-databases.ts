/**
 * Protects the user's own databases across all runs of one command. When a guard has refused
 * something in one run, this ends all runs. Where the database guard cannot run, this asks the user
 * once whether the application leaves the databases in the project's settings alone.
 */

import { once } from 'node:events';
import { appendFileSync, existsSync, mkdirSync, readFileSync } from 'node:fs';
import { connect } from 'node:net';
import { dirname, join } from 'node:path';
import { abortedAfter } from '../../model/deadline.ts';
import { BypassError } from '../../model/errors.ts';
import { list } from '../../model/phrases.ts';
import { RUNS } from '../../model/runs-folder.ts';
import { shellWords } from '../../model/shell-words.ts';
import type { Millis } from '../../model/time.ts';
import {
  addressInWords,
  anyLeadsTo,
  type DatabaseAddress,
  type Destination,
  destinationsOf,
  isLocalhost,
} from './database-address.ts';
import {
  type ProjectDatabase,
  projectDatabaseInWords,
  projectDatabases,
} from './project-databases.ts';
import { databasesInSettings } from './settings-patterns.ts';

/** The file with the databases that the user has confirmed as unused, one address on each line. */
const UNUSED_DATABASES_FILE = join(RUNS, 'unused-databases.txt');
const CONNECT_LIMIT: Millis = 2_000;

export interface OtherDatabasesOptions {
  /** Resolves to undefined if there is no terminal to ask in. */
  readonly ask?: (question: string) => Promise<boolean | undefined>;
  readonly say?: (line: string) => void;
}

/** What a run is about to start without a guard. */
export interface UnguardedStart {
  /** A clause, such as `this is not Linux`. */
  readonly reason: string;
  readonly commands: readonly string[];
  /**
   * Whether the project's code runs on this machine, so that its settings matter. False if the
   * application runs in containers, which can reach nothing outside the test.
   */
  readonly runsProject: boolean;
  /** The databases that the user has allowed, or has passed to the test. */
  readonly allowed: readonly DatabaseAddress[];
  readonly hasSqlServer: boolean;
  /** How to lead the application to the test's database, as a sentence. */
  readonly advice: string;
}

/** Only a server on this machine is probed. One on another machine is assumed to exist. */
const mayExist = async (destination: Destination): Promise<boolean> => {
  if ('path' in destination) return existsSync(destination.path);
  if (!isLocalhost(destination.host)) return true;
  const socket = connect(destination);
  const connected = once(socket, 'connect', { signal: abortedAfter(CONNECT_LIMIT) });
  return await connected.then(Boolean, () => false).finally(() => socket.destroy());
};

const isAtRisk = async (
  address: DatabaseAddress,
  allowed: readonly DatabaseAddress[],
): Promise<boolean> => {
  const destinations = await destinationsOf(address);
  const risks = destinations.map(
    async (destination) => !(await anyLeadsTo(allowed, destination)) && mayExist(destination),
  );
  return (await Promise.all(risks)).includes(true);
};

const databasesConfirmedUnused = (): string[] =>
  existsSync(UNUSED_DATABASES_FILE)
    ? readFileSync(UNUSED_DATABASES_FILE, 'utf8').split(/\r?\n/)
    : [];

export class OtherDatabases {
  readonly #options: OtherDatabasesOptions;
  readonly #stop = new AbortController();
  /** Aborts when a connection or a Docker command has been refused. No run may go on then. */
  readonly signal = this.#stop.signal;
  #agreement: Promise<void> | undefined;

  constructor(options: OtherDatabasesOptions = {}) {
    this.#options = options;
  }

  endCommand(error: BypassError): void {
    this.#stop.abort(error);
  }

  /**
   * If the project's settings name another database that exists, asks the user to confirm that it
   * is unused. Later calls get the result of the first.
   * @throws BypassError unless the user agrees
   */
  agreeOn(start: UnguardedStart): Promise<void> {
    this.#agreement ??= this.#ask(start);
    return this.#agreement;
  }

  async #databasesAtRisk(start: UnguardedStart): Promise<ProjectDatabase[]> {
    const answered = databasesConfirmedUnused();
    const named = [
      ...(start.runsProject ? projectDatabases() : []),
      ...start.commands
        .flatMap(databasesInSettings)
        .map((address) => ({ address, file: 'your command' })),
    ]
      // Without an SQL server in the test, a SQLite file is how the application keeps its data.
      .filter(({ isSqlite }: ProjectDatabase) => start.hasSqlServer || !isSqlite)
      .filter(({ address }) => !answered.includes(addressInWords(address)));
    const risks = await Promise.all(named.map(({ address }) => isAtRisk(address, start.allowed)));
    return named.filter((_, index) => risks[index]);
  }

  async #ask(start: UnguardedStart): Promise<void> {
    const { ask, say } = this.#options;
    const cannotStop = `the test cannot stop a connection to another database, because ${start.reason}`;
    const found = await this.#databasesAtRisk(start);
    if (found.length === 0) {
      // Only Linux gets this warning. Other systems never have a guard, as the manual says.
      if (process.platform === 'linux') say?.(`Take care: ${cannotStop}.`);
      return;
    }
    const addresses = found.map(({ address }) => addressInWords(address));
    const warning = `your project names ${list(found.map(projectDatabaseInWords))}, and ${cannotStop}`;
    const agreed = await ask?.(
      `Take care: ${warning}.\nIf your application uses such a database, the test will migrate and fill it. ${start.advice}\nAre you sure that it uses none of them? If you answer yes, the test notes that in ${UNUSED_DATABASES_FILE}, and does not ask again.`,
    );
    if (!agreed) {
      const options = shellWords(addresses.flatMap((address) => ['--allow-database', address]));
      throw new BypassError(warning, {
        hint: `${start.advice} If you have checked that, or if the test may change that database, add ${options}.`,
      });
    }
    mkdirSync(dirname(UNUSED_DATABASES_FILE), { recursive: true });
    appendFileSync(UNUSED_DATABASES_FILE, `${addresses.join('\n')}\n`);
  }
}
