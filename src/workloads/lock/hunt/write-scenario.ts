/**
 * Writes the YAML of a scenario file, with which a user can repeat a bug that `hunt` has found. The
 * file should read as if a person had written it: short values are on one line, and no field only
 * repeats a default.
 */

import { Document, isCollection, isScalar, visit } from 'yaml';
import type { Scenario, Story } from '../../../model/scenario.ts';

/** Collections that have a line for each entry. */
const MULTILINE_KEYS = ['stories', 'workload', 'roles', 'steps', 'expect'];

/**
 * Leaves out the trigger of a step that simply follows the one before, and puts the fields in
 * reading order.
 */
const withoutDefaults = ({ steps, ...story }: Story): object => {
  const { recovery, coverage, expect, ...setting } = story;
  const written = steps.map(({ name, when, atLatest, detain, ...action }, index) => {
    const isDefault = index > 0 && when.on === 'previous' && when.plus === undefined;
    return { name, when: isDefault ? undefined : when, atLatest, detain, ...action };
  });
  return { ...setting, steps: written, recovery, coverage, expect };
};

/** `comment` has the lines to put above the scenario. */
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
        // YAML's flow style puts a collection on one line, as in `{ on: event, type: enter }`.
        value.flow =
          value.items.length === 0 ||
          ![...MULTILINE_KEYS, ...Object.keys(stories)].includes(String(key.value));
      }
    },
  });
  document.commentBefore = comment.map((line) => ` ${line}`).join('\n');
  return document.toString({ lineWidth: 0 });
};
