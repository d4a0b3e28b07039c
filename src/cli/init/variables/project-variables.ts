/**
 * Finds the environment variables of a project, in its .env files, in their examples, and where its
 * source reads them. A value may be a secret, so none may be printed or written as it is.
 */
import { posix } from 'node:path';
import { grouped } from '../../../model/grouped.ts';
import type { ProjectFiles } from '../../../testbed/project-files.ts';

export interface ProjectVariable {
  readonly name: string;
  /** Empty if the project gives it none. */
  readonly value: string;
  readonly file: string;
}

const FOLDER_DEPTH = 5;
const MOST_FILES = 3_000;
const ENV_FILE = /^\.env|\.env($|\.)|^env[._-](example|sample|template|dist)/;
const EXAMPLE = /example|sample|template|dist|default/i;
const SOURCE_FILE = /\.(py|[cm]?[jt]sx?|e?rb|go|java|kt|cs|php|exs?|rs|ya?ml|properties)$/;
/** Files that the application does not load on a developer's machine. */
const UNUSED_FILE =
  /(^|[._-])(test(ing)?|spec|cy|ci|prod(uction)?|staging|compose|lock(?=\.ya?ml)|playwright|cypress)([._-]|$)/i;
const UNUSED_FOLDER = /(^|\/)(e2e|cypress|spec|__tests__|examples?)\//;

const ASSIGNMENT =
  /^[ \t]*(?:export +)?([A-Za-z_]\w*)[ \t]*=[ \t]*(?:(["'])(.*?)\2|([^\s#]\S*))?/gm;
const REFERENCE = /\$\{(\w+)(?::?-([^}]*))?\}|\$(\w+)/g;

const NAME = '(?<name>[A-Z][A-Z\\d_]+)\\b';
const LITERAL = '(?:f?["\'`](?<text>[^"\'`\\n]*)|(?<word>\\d+|[Tt]rue))';
const FALLBACK = '\\)*\\s*(?:\\?\\?|\\|\\||or\\b)';
const READS = [
  // process.env.NAME ?? 'default'
  `\\benv\\.${NAME}(?:${FALLBACK}\\s*${LITERAL})?`,
  // os.getenv('NAME', 'default'), ENV.fetch('NAME') { 'default' }, config.get<string>('NAME')
  `(?:[Ee]nv|ENV|[Cc]onfig)[\\w.:!<>]{0,40}[([]\\s*["']${NAME}["'](?:(?:\\]?${FALLBACK}|\\) \\{|,\\s*(?:default\\s*=)?)\\s*${LITERAL})?`,
].map((source) => new RegExp(source, 'g'));
/** Forms that name a variable only in a file whose path or text shows that. */
const READS_IN_CONTEXT = [
  { context: /^.*\.(ya?ml|properties)\n/, source: `\\$\\{${NAME}(?::-?(?<text>[^}]*))?\\}` },
  {
    context: /\bBaseSettings\b/,
    source: `^[ \\t]+(?<name>\\w+): [^=\\n]+(?:= (?:Field\\((?:default=)?)?${LITERAL})?`,
  },
  {
    context: /\bprocess\.env\b/,
    source: `[{,]\\s*${NAME}(?: = ${LITERAL})?(?=[^{}]{0,2000}\\} = process\\.env)`,
  },
  // The tags of a struct in Go, as in `env:"DB_HOST" envDefault:"localhost"`
  {
    context: /^.*\.go\n/,
    source: `\\b(?:env|envconfig|mapstructure):"${NAME}[^"]*"(?:.*?[Dd]efault:${LITERAL})?`,
  },
  // The schemas of Zod, Joi and envalid
  {
    context: /\bprocess\.env\b|\bJoi\b/,
    source: `^[ \\t]+${NAME}: [\\w.]+\\((?:.*default[(:] ?${LITERAL})?`,
  },
];

/** Pydantic puts it before the name of each field. */
const SETTINGS_PREFIX = /\benv_prefix ?= ?["'](\w+)/;

const assignedIn = (file: string, text: string): ProjectVariable[] => {
  const values = new Map<string, string>();
  for (const [, name = '', , quoted, bare = ''] of text.matchAll(ASSIGNMENT)) {
    const value = (quoted ?? bare).replace(
      REFERENCE,
      (whole, braced, fallback, plain) => values.get(braced ?? plain) ?? fallback ?? whole,
    );
    values.set(name, value);
  }
  return [...values].map(([name, value]) => ({ name, value, file }));
};

const readIn = (file: string, text: string): ProjectVariable[] => {
  const code = text.replace(/^[ \t]*(#|\/\/).*/gm, '');
  const forms = READS_IN_CONTEXT.filter(({ context }) => context.test(`${file}\n${code}`));
  const readBy = (form: RegExp, prefix = ''): ProjectVariable[] =>
    [...code.matchAll(form)].map(({ groups = {} }) => ({
      name: `${prefix}${groups['name']}`.toUpperCase(),
      value: groups['text'] ?? groups['word'] ?? '',
      file,
    }));
  const [, prefix] = SETTINGS_PREFIX.exec(code) ?? [];
  return [
    ...READS.flatMap((form) => readBy(form)),
    ...forms.flatMap(({ source }) => readBy(new RegExp(source, 'gm'), prefix)),
  ];
};

export const isEnvFile = (path: string): boolean =>
  ENV_FILE.test(posix.basename(path)) && !SOURCE_FILE.test(path);

/**
 * `.env.local` overrides `.env`, and an example counts only where both are silent. Of two
 * examples, the one with the longer name is a variant, such as `.env.example.azure`.
 */
const rankOf = (path: string): number =>
  EXAMPLE.test(path) ? 2 : Number(!path.endsWith('.local'));

/** Each variable once, with the value that the application most likely gets. */
export const variablesOfProject = (files: ProjectFiles): ProjectVariable[] => {
  const paths = files
    .list(FOLDER_DEPTH)
    .filter((path) => !UNUSED_FILE.test(posix.basename(path)) && !UNUSED_FOLDER.test(path));
  const mentions = [
    ...paths
      .filter(isEnvFile)
      .sort((one, other) => rankOf(one) - rankOf(other) || one.length - other.length)
      .flatMap((path) => assignedIn(path, files.read(path))),
    ...paths
      .filter((path) => SOURCE_FILE.test(path))
      .slice(0, MOST_FILES)
      .flatMap((path) => readIn(path, files.read(path))),
  ];
  return [...grouped(mentions, ({ name }) => name).values()].flatMap(
    (ofName) => ofName.find(({ value }) => value !== '') ?? ofName.slice(0, 1),
  );
};

/** The application builds its URL from such a value, as in `DB_PREFIX=postgresql+asyncpg://`. */
export const isBareScheme = ({ name, value }: ProjectVariable): boolean =>
  /^[\w+:]+:\/\/$/.test(value) && !/(UR[LI]|DSN)$/.test(name);

/** The word that makes a name that of an address. */
export const ADDRESS_WORD =
  /(HOST(NAME)?|URL|URI|DSN|ADDR(ESS)?|SERVER(?!_[A-Z])|ENDPOINT|CONNECTION_STRING)(?=_|$)/i;

/** The name for another part of the same connection, such as QUEUE_PORT for QUEUE_HOST. */
export const siblingName = (name: string, word: string): string => name.replace(ADDRESS_WORD, word);

export const siblingsOf = (
  { name }: ProjectVariable,
  words: readonly string[],
  variables: readonly ProjectVariable[],
): ProjectVariable[] =>
  variables.filter(
    (other) => other.name !== name && words.some((word) => other.name === siblingName(name, word)),
  );
