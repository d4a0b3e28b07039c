/**
 * Makes the JSON schema of the configuration file from the table of options, so that editors
 * complete and check its keys. `npm run docs` writes it to docs/configuration.schema.json.
 *
 * The reader takes every scalar as text, so it also accepts spellings such as `jobs: "2"` and
 * `for: 1H`. The schema asks for the plain ones, which keeps an editor's messages simple. A text
 * with a syntax of its own, such as a threshold, is checked only by its parser.
 */

import { isDeepStrictEqual } from 'node:util';
import { SOURCE_KINDS } from '../../logs/sources/log-source.ts';
import { LEAST_BARE_NUMBER, type TimeLimits, timeJsonSchema } from '../../model/length-of-time.ts';
import type { OptionSpec, Parser } from '../../model/options/option.ts';
import { SCENARIO_FILE_PATTERN } from '../../model/options/parsers.ts';
import { OPTIONS, type OptionName } from '../../model/options/table.ts';
import { withChoices } from '../help/options-of-table.ts';
import { COMMAND, CONFIGURABLE, keyOf, LOCK_TEST, SOURCES } from './configuration-keys.ts';
import { KEYS_OF_REQUEST, KEYS_OF_SOURCE, OTHER_KEYS } from './key-meanings.ts';

type Schema = Readonly<Record<string, unknown>>;

/** YAML reads a text such as `8.4` as a number, and the command `true` as a boolean. */
const TEXT = { type: ['string', 'number', 'boolean'], minLength: 1 };
/** The reader takes `{listen}` and `{"id": 7}` as they are written, although YAML sees a map. */
const ANY_VALUE = {};

const ref = (name: string): Schema => ({ $ref: `#/definitions/${name}` });
const listOf = (items: Schema): Schema => ({ type: 'array', items, minItems: 1 });
const mapOf = (values: Schema): Schema => ({
  type: 'object',
  additionalProperties: values,
  minProperties: 1,
});
const oneOrList = (item: Schema): Schema => ({ anyOf: [item, listOf(item)] });

const objectOf = (
  meanings: Readonly<Record<string, string>>,
  shapeOf: (key: string) => Schema,
) => ({
  type: 'object',
  properties: Object.fromEntries(
    Object.entries(meanings).map(([key, description]) => [key, { description, ...shapeOf(key) }]),
  ),
  additionalProperties: false,
});

/** Editors show `errorMessage` in place of the pattern. */
const REQUEST_LINE = {
  type: 'string',
  pattern: '^\\s*[A-Za-z-]+\\s+/',
  errorMessage: 'Write a method and a path, such as POST /orders.',
};

const SHAPES_IN_REQUEST: Readonly<Record<string, Schema>> = {
  send: REQUEST_LINE,
  headers: oneOrList(ref('namedValues')),
  body: ANY_VALUE,
};

const DEFINITIONS = {
  namedValues: { type: ['string', 'object'] },
  request: { anyOf: [REQUEST_LINE, ref('requestFields')] },
  requestFields: {
    ...objectOf(KEYS_OF_REQUEST, (key) => SHAPES_IN_REQUEST[key] ?? TEXT),
    oneOf: [{ required: ['send'] }, { required: ['command'] }],
    dependencies: { headers: ['send'], body: ['send'] },
  },
  source: {
    ...objectOf(KEYS_OF_SOURCE, (key) =>
      key === 'kind' ? { enum: SOURCE_KINDS } : oneOrList({ type: 'string' }),
    ),
    anyOf: [{ required: ['enter'] }, { required: ['holds'] }],
  },
  time: timeJsonSchema(),
};

/**
 * A map is the fields of one request, unless its keys are the names of several. With `anyOf` in
 * place of `if`, an editor would take `send` for such a name, and complete no further field.
 */
const REQUESTS = {
  anyOf: [
    REQUEST_LINE,
    listOf(ref('request')),
    {
      type: 'object',
      // Without this, an editor suggests nothing below an empty `request:`.
      properties: { send: { description: KEYS_OF_REQUEST.send } },
      if: {
        anyOf: [{ required: ['send'] }, { required: ['command'] }, { maxProperties: 0 }],
        properties: {
          ...Object.fromEntries(Object.keys(KEYS_OF_REQUEST).map((key) => [key, ANY_VALUE])),
          send: TEXT,
          command: TEXT,
        },
        additionalProperties: { not: ref('request') },
      },
      // biome-ignore lint/suspicious/noThenProperty: it is a keyword of JSON Schema
      then: ref('requestFields'),
      else: mapOf(ref('request')),
    },
  ],
};

const namesPattern = (values: readonly string[], others: readonly string[]): string =>
  `^(?:(?:${[...values, ...others].join('|')})(?:, ?|$))+$`;

/** The schema of a text for which an editor suggests values. Undefined for any other value. */
const suggestingSchemaOf = ({ form, values }: Pick<Parser, 'form' | 'values'> = {}) => {
  if (!values || (form && form.kind !== 'names')) return undefined;
  if (!form) return { ...TEXT, examples: values };
  return {
    type: 'string',
    pattern: namesPattern(values, form.others),
    errorMessage: 'This name is not known. `npx redlock-chaos list` lists them all.',
    examples: values,
  };
};

const SUGGESTING = CONFIGURABLE.flatMap((name) => {
  const schema = suggestingSchemaOf(withChoices(OPTIONS[name]).parse);
  return schema ? [{ key: keyOf(name), schema }] : [];
});

