/**
 * Renders one scenario as plain text, for `redlock-chaos list NAME`: its description, what is
 * expected of each lock, its steps on each kind of servers, and its sources.
 */
import type { Scenario } from '../../model/scenario.ts';
import { escapeText } from '../text/escape.ts';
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

const labelledLine = (name: string, words: string): string => `  ${name.padEnd(9)}  ${words}`;

/** The settings and numbered steps for one kind of servers. */
const storyText = (distinct: DistinctStory): string[] => {
  const { where, story } = distinct;
  return [
    `On ${where}`,
    ...storySettingsInWords(distinct).map(([name, words]) => labelledLine(name, words)),
    ...stepsInWords(story).map((line, index) => `  ${String(index + 1).padStart(2)}. ${line}`),
    labelledLine('Recovery', recoveryInWords(story)),
    ...(story.thresholds ?? []).map((threshold) => labelledLine('Threshold', threshold)),
    '',
  ];
};

const expectationText = (scenario: Scenario): string[] => {
  const rows = expectations(scenario);
  const width = Math.max(...rows.map(([lockInWords]) => lockInWords.length));
  return rows.map(
    ([lockInWords, expectation]) =>
      `  ${lockInWords.padEnd(width)}  ${fullExpectationInWords(expectation)}${expectation.why ? `, since ${expectation.why}` : ''}`,
  );
};

/** @param remarks a line below the title */
export const renderScenario = (scenario: Scenario, remarks = ''): string =>
  [
    `${scenario.name}: ${scenario.sentence}`,
    ...(remarks === '' ? [] : [remarks]),
    '',
    // A scenario's own `story` is its description in prose.
    ...(scenario.story === '' ? [] : [scenario.story, '']),
    `Locks: ${defaultLocksInWords(scenario)}`,
    '',
    'Expected of',
    ...expectationText(scenario),
    '',
    ...distinctStories(scenario).flatMap(storyText),
    ...(scenario.sources.length > 0
      ? ['Sources', ...scenario.sources.map((source) => `  ${source}`), '']
      : []),
  ]
    .flatMap((line) => line.split('\n'))
    .map(escapeText)
    .join('\n');
