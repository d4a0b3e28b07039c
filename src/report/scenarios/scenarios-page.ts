/**
 * Renders all scenarios as one Markdown page, which is docs/reference/scenarios.md and the output of
 * `list --markdown`. It has an overview table, and for each scenario its expectations and its steps
 * on each kind of servers.
 */
import type { Scenario } from '../../model/scenario.ts';
import {
  type DistinctStory,
  defaultLocksInWords,
  distinctStories,
  expectations,
  fullExpectationInWords,
  recoveryInWords,
  stepsInWords,
  storySettingsInWords,
} from './scenario-in-words.ts';

const row = (...cells: readonly string[]): string =>
  `| ${cells.map((cell) => cell.replaceAll('|', '\\|').replaceAll(/\s+/g, ' ').trim()).join(' | ')} |`;

const table = (headings: readonly string[], rows: readonly (readonly string[])[]): string[] => [
  row(...headings),
  `|${'---|'.repeat(headings.length)}`,
  ...rows.map((cells) => row(...cells)),
];

const overview = (scenarios: readonly Scenario[]): string[] =>
  table(
    ['scenario', 'what happens', 'locks', 'must be caught'],
    scenarios.map((scenario) => {
      const { name, sentence, broken = [] } = scenario;
      return [
        `[${name}](#${name})`,
        sentence,
        defaultLocksInWords(scenario),
        broken.map(({ lock }) => lock).join(', '),
      ];
    }),
  );

const storySection = (distinct: DistinctStory): string[] => {
  const { where, story } = distinct;
  const steps = stepsInWords(story);
  return [
    `On ${where}:`,
    '',
    ...storySettingsInWords(distinct).map(([name, words]) => `- ${name}: ${words}`),
    `- Recovery: ${recoveryInWords(story)}`,
    ...(story.thresholds ?? []).map((threshold) => `- Threshold: \`${threshold}\``),
    '',
    ...(steps.length > 0 ? [...steps.map((line, index) => `${index + 1}. ${line}`), ''] : []),
  ];
};

const section = (scenario: Scenario): string[] => [
  `## ${scenario.name}`,
  '',
  scenario.story,
  '',
  ...table(
    ['lock', 'expected', 'since'],
    expectations(scenario).map(([lockInWords, expectation]) => [
      lockInWords,
      `\`${fullExpectationInWords(expectation)}\``,
      expectation.why ?? '',
    ]),
  ),
  '',
  ...distinctStories(scenario).flatMap(storySection),
  ...(scenario.sources.length > 0
    ? [`Sources: ${scenario.sources.map((source) => `<${source}>`).join(', ')}`, '']
    : []),
];

export const renderScenariosPage = (scenarios: readonly Scenario[]): string =>
  [
    '# Scenarios',
    '',
    'Generated from `chaos/` by `npm run docs`; do not edit. Run one with `redlock-chaos run --scenario <name>`, all with `--scenario all`.',
    'A scenario is a plan of faults. The instances that compete for the lock are the `contenders` of a scenario file. Most scenarios also run on locks with a known bug, and must catch those. That shows that a pass means something.',
    '',
    ...overview(scenarios),
    '',
    ...scenarios.flatMap(section),
  ].join('\n');
