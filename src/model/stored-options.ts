/**
 * The options of a command that name the user's servers and variables, as a run stores them in its
 * `run.json`. They let `run --replay FOLDER` work without further options, so a report never has to
 * print a value that may be secret.
 */
export interface StoredOptions {
  /** `--server`. */
  readonly server?: readonly string[] | undefined;
  /** `--redis-version`, even if the configuration file has set it. */
  readonly redisVersion?: string | undefined;
  /** `--stack`. */
  readonly stack?: readonly string[] | undefined;
  /** `--setup`, if it prepares the servers of `--server`. Any other is stored with the program. */
  readonly setup?: string | undefined;
  /** The variables of `--env` whose values are plainly no secret. */
  readonly env?: Readonly<Record<string, string>> | undefined;
  /** The names of the variables that were passed on from the user's environment. */
  readonly passedEnv?: readonly string[] | undefined;
  /** The names of all other variables, whose values the user must give again. */
  readonly withheldEnv?: readonly string[] | undefined;
}
