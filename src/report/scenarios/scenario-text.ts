/** Prints one scenario as plain text: story, expectations, steps and sources. */
import type { Scenario } from '../../model/scenario.ts';
import { escapeText } from '../text/escape.ts';
import {
  type DistinctStory,
  defaultLocksInWords,
  distinctStories,
  expectations,
  fullExpectationInWords,
  recoveryInWords,
  settingInWords,
  stepsInWords,
} from './scenario-in-words.ts';

const entry = (name: string, words: string): string => `  ${name.padEnd(9)}  ${words}`;

const storyText = (distinct: DistinctStory): string[] => {
  const { where, story } = distinct;
  return [
    `On ${where}`,
    ...settingInWords(distinct).map(([name, words]) => entry(name, words)),
    ...stepsInWords(story).map((line, index) => `  ${String(index + 1).padStart(2)}. ${line}`),
    entry('Recovery', recoveryInWords(story)),
    ...(story.thresholds ?? []).map((threshold) => entry('Threshold', threshold)),
    '',
  ];
};

const expectationText = (scenario: Scenario): string[] => {
  const all = expectations(scenario);
  const width = Math.max(...all.map(([whose]) => whose.length));
  return all.map(
    ([whose, own]) =>
      `  ${whose.padEnd(width)}  ${fullExpectationInWords(own)}${own.why ? `, since ${own.why}` : ''}`,
  );
};

export const renderScenario = (scenario: Scenario): string =>
  [
    `${scenario.name}: ${scenario.sentence}`,
    '',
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
