/** What an entry of the table of options says. CONTRIBUTING.md tells how to add one. */
import type { TimeLimits } from '../length-of-time.ts';
import type { OptionRule } from './rules.ts';

/** What one value of an option looks like. A parser without a form takes text. */
export type ValueForm =
  | { readonly kind: 'integer'; readonly most?: number | undefined }
  | ({ readonly kind: 'time' } & TimeLimits)
  | { readonly kind: 'choice'; readonly choices: readonly string[]; readonly orPattern?: string }
  /** A list with commas. Each name is one of the parser's `values`, or matches one of `others`. */
  | { readonly kind: 'names'; readonly others: readonly string[] };

/** For an option that may be repeated, `before` is the result so far. */
export type Parser = ((text: string, before: never) => unknown) & {
  readonly form?: ValueForm;
  /** What Tab completion and editors suggest. */
  readonly values?: readonly string[];
};

/** What the parser and the help need. Texts are full sentences, with code in backticks. */
export interface OptionSpec {
  /** In commander's notation, such as `-l, --lock <names>`. */
  readonly flags: string;
  readonly description: string;
  /** What applies without the option, in words. The code that reads the option supplies it. */
  readonly byDefault?: string | undefined;
  readonly parse?: Parser;
  /** It may be repeated, and is a list in the configuration file. The help says so by itself. */
  readonly repeats?: boolean;
  /** A catalogue whose names Tab completion suggests, and `{choices}` lists in the description. */
  readonly choices?: 'locks' | 'reports' | 'causes';
}

/** The sections of the help and of the reference, in their order. */
export const TOPICS = {
  choice: 'What to run',
  program: 'Your program',
  servers: 'The servers',
  guard: 'What your application may reach',
  requests: 'Requests',
  data: 'Checks of your data',
  jobs: 'Jobs and the mock API',
  lock: 'The lock',
  passes: 'What passes',
  repeat: 'Repeating runs',
  time: 'Time and CI',
  output: 'Output',
} as const;
export type Topic = keyof typeof TOPICS;

/** The commands whose options all come from the table. */
export type TableCommand = 'test' | 'run' | 'hunt' | 'shrink';

export type ApiMethod = 'test' | 'survives';

export interface OptionEntry extends OptionSpec {
  readonly topic: Topic;
  readonly commands: readonly TableCommand[];
  /** What differs in one command. */
  readonly variants?: { readonly [Command in TableCommand]?: Partial<OptionSpec> };
  /** What `testLock` accepts for it, and a stored run may hold. Absent if the API lacks it. */
  readonly api?: OptionRule;
  /** The methods that take it, if it is no argument of `testLock` itself. */
  readonly apiMethods?: readonly ApiMethod[];
  /**
   * How the configuration file reads it. By default, a YAML map stands for a list of `name=value`.
   * - `text`: the value is never a map.
   * - `code`: it is never a map, and is refused if YAML would change it. This is for shell commands
   *   and the like.
   * - `named code`: it may also be a map of such code.
   * - `false`: the file may not set the option.
   */
  readonly inFile?: 'text' | 'code' | 'named code' | false;
  /**
   * A value on the command line replaces only the configured values of the same names, and not all
   * of them.
   */
  readonly mergesByName?: true;
  /** Another name for it, in the configuration file and in the API. */
  readonly plural?: string;
  /** It is refused without these, because it would have no effect. */
  readonly needs?: readonly ('request' | 'recording' | 'data check')[];
  /**
   * How a run stores it in its recipe (`run.json`), for `--replay`:
   * - `service`, `source`: unchanged, in the `ServiceOptions` or the `Source` of the program
   * - `requests`: as a part of the service's requests
   * - `recipe`: through what it decides, such as the planned scenario, by code of its own
   * - `redacted`: likewise, but without its secrets
   * - `last command`: not at all, but `--last-failed` repeats it, as it does the first four
   * - `never`: nowhere, since it may hold a password, gives a consent, or serves only one command
   */
  readonly stored:
    | ('service' | 'source' | 'requests' | 'recipe')
    | ('redacted' | 'last command' | 'never');
  /** A value that is typed with `--replay` replaces the one in the service or the source. */
  readonly isReplacedInReplay?: true;
  /**
   * Whether it affects which runs are made or how they end, so that all parts of `--shard` must
   * agree on it. A time limit does not, since a part that runs out of time says so. The value says
   * what each part's report records for that comparison:
   * - `true`: the option's value.
   * - `as a set`: its sorted items.
   * - `digest`: only a hash, since the text may hold a secret.
   * - `in part`: what `shard-options.ts` picks from it.
   */
  readonly changesVerdict: boolean | 'as a set' | 'digest' | 'in part';
}

/**
 * An option that is stored unchanged must have an `api` rule, because a replay validates the stored
 * value with that rule.
 */
type HasRuleIfStored =
  | { readonly api: OptionRule }
  | { readonly stored: Exclude<OptionEntry['stored'], 'service' | 'source'> };

export type OptionTable = Readonly<Record<string, OptionEntry & HasRuleIfStored>>;
