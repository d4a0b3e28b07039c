/** What `init` knows about how an application is built and started on the user's machine. */
export interface Framework {
  /** For the user, such as `Django with Celery`. */
  readonly name: string;
  /** The shell command of each process, by its name. */
  readonly processes: Readonly<Record<string, string>>;
  /** The variables that lead it to the test's servers, besides DATABASE_URL and REDIS_URL. */
  readonly env: Readonly<Record<string, string>>;
  /** The variables of `env` replace DATABASE_URL and REDIS_URL. */
  readonly ignoresUsualVariables?: true;
  /** A sentence for the user on whether the framework reads the database's address by itself. */
  readonly addressCaveat?: string;
  /** The command that must run before each test, since the test starts what it has built. */
  readonly build?: string;
  /** Like `build`, but quick when nothing has changed. So the test runs it by itself. */
  readonly compile?: string;
  /** The command that creates the tables, if only the recogniser can know it. */
  readonly migration?: string;
  readonly migratesAtStart?: boolean;
  /** What the user should know and do about the commands in `processes`. */
  readonly findings?: readonly string[];
  readonly todo?: readonly string[];
  /** False for files that a frontend or a library has too. */
  readonly isSurelyService: boolean;
  readonly isNode?: true;
}
