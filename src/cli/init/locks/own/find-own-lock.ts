/**
 * Finds the function with which a project takes its lock. `init` proposes one only where a single
 * function of a known form fits. Otherwise the user names it with `--function`.
 */
import { posix } from 'node:path';
import { UsageError } from '../../../../model/errors.ts';
import type { ProjectFiles } from '../../../../testbed/project-files.ts';
import type { Source } from '../find-libraries.ts';
import { TOOLCHAINS } from '../toolchains.ts';
import { type Declaration, declarationsIn, type OwnLanguage } from './declarations.ts';
import { isCallback } from './parameters.ts';

/** The class or the exported object through which a method is called. */
export type Receiver =
  | { readonly kind: 'object'; readonly name: string }
  | { readonly kind: 'class'; readonly name: string; readonly declaration: Declaration };

type Calls =
  | { readonly form: 'callback' | 'context manager'; readonly take: Declaration }
  | { readonly form: 'pair'; readonly take: Declaration; readonly release: Declaration };

export type OwnLock = Calls & {
  readonly source: Source;
  readonly language: OwnLanguage;
  readonly receiver?: Receiver;
};

export const languageOf = (path: string): OwnLanguage | undefined =>
  (['JavaScript', 'Python'] as const).find((language) => TOOLCHAINS[language].source.test(path));

/** As the user writes it after `--function`. */
export const nameOf = (lock: OwnLock): string => {
  const names = [lock.take, ...(lock.form === 'pair' ? [lock.release] : [])].map(
    ({ name }) => name,
  );
  return `${lock.source.path}:${lock.receiver ? `${lock.receiver.name}.` : ''}${names.join()}`;
};

const ABOUT_LOCK = /(?<![bc])lock|mutex|exclusive/i;
const RELEASES = /release|unlock/i;
const TAKES = /acquire|obtain|try_?lock|^(get_?|take_?)?lock$/i;

const isContextManager = ({ kind, modifiers, body }: Declaration): boolean =>
  kind === 'class'
    ? /def __a?enter__\(/.test(body)
    : /contextmanager\b/.test(modifiers) || /^ {4}return .*[lL]ock\(/m.test(body);

const formOf = (take: Declaration, language: OwnLanguage): Calls | undefined => {
  if (take.kind !== 'class' && take.parameters.some(isCallback)) return { form: 'callback', take };
  return language === 'Python' && isContextManager(take)
    ? { form: 'context manager', take }
    : undefined;
};

const isPublic = ({ name, modifiers }: Declaration, { text }: Source, language: OwnLanguage) =>
  language === 'Python'
    ? !name.startsWith('_')
    : /\bexports?\b/.test(modifiers) ||
      new RegExp(`^(export|module\\.exports =) \\{[^}]*\\b${name}\\b`, 'm').test(text);

/** A pair counts only in a file without another form, which would be built on that pair. */
const callsAmong = (declarations: readonly Declaration[], language: OwnLanguage): Calls[] => {
  const whole = declarations
    .filter(({ name }) => ABOUT_LOCK.test(name) && !RELEASES.test(name))
    .flatMap((declaration) => formOf(declaration, language) ?? []);
  const [release, ...otherReleases] = declarations.filter(({ name }) => RELEASES.test(name));
  if (whole.length > 0 || !release || otherReleases.length > 0) return whole;
  return declarations
    .filter(({ name }) => TAKES.test(name) && !RELEASES.test(name))
    .map((take) => ({ form: 'pair', take, release }));
};

/** The functions and classes that these files export, and that look like a lock. */
export const ownLocksIn = (sources: readonly Source[]): OwnLock[] =>
  sources.flatMap((source) => {
    const language = languageOf(source.path);
    if (!language) return [];
    const exported = declarationsIn(source.text, language).filter(
      (declaration) => declaration.kind !== 'method' && isPublic(declaration, source, language),
    );
    // Of a function's overloads, the last is its implementation.
    const distinct = new Map(exported.map((declaration) => [declaration.name, declaration]));
    return callsAmong([...distinct.values()], language).map((calls) => ({
      ...calls,
      source,
      language,
    }));
  });

const HOW_TO_NAME =
  'Write FILE:NAME, as in src/lock.ts:withLock, src/lock.ts:acquire,release or src/locks.ts:LockService.withLock.';

/**
 * @param text the value of `--function`
 * @throws UsageError if it names nothing that `init` can call
 */
export const ownLockNamed = (text: string, project: ProjectFiles): OwnLock => {
  const refusal = (why: string, hint = HOW_TO_NAME) =>
    new UsageError(`--function ${text}: ${why}`, { hint });
  const { file, owner, first, second } =
    /^(?<file>.+):(?:(?<owner>[\w$]+)\.)?(?<first>[\w$]+)(?:,(?:\k<owner>\.)?(?<second>[\w$]+))?$/.exec(
      text,
    )?.groups ?? {};
  if (file === undefined || first === undefined) throw refusal('not a file with a name');
  const path = posix.relative('.', file);
  if (path.startsWith('../') || !project.has(path)) throw refusal(`the project has no ${file}`);
  const language = languageOf(path);
  if (!language) {
    throw refusal(
      'init writes such calls only in TypeScript, JavaScript and Python',
      'Run init without it. For Go and Java, it marks the call that you can replace with yours.',
    );
  }
  const source = { path, text: project.read(path) };
  const declarations = declarationsIn(source.text, language);
  const declared = (name: string): Declaration => {
    const found = declarations.find(
      (one) => one.name === name && (one.kind === 'method') === (owner !== undefined),
    );
    if (found) return found;
    throw refusal(`${path} declares no ${owner ? 'method' : 'function'} ${name}`);
  };
  const take = declared(first);
  const calls: Calls | undefined = second
    ? { form: 'pair', take, release: declared(second) }
    : formOf(take, language);
  if (!calls) {
    throw refusal(
      `${first} takes no callback${language === 'Python' ? ', and is no context manager' : ''}`,
      `If another function releases the lock, name both: --function ${text},release`,
    );
  }
  if (owner === undefined) return { ...calls, source, language };
  const declaration = declarations.find(({ name, kind }) => name === owner && kind === 'class');
  const receiver: Receiver =
    declaration && !/static|classmethod/.test(take.modifiers)
      ? { kind: 'class', name: owner, declaration }
      : { kind: 'object', name: owner };
  return { ...calls, source, language, receiver };
};
