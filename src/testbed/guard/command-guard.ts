/**
 * Protects the user's own databases across all runs of one command. When a guard has refused
 * something in one run, this ends all runs. Where the database guard cannot run, this asks the user
 * once whether the application leaves the databases in the project's settings alone.
 */

import { appendFileSync, existsSync, mkdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { BypassError } from '../../model/errors.ts';
import { list } from '../../model/phrases.ts';
import { RUNS } from '../../model/runs-folder.ts';
import { shellWords } from '../../model/shell-words.ts';
import {
  addressInWords,
  anyLeadsTo,
  type DatabaseAddress,
  type Destination,
  destinationsOf,
  hasMongoPort,
} from './database-address.ts';
import type { Trespass } from './guard-server.ts';
import { mayExist } from './listeners.ts';
import {
  firstMentionsOf,
  mentionsOfRedis,
  type ProjectDatabase,
  projectDatabaseInWords,
  projectDatabases,
} from './project-databases.ts';
import { databasesInSettings } from './settings-patterns.ts';
import { StartOverError } from './start-over.ts';
import { trespassError } from './trespass-error.ts';

/** The file with the databases that the user has confirmed as unused, one address on each line. */
const UNUSED_DATABASES_FILE = join(RUNS, 'unused-databases.txt');

/** The user has let the application use these Redis servers. The list outlasts a new start. */
const agreedRedis: Destination[] = [];

export interface CommandGuardOptions {
  /** Resolves to undefined if there is no terminal to ask in. */
  readonly ask?: (question: string) => Promise<boolean | undefined>;
  /**
   * Asks when the command has ended, and can start over. Absent if there is no terminal, or if the
   * user wants no such question.
   */
  readonly askAfterwards?: ((question: string) => Promise<boolean | undefined>) | undefined;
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
  readonly hasRedis: boolean;
  /** The names of the variables that the application gets from the test. */
  readonly variables: readonly string[];
  /** How to lead the application to each server of the test, as sentences. */
  readonly advice: Readonly<Record<'sql' | 'documents' | 'redis', string>>;
}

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

/** The named databases that exist, unless the user has allowed them, or said that they are unused. */
const databasesAtRisk = async (
  named: readonly ProjectDatabase[],
  allowed: readonly DatabaseAddress[],
): Promise<ProjectDatabase[]> => {
  const answered = databasesConfirmedUnused();
  const open = named.filter(({ address }) => !answered.includes(addressInWords(address)));
  const risks = await Promise.all(open.map(({ address }) => isAtRisk(address, allowed)));
  return open.filter((_, index) => risks[index]);
};

const databasesNamedFor = ({
  runsProject,
  commands,
  hasSqlServer,
}: UnguardedStart): ProjectDatabase[] =>
  [
    ...(runsProject ? projectDatabases() : []),
    ...commands.flatMap(databasesInSettings).map((address) => ({ address, file: 'your command' })),
    // Without an SQL server in the test, a SQLite file is how the application keeps its data.
  ].filter(({ isSqlite }: ProjectDatabase) => hasSqlServer || !isSqlite);

const redisNamedFor = ({ runsProject, variables }: UnguardedStart): ProjectDatabase[] =>
  runsProject ? firstMentionsOf(mentionsOfRedis(variables)) : [];

export class CommandGuard {
  readonly #options: CommandGuardOptions;
  readonly #stop = new AbortController();
  /** Aborts when a connection or a Docker command has been refused. No run may go on then. */
  readonly signal = this.#stop.signal;
  readonly #warnings = new Set<string>();
  #agreement: Promise<void> | undefined;

  constructor(options: CommandGuardOptions = {}) {
    this.#options = options;
  }

  endCommand(error: BypassError): void {
    this.#stop.abort(error);
  }

  /** Prints each warning once, although every run may have it. */
  warn(warning: string): void {
    if (!this.#warnings.has(warning)) this.#options.say?.(warning);
    this.#warnings.add(warning);
  }

  /**
   * Decides on a Redis of the user in a test that has none of its own, and so may rely on that one.
   * The question waits until all runs have ended, since the application's timeouts would otherwise
   * expire while the user reads it.
   * @returns undefined if the application may go on
   */
  async refusalOfRedis(trespass: Trespass, advice: string): Promise<BypassError | undefined> {
    const { by, destination } = trespass;
    const { askAfterwards } = this.#options;
    if (await anyLeadsTo(agreedRedis, destination)) return undefined;
    const address = addressInWords(destination);
    const server = `the Redis at ${address}, which the test did not start`;
    const risk = `The test will change its data, and never restores it. ${advice} If that is intended, add --allow-database ${shellWords([address])}.`;
    if (!askAfterwards) {
      this.warn(`Take care: your application or a command uses ${server}. ${risk}`);
      return undefined;
    }
    const attempt = `${by} is about to use ${server}`;
    return new StartOverError(attempt, async () => {
      const agreed = await askAfterwards(`Take care: ${attempt}.\n${risk}\nMay it use that Redis?`);
      if (!agreed) throw await trespassError(trespass, advice);
      agreedRedis.push(destination);
    });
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

  async #ask(start: UnguardedStart): Promise<void> {
    const { ask, askAfterwards, say } = this.#options;
    const cannotStop = `the test cannot stop a connection to another database, because ${start.reason}`;
    const databases = await databasesAtRisk(databasesNamedFor(start), start.allowed);
    const redis = await databasesAtRisk(redisNamedFor(start), start.allowed);
    const found = [...databases, ...redis];
    if (found.length === 0) {
      // Only Linux gets this warning. Other systems never have a guard, as the manual says.
      if (process.platform === 'linux') say?.(`Take care: ${cannotStop}.`);
      return;
    }
    const addresses = found.map(({ address }) => addressInWords(address));
    const warning = `your project names ${list(found.map(projectDatabaseInWords))}, and ${cannotStop}`;
    const advice = [
      ...new Set(
        databases.map(({ address }) => start.advice[hasMongoPort(address) ? 'documents' : 'sql']),
      ),
      ...(redis.length > 0 ? [start.advice.redis] : []),
    ].join(' ');
    // A test without a Redis of its own may rely on the user's, so a script only gets a warning.
    if (databases.length === 0 && !start.hasRedis && !askAfterwards) {
      return say?.(`Take care: ${warning}. ${advice}`);
    }
    const agreed = await ask?.(
      `Take care: ${warning}.\nIf your application uses such a database, the test will change its data. ${advice}\nAre you sure that it uses none of them? If you answer yes, the test notes that in ${UNUSED_DATABASES_FILE}, and does not ask again.`,
    );
    if (!agreed) {
      const options = shellWords(addresses.flatMap((address) => ['--allow-database', address]));
      throw new BypassError(warning, {
        hint: `${advice} If you have checked that, or if the test may change that database, add ${options}.`,
      });
    }
    mkdirSync(dirname(UNUSED_DATABASES_FILE), { recursive: true });
    appendFileSync(UNUSED_DATABASES_FILE, `${addresses.join('\n')}\n`);
  }
}
