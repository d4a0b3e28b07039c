/**
 * Writes a scenario as people write theirs: short values on one line, and no field that only
 * repeats a default.
 */
import { Document, isCollection, isScalar, visit } from 'yaml';
import type { Scenario, Story } from '../../../model/scenario.ts';

/** Collections that have a line for each entry. */
const LONG = ['stories', 'workload', 'roles', 'steps', 'expect'];

const withoutDefaults = ({ steps, ...story }: Story): object => {
  const { recovery, coverage, expect, ...setting } = story;
  const written = steps.map(({ name, when, atLatest, detain, ...action }, index) => {
    const isDefault = index > 0 && when.on === 'previous' && when.plus === undefined;
    return { name, when: isDefault ? undefined : when, atLatest, detain, ...action };
  });
  return { ...setting, steps: written, recovery, coverage, expect };
};

/** `comment`: lines above the scenario. */
export const writeScenario = (
  scenario: Pick<Scenario, 'name' | 'sentence' | 'story' | 'stories'>,
  comment: readonly string[],
): string => {
  const stories = Object.fromEntries(
    Object.entries(scenario.stories).map(([topology, story]) => [topology, withoutDefaults(story)]),
  );
  const document = new Document({ ...scenario, stories }, { aliasDuplicateObjects: false });
  visit(document, {
    Pair(_, { key, value }) {
      if (isScalar(key) && isCollection(value)) {
        value.flow =
          value.items.length === 0 ||
          ![...LONG, ...Object.keys(stories)].includes(String(key.value));
      }
    },
  });
  document.commentBefore = comment.map((line) => ` ${line}`).join('\n');
  return document.toString({ lineWidth: 0 });
};
