/** Writes the few lines that import a project's lock function, and call it for the test. */
import { posix } from 'node:path';
import type { Place } from '../toolchains.ts';
import type { Declaration } from './declarations.ts';
import type { OwnLock } from './find-own-lock.ts';
import { type Meaning, meaningsOf } from './parameters.ts';
import { resultOf } from './results.ts';

/** No language knows this name, so the program ends at once while a line has it. */
export const FILL_IN = 'FILL_IN';

type Values = Readonly<Record<Exclude<Meaning, 'unknown'>, string>>;

const KEYS = { key: 'KEY', keys: '[KEY]', grant: 'lock' };

const TAKEN_NAME = /^(locks?|turn|work|serve|os|sys)$/;

/** The calls of one program, with the variables that the user must fill in for them. */
class Calls {
  /** By the name of each variable: an example of its value, if its name does not suffice. */
  readonly #blanks = new Map<string, string | undefined>();
  readonly #values: Values;
  readonly #lock: OwnLock;
  readonly #isPython: boolean;

  constructor(values: Values, lock: OwnLock) {
    this.#values = values;
    this.#lock = lock;
    this.#isPython = lock.language === 'Python';
  }

  get blankLines(): string[] {
    return [...this.#blanks].map(([name, example]) => {
      const line = this.#isPython ? `${name} = ${FILL_IN}` : `const ${name} = ${FILL_IN};`;
      return example ? `${line}${this.#isPython ? '  #' : ' //'} Such as ${example}` : line;
    });
  }

  /** A call of a function that the user must write, and that reads one part of the result. */
  partOfResult(part: 'acquired' | 'token'): string {
    const name = `${part}${this.#isPython ? '_of' : 'Of'}`;
    const index = Number(part === 'token');
    const example = this.#isPython ? `lambda lock: lock[${index}]` : `(lock) => lock.${part}`;
    this.#blanks.set(name, example);
    return `${name}(lock)`;
  }

  /** The token that the release needs may be one that the acquire was given, or a part of its result. */
  #grantFor(name: string): string {
    if (this.#blanks.has(name)) return name;
    const isWhole = /^(lock|handle)$/i.test(name) || !resultOf(this.#lock.take, 'return').hasParts;
    return isWhole ? this.#values.grant : this.partOfResult('token');
  }

  /** An optional parameter keeps its default, which is the project's own setting. */
  argumentsOf({ parameters }: Declaration, isRelease = false): string {
    const meanings = meaningsOf(parameters, isRelease);
    const firstWork = meanings.indexOf('work');
    const texts = parameters.map(({ name, isOptional }, index) => {
      const meaning = meanings[index] ?? 'unknown';
      const isNeeded = index === firstWork || meaning in KEYS;
      if (isOptional && !isNeeded) return undefined;
      if (meaning === 'grant') return this.#grantFor(name);
      if (meaning !== 'unknown') return this.#values[meaning];
      const variable = name.startsWith('{') ? 'options' : name.replace(TAKEN_NAME, 'my_$&');
      this.#blanks.set(variable, undefined);
      return variable;
    });
    const passed = texts.slice(0, texts.findLastIndex(Boolean) + 1);
    if (!this.#isPython) return passed.map((text) => text ?? 'undefined').join(', ');
    return passed
      .flatMap((text, index) => {
        const needsName =
          parameters[index]?.isKeywordOnly || passed.slice(0, index).includes(undefined);
        return text === undefined ? [] : `${needsName ? `${parameters[index]?.name}=` : ''}${text}`;
      })
      .join(', ');
  }
}

/** What is true if the acquire has got the lock. Undefined if it says so only by not throwing. */
const grantedIn = ({ take }: OwnLock, calls: Calls): string | undefined => {
  const { hasValue, isAlwaysTrue } = resultOf(take, 'return');
  if (isAlwaysTrue) return calls.partOfResult('acquired');
  return hasValue ? 'lock' : undefined;
};

/** A context manager that yields nothing when it has the lock can say no only with `False`. */
const enteredIn = ({ take }: OwnLock, calls: Calls): string => {
  const { hasValue, mayBeBare, isAlwaysTrue } = resultOf(take, 'yield');
  if (isAlwaysTrue) return calls.partOfResult('acquired');
  return hasValue && !mayBeBare ? 'lock' : 'lock is not False';
};

const importedNames = (lock: OwnLock): string[] =>
  lock.receiver
    ? [lock.receiver.name]
    : [lock.take.name, ...(lock.form === 'pair' ? [lock.release.name] : [])];

/** @returns what stands before the name of a function, and the line that makes its object */
const receiverOf = ({ receiver }: OwnLock, calls: Calls, declare: (call: string) => string) => {
  if (receiver?.kind !== 'class') return { prefix: receiver ? `${receiver.name}.` : '', lines: [] };
  const call = `${receiver.name}(${calls.argumentsOf(receiver.declaration)})`;
  return { prefix: 'locks.', lines: [declare(call)] };
};

const usedAmong = (names: readonly string[], lines: readonly string[]): string =>
  names.filter((name) => new RegExp(`\\b${name}\\b`).test(lines.join('\n'))).join(', ');

const inJavaScript = (lock: OwnLock, { module, folder }: Place): string[] => {
  const calls = new Calls(
    { ...KEYS, work: 'work', millis: 'LEASE', seconds: 'Math.ceil(LEASE / 1000)' },
    lock,
  );
  const { prefix, lines } = receiverOf(lock, calls, (call) => `const locks = new ${call};`);
  const take = `${prefix}${lock.take.name}(${calls.argumentsOf(lock.take)})`;
  const granted = lock.form === 'pair' && grantedIn(lock, calls);
  const turn =
    lock.form === 'pair'
      ? [
          'await serve(async () => {',
          ...(granted
            ? [`  const lock = await ${take};`, `  if (!${granted}) return;`]
            : [`  await ${take};`]),
          '  await work();',
          `  await ${prefix}${lock.release.name}(${calls.argumentsOf(lock.release, true)});`,
          '});',
        ]
      : [`await serve(async () => ${take});`];
  const names = importedNames(lock);
  const isDefault = new RegExp(
    `^(export default (async |function |class )*|module\\.exports = )${names[0]}\\b`,
    'm',
  ).test(lock.source.text);
  const path = posix.relative(posix.join(module, folder), lock.source.path);
  const body = [...calls.blankLines, ...lines, ...turn];
  return [
    '// Takes and releases your own lock. Pass the arguments that your code passes.',
    `import ${isDefault ? names[0] : `{ ${names.join(', ')} }`} from ${JSON.stringify(path)};`,
    `import { ${usedAmong(['KEY', 'LEASE', 'serve', 'work'], body)} } from './protocol.mjs';`,
    '',
    ...body,
  ];
};

/** Python finds a module from the folder above its outermost package, or from the project's `src`. */
const importOf = ({ source }: OwnLock, { module, files }: Place) => {
  const parts = posix
    .relative(module, source.path)
    .replace(/(\/__init__)?\.py$/, '')
    .split('/');
  const isInSrc =
    parts[0] === 'src' && !files.has('src/__init__.py') && !/^from src\b/m.test(source.text);
  return { root: isInSrc ? '../src' : '..', name: parts.slice(isInSrc ? 1 : 0).join('.') };
};

const setUpDjango = ({ files }: Place): string[] => {
  const [, settings] =
    /DJANGO_SETTINGS_MODULE["'],\s*["']([\w.]+)/.exec(files.read('manage.py')) ?? [];
  return settings === undefined
    ? []
    : [
        'import django',
        `os.environ.setdefault("DJANGO_SETTINGS_MODULE", "${settings}")`,
        'django.setup()',
      ];
};

const turnInPython = (lock: OwnLock, calls: Calls, prefix: string, isAsync: boolean): string[] => {
  const wait = isAsync ? 'await ' : '';
  const take = `${prefix}${lock.take.name}(${calls.argumentsOf(lock.take)})`;
  const work = isAsync ? 'await work_async()' : 'work()';
  if (lock.form === 'callback') return [`${wait}${take}`];
  if (lock.form !== 'pair') {
    return [
      `${isAsync ? 'async ' : ''}with ${take} as lock:`,
      `    if ${enteredIn(lock, calls)}:`,
      `        ${work}`,
    ];
  }
  const granted = grantedIn(lock, calls);
  const release = `${prefix}${lock.release.name}(${calls.argumentsOf(lock.release, true)})`;
  return [
    ...(granted
      ? [`lock = ${wait}${take}`, `if not ${granted}:`, '    return']
      : [`${wait}${take}`]),
    work,
    `${lock.release.isAsync ? wait : ''}${release}`,
  ];
};

const inPython = (lock: OwnLock, place: Place): string[] => {
  const { take, source } = lock;
  const isAsync =
    take.isAsync ||
    (take.kind === 'class'
      ? !take.body.includes('def __enter__')
      : lock.form === 'context manager' &&
        !take.modifiers &&
        /\bredis\.asyncio\b/.test(source.text));
  const work = isAsync ? 'work_async' : 'work';
  const calls = new Calls(
    { ...KEYS, work, millis: 'round(LEASE * 1000)', seconds: 'WHOLE_SECONDS' },
    lock,
  );
  const { prefix, lines } = receiverOf(lock, calls, (call) => `locks = ${call}`);
  const turn = turnInPython(lock, calls, prefix, isAsync).map((line) => `    ${line}`);
  const variables = [...calls.blankLines, ...lines];
  const body = [
    ...(variables.length > 0 ? ['', ...variables] : []),
    '',
    '',
    `${isAsync ? 'async ' : ''}def turn():`,
    ...turn,
    '',
    '',
    isAsync ? 'asyncio.run(serve_async(turn))' : 'serve(turn)',
  ];
  const { root, name } = importOf(lock, place);
  const fromProtocol = [
    'KEY',
    'LEASE',
    'WHOLE_SECONDS',
    'serve',
    'serve_async',
    'work',
    'work_async',
  ];
  return [
    '"""Takes and releases your own lock. Pass the arguments that your code passes."""',
    ...(isAsync ? ['import asyncio'] : []),
    'import os',
    'import sys',
    '',
    `from protocol import ${usedAmong(fromProtocol, body)}`,
    '',
    `sys.path.insert(0, os.path.join(os.path.dirname(__file__), "${root}"))`,
    ...setUpDjango(place),
    `from ${name} import ${importedNames(lock).join(', ')}`,
    ...body,
  ];
};

export const ownProgramOf = (lock: OwnLock, place: Place): string =>
  `${(lock.language === 'Python' ? inPython : inJavaScript)(lock, place).join('\n')}\n`;