/** Options with the same values share the definition of the first, since some are long. */
const definitionFor = (parse: OptionSpec['parse']): string | undefined =>
  SUGGESTING.find(({ schema }) => isDeepStrictEqual(schema, suggestingSchemaOf(parse)))?.key;

const SUGGESTED_TEXTS = SUGGESTING.filter(
  (one) => SUGGESTING.find(({ schema }) => isDeepStrictEqual(schema, one.schema)) === one,
).map(({ key, schema }) => [key, schema]);

const KNOWN_SKIPS = ref(String(definitionFor(OPTIONS.skip.parse)));
const SUGGESTED_SKIPS = { anyOf: [KNOWN_SKIPS, TEXT] };
const FILE_IN_LIST = { type: 'string', pattern: `(?:^|,)(?:${SCENARIO_FILE_PATTERN})(?:,|$)` };

/** `skip` may have any name only beside a scenario file, whose scenarios no editor knows. */
const SKIP_RULE = {
  if: {
    required: ['scenario'],
    properties: { scenario: { anyOf: [FILE_IN_LIST, { type: 'array', contains: FILE_IN_LIST }] } },
  },
  else: { properties: { skip: oneOrList(KNOWN_SKIPS) } },
};

const bareNumbersOf = ({ least, most, bareUnit }: TimeLimits): Schema[] => [
  ...(least === 0 ? [{ const: 0 }] : []),
  ...(bareUnit ? [{ type: 'integer', minimum: LEAST_BARE_NUMBER, maximum: most }] : []),
];

/** The schema of one value, as the option's parser describes it. */
const valueSchemaOf = ({ parse }: OptionSpec): Schema => {
  const form = parse?.form;
  switch (form?.kind) {
    case 'integer':
      return { type: 'integer', maximum: form.most };
    case 'choice':
      return form.orPattern
        ? { anyOf: [{ enum: form.choices }, { type: 'string', pattern: form.orPattern }] }
        : { enum: form.choices };
    case 'time':
      return { anyOf: [ref('time'), ...bareNumbersOf(form)] };
    default: {
      const definition = definitionFor(parse);
      return definition ? ref(definition) : TEXT;
    }
  }
};

const shapeOf = (name: OptionName, spec: OptionSpec): Schema => {
  const { flags, parse, repeats, inFile, mergesByName } = OPTIONS[name];
  const value = valueSchemaOf(spec);
  if (name === 'request') return REQUESTS;
  if (mergesByName) return oneOrList(ref('namedValues'));
  if (inFile === 'named code') return oneOrList({ anyOf: [TEXT, mapOf(oneOrList(TEXT))] });
  if (repeats && /<name\[?=/.test(flags)) return oneOrList({ anyOf: [value, mapOf(TEXT)] });
  if (name === 'skip') return oneOrList(SUGGESTED_SKIPS);
  if (inFile === 'text' && !parse) return ANY_VALUE;
  if (repeats) return oneOrList(value);
  // Draft 7 ignores a description that stands beside `$ref`.
  if (flags.endsWith('>')) return '$ref' in value ? { allOf: [value] } : value;
  // A switch, whose value may be optional, as in `--keep [when]`.
  return parse ? { anyOf: [{ type: 'boolean' }, value] } : { type: 'boolean' };
};

const propertiesOf = (name: OptionName): [string, Schema][] => {
  const spec = withChoices(OPTIONS[name]);
  const { plural } = OPTIONS[name];
  const description = spec.description + (spec.byDefault ? ` Default: ${spec.byDefault}.` : '');
  const own: [string, Schema] = [keyOf(name), { description, ...shapeOf(name, spec) }];
  return plural ? [own, [plural, { $ref: `#/properties/${keyOf(name)}` }]] : [own];
};

const OTHER_SHAPES: Readonly<Record<string, Schema>> = {
  [COMMAND]: { anyOf: [{ type: 'string' }, listOf(ANY_VALUE)] },
  [SOURCES]: { type: 'object', additionalProperties: ref('source') },
  [LOCK_TEST]: { type: 'object', allOf: [{ $ref: '#' }], required: [COMMAND] },
};

/** A file may have `request` or `requests`, but not both. */
const EXCLUSIONS = CONFIGURABLE.flatMap((name) => {
  const { plural } = OPTIONS[name];
  return plural ? [[plural, { not: { required: [keyOf(name)] } }]] : [];
});

/** Draft 7 is the latest that all editors know. */
const configurationSchema = (): Schema => ({
  $schema: 'http://json-schema.org/draft-07/schema#',
  title: 'The configuration of redlock-chaos',
  type: ['object', 'null'],
  properties: {
    ...objectOf(OTHER_KEYS, (key) => OTHER_SHAPES[key] ?? TEXT).properties,
    ...Object.fromEntries(CONFIGURABLE.flatMap(propertiesOf)),
  },
  additionalProperties: false,
  ...SKIP_RULE,
  dependencies: Object.fromEntries(EXCLUSIONS),
  definitions: { ...DEFINITIONS, ...Object.fromEntries(SUGGESTED_TEXTS) },
});

/** JSON with one line for each key of the configuration. */
const jsonOf = (value: unknown, indent = ''): string => {
  const isMap = typeof value === 'object' && value !== null && !Array.isArray(value);
  if (!isMap || indent.length > 2) return JSON.stringify(value);
  const members = Object.entries(value).map(
    ([key, member]) => `${indent}  ${JSON.stringify(key)}: ${jsonOf(member, `${indent}  `)}`,
  );
  return `{\n${members.join(',\n')}\n${indent}}`;
};

export const renderConfigurationSchema = (): string => `${jsonOf(configurationSchema())}\n`;
