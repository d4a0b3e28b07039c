/**
 * Validates a hand-written value against a zod schema, and turns zod's issues into messages that
 * help. For example, a wrong value becomes `"entered": not known. Did you mean enter?`, and a key
 * in the wrong place is told where it belongs.
 */

import { z } from 'zod';
import { anyOf, plural } from '../../../model/phrases.ts';
import { similarName } from '../find-by-name.ts';

/** One mistake in a file. `path` has the keys that lead to it, such as `['steps', 0, 'when']`. */
export interface FileMistake {
  readonly path: readonly PropertyKey[];
  readonly message: string;
  /** The file has no value there. */
  readonly isMissing?: boolean;
  /** For an unknown key, the known one that was probably meant. */
  readonly meantKey?: string | undefined;
}

type Issue = z.core.$ZodIssue;

const TYPES: Readonly<Record<string, string>> = {
  string: 'text',
  number: 'a number',
  int: 'a whole number',
  boolean: 'true or false',
  array: 'a list',
  tuple: 'a list',
  object: 'a map of keys and values',
  record: 'a map of keys and values',
};

const LONGEST_VALUE = 40;

export const quote = (value: unknown): string => {
  const text = JSON.stringify(value) ?? String(value);
  return text.length > LONGEST_VALUE ? `${text.slice(0, LONGEST_VALUE)}…` : text;
};

const similarValue = (value: unknown, known: readonly string[]): string | undefined =>
  typeof value === 'string' && known.length > 0
    ? (similarName(value, known) ?? similarName(value.toLowerCase(), known))
    : undefined;

/**
 * The message for a wrong or missing value, such as `"entered": not known. Did you mean enter?`
 * @param types the types that are accepted besides the known values, in words
 */
export const unknownValue = (
  value: unknown,
  known: readonly string[],
  types: readonly string[] = [],
): string => {
  const similar = similarValue(value, known);
  if (similar !== undefined) return `${quote(value)}: not known. Did you mean ${similar}?`;
  // To keep the list short, a value such as `violated:ledger` is left out if `violated` is in it.
  const distinct = known.filter((word) => !known.some((prefix) => word.startsWith(`${prefix}:`)));
  const expected = anyOf([...distinct, ...types]);
  if (value !== undefined) return `${quote(value)}: expected ${expected}`;
  return known.length === 0 ? 'missing' : `missing. Write ${expected}`;
};

/** Says in words where in the file a key belongs. Undefined if the key is valid nowhere. */
type KeyLocationOf = (key: string) => string | undefined;

const unknownKeyMistake = (
  key: string,
  known: readonly string[],
  keyLocationOf: KeyLocationOf,
): FileMistake => {
  const path = [key];
  const location = keyLocationOf(key);
  if (location !== undefined && !known.includes(key)) {
    return { path, message: `unknown key here. It belongs ${location}` };
  }
  const meantKey = similarValue(key, known);
  return meantKey === undefined
    ? { path, message: `unknown key. Known here: ${known.join(', ')}` }
    : { path, message: `unknown key. Did you mean ${meantKey}?`, meantKey };
};

const keysOf = (schema: unknown): string[] => {
  if (schema instanceof z.ZodObject) return Object.keys(schema.shape);
  return schema instanceof z.ZodRecord && schema.keyType instanceof z.ZodEnum
    ? schema.keyType.options.map(String)
    : [];
};

const sizeInWords = (issue: { readonly origin: string }, size: number | bigint): string =>
  issue.origin === 'array' ? plural(Number(size), 'entry', 'entries') : String(size);

/**
 * Writes the messages of some issues while zod is still checking, since only then are the allowed
 * keys of an object known. zod keeps only one text for an issue, so the list of mistakes about
 * unknown keys is encoded as JSON, and `toMistakes` decodes it.
 */
const errorMapFor =
  (keyLocationOf: KeyLocationOf): z.core.$ZodErrorMap =>
  (issue) => {
    switch (issue.code) {
      case 'unrecognized_keys':
        return JSON.stringify(
          issue.keys.map((key) => unknownKeyMistake(key, keysOf(issue.inst), keyLocationOf)),
        );
      case 'too_small':
        return `must be ${issue.inclusive === false ? 'more than' : 'at least'} ${sizeInWords(issue, issue.minimum)}`;
      case 'too_big':
        return `must be ${issue.inclusive === false ? 'less than' : 'at most'} ${sizeInWords(issue, issue.maximum)}`;
      default:
        return undefined;
    }
  };

