/** Editors accept what the command accepts, and mark what it refuses. */
import { Ajv } from 'ajv';
import { expect, it } from 'vitest';
import { parse, stringify } from 'yaml';
import { SCENARIOS } from '../../../../chaos/catalogue.ts';
import { jsonSchema } from './json-schema.ts';

const validate = new Ajv({ allErrors: true, allowUnionTypes: true }).compile(jsonSchema());
/** The places of mistakes in a YAML file, each once. */
const marked = (text: string): string[] => {
  validate(parse(text));
  return [...new Set((validate.errors ?? []).map(({ instancePath }) => instancePath))];
};

it('matches the published schema; to update it: `npx vitest run --project unit src/run/planning/scenario-file/json-schema.test.ts -u`', async () => {
  await expect(`${JSON.stringify(jsonSchema(), null, 2)}\n`).toMatchFileSnapshot(
    '../../../../docs/scenario.schema.json',
  );
});

it.each(SCENARIOS.map((scenario) => [scenario.name, scenario] as const))(
  'fits %s as a file',
  (_, scenario) => {
    expect(marked(stringify(scenario))).toEqual([]);
  },
);

const file = (step: string, more = ''): string =>
  `name: mine\nstories:\n  single:\n    steps:\n      - ${step}\n    expect: holds\n${more}`;

it('fits a short file', () => {
  expect(marked(file('{ inject: { kind: kill, nodes: a vote }, for: ttl }'))).toEqual([]);
});

it('fits times with a unit', () => {
  const step = '{ inject: { kind: step-clock, nodes: all, by: -3s }, for: 1m30s, limit: 500 }';
  expect(marked(file(step))).toEqual([]);
});

it.each([
  [file('{ let: [] }', 'sentense: x\n'), ''],
  [file('{ let: [] }', 'locks: [singel]\n'), '/locks/0'],
  [file('{ let: [] }').replace('holds', 'hold'), '/stories/single/expect'],
  [file('{ let: [] }').replace('single', 'sngle'), '/stories'],
  [file('{ when: { on: event, type: entered }, let: [] }'), '/stories/single/steps/0/when/type'],
  [file('{ inject: { kind: kil, nodes: all } }'), '/stories/single/steps/0/inject/kind'],
  [
    file('{ inject: { kind: latency, nodes: all, latency: soon } }'),
    '/stories/single/steps/0/inject/latency',
  ],
  [
    file('{ inject: { kind: refuse, nodes: all, from: contendrs } }'),
    '/stories/single/steps/0/inject/from',
  ],
  [file('{ let: [], keep: [c1] }'), '/stories/single/steps/0'],
])('marks the mistake: %#', (text, place) => {
  expect(marked(text)).toContain(place);
});
