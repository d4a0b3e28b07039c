/**
 * Makes the JSON schema of the configuration file from the table of options, so that editors
 * complete and check its keys. `npm run docs` writes it to docs/configuration.schema.json.
 *
 * The reader takes every scalar as text, so it also accepts spellings such as `jobs: "2"` and
 * `for: 1H`. The schema asks for the plain ones, which keeps an editor's messages simple.
 */
import { SOURCE_KINDS } from '../../logs/sources/log-source.ts';
import { TIME_PATTERN } from '../../model/length-of-time.ts';
import type { OptionSpec } from '../../model/options/option.ts';
import { OPTIONS, type OptionName } from '../../model/options/table.ts';
import { withChoices } from '../help/options-of-table.ts';
import { COMMAND, CONFIGURABLE, keyOf, LOCK_TEST, SOURCES } from './configuration-keys.ts';
import { KEYS_OF_REQUEST, KEYS_OF_SOURCE, OTHER_KEYS } from './key-meanings.ts';

type Schema = Readonly<Record<string, unknown>>;

/** YAML reads a text such as `8.4` as a number. */
const TEXT = { type: ['string', 'number'] };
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

const TIME = {
  type: 'string',
  pattern: TIME_PATTERN.source,
  errorMessage: 'Write a number with its unit, such as 500ms, 90s or 1h.',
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
  time: TIME,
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

/** The values that an editor suggests for the options that take any text. */
const SUGGESTIONS = CONFIGURABLE.flatMap((name) => {
  const { form, values } = withChoices(OPTIONS[name]).parse ?? {};
  return values && !form ? [{ key: keyOf(name), values }] : [];
});

/** Options with the same suggestions share the definition of the first, since some are long. */
const definitionFor = (values: readonly string[] | undefined): string | undefined =>
  SUGGESTIONS.find((other) => other.values.join() === values?.join())?.key;

const SUGGESTED_TEXTS = SUGGESTIONS.filter(({ key, values }) => definitionFor(values) === key).map(
  ({ key, values }) => [key, { ...TEXT, examples: values }],
);

/** The schema of one value, as the option's parser describes it. */
const valueSchemaOf = ({ parse }: OptionSpec): Schema => {
  const form = parse?.form;
  switch (form?.kind) {
    case 'integer':
      return { type: 'integer', maximum: form.most };
    case 'choice':
      return { enum: form.choices };
    case 'time':
      return { anyOf: [ref('time'), ...(form.bareUnit ? [{ type: 'integer', minimum: 1 }] : [])] };
    default: {
      const definition = definitionFor(parse?.values);
      return definition ? ref(definition) : TEXT;
    }
  }
};

const shapeOf = (name: OptionName, spec: OptionSpec): Schema => {
  const { flags, parse, repeats, inFile, mergesByName } = OPTIONS[name];
  const value = valueSchemaOf(spec);
  if (name === 'request') return REQUESTS;
  if (mergesByName) return oneOrList(ref('namedValues'));
  if (inFile === 'named code') return oneOrList({ anyOf: [TEXT, mapOf(TEXT)] });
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