/**
 * Whether the issue rejects the value as a whole. zod reports an unknown key at the path of its
 * map, but we count it as something inside the value.
 */
const isAboutWholeValue = ({ path, code }: Issue): boolean =>
  path.length === 0 && code !== 'unrecognized_keys';

/**
 * Explains a value that fits no alternative of a union. `errors` has the issues of each
 * alternative.
 *
 * If an alternative objects only to something inside the value, such as one key of a map, the user
 * meant that alternative, and only its issues are reported. Otherwise one message lists the values
 * and types that the union accepts.
 */
const mistakesOfUnion = ({
  errors,
  input,
}: Extract<Issue, { readonly code: 'invalid_union' }>): FileMistake[] => {
  const issuesOfIntendedForm = errors.find((issues) => !issues.some(isAboutWholeValue));
  if (issuesOfIntendedForm) return issuesOfIntendedForm.flatMap(toMistakes);
  const issues = errors
    .flat()
    .filter(isAboutWholeValue)
    .flatMap((issue) =>
      issue.code === 'invalid_union' ? [issue, ...issue.errors.flat()] : [issue],
    );
  const known = issues.flatMap((issue) =>
    issue.code === 'invalid_value' ? issue.values.map(String) : [],
  );
  const types = issues.flatMap((issue) =>
    issue.code === 'invalid_type' ? [TYPES[issue.expected] ?? issue.expected] : [],
  );
  // The most helpful message wins. That is a likely misspelling, then a broken limit or pattern
  // (such as -1 for a duration), and last the list of accepted values.
  const limitIssue =
    similarValue(input, known) === undefined
      ? issues.find(({ code }) => !code.startsWith('invalid_') || code === 'invalid_format')
      : undefined;
  const message = limitIssue?.message ?? unknownValue(input, known, [...new Set(types)]);
  return [{ path: [], message, isMissing: input === undefined }];
};

const toMistakes = (issue: Issue): FileMistake[] => {
  const withFullPath = (mistake: FileMistake): FileMistake => ({
    ...mistake,
    path: [...issue.path, ...mistake.path],
  });
  const mistakeHere = (message: string): FileMistake[] => [
    withFullPath({ path: [], message, isMissing: issue.input === undefined }),
  ];
  switch (issue.code) {
    case 'unrecognized_keys':
      return (JSON.parse(issue.message) as FileMistake[]).map(withFullPath);
    case 'invalid_type':
      return mistakeHere(unknownValue(issue.input, [], [TYPES[issue.expected] ?? issue.expected]));
    case 'invalid_value':
      return mistakeHere(unknownValue(issue.input, issue.values.map(String)));
    case 'invalid_union': {
      if (issue.discriminator === undefined) return mistakesOfUnion(issue).map(withFullPath);
      // The key that chooses the alternative, such as a fault's `kind`, is wrong or missing.
      const value = (issue.input as Readonly<Record<string, unknown>>)[issue.discriminator];
      const known = ('options' in issue ? (issue.options ?? []) : []).map(String);
      return [
        withFullPath({
          path: [],
          message: unknownValue(value, known),
          isMissing: value === undefined,
        }),
      ];
    }
    case 'invalid_key':
    case 'invalid_element':
      return issue.issues
        .flatMap(toMistakes)
        .map(({ message }) => withFullPath({ path: [], message }));
    default:
      return mistakeHere(issue.message);
  }
};

const parentPathOf = ({ path }: FileMistake): string => JSON.stringify(path.slice(0, -1));

/**
 * A misspelt key leads to two mistakes: it is unknown, and the right one is missing. Only the first
 * is worth reporting.
 */
const isCauseOf = (misspelt: FileMistake, missing: FileMistake): boolean =>
  missing.isMissing === true &&
  misspelt.meantKey === String(missing.path.at(-1)) &&
  parentPathOf(misspelt) === parentPathOf(missing);

export const findMistakes = (
  schema: z.ZodType,
  value: unknown,
  keyLocationOf: KeyLocationOf,
): FileMistake[] => {
  const { error } = schema.safeParse(value, {
    error: errorMapFor(keyLocationOf),
    reportInput: true,
  });
  const mistakes = error ? error.issues.flatMap(toMistakes) : [];
  return mistakes.filter((mistake) => !mistakes.some((other) => isCauseOf(other, mistake)));
};
