/**
 * `redlock-chaos list [name]`: prints the tree of names, and the built-in locks. With a name, it
 * describes that part of the tree, that lock, or the scenarios of a user's file. Any other word is
 * searched for.
 */
import type { Command } from 'commander';
import { LOCKS } from '../../locks/built-in/catalogue.ts';
import type { LockDefinition } from '../../model/lock.ts';
import {
  covers,
  failoverIn,
  fullNameOf,
  fullNameOfScenario,
  groupOf,
  isGroup,
  onEachServer,
  scenarioIn,
  TREE_NAMES,
} from '../../model/name-tree.ts';
import { anyText, offering } from '../../model/options/parsers.ts';
import type { Scenario } from '../../model/scenario.ts';
import { renderScenario } from '../../report/scenarios/scenario-text.ts';
import { renderScenariosPage } from '../../report/scenarios/scenarios-page.ts';
import {
  CONDITIONS,
  questionOfGroup,
  sectionsOf,
  type TreeEntry,
  treeEntriesOf,
} from '../../report/scenarios/tree-sections.ts';
import { wrapUnderColumns } from '../../report/text/wrap.ts';
import { findByWords } from '../../run/planning/find-by-name.ts';
import { isScenarioFile, loadScenarios } from '../../run/planning/scenario-file/load-scenario.ts';
import type { HelpPage } from '../help/help-page.ts';
import { withHelpPage } from '../help/with-help-page.ts';
import { describeFailover, LAGGING_STANDBY_STEPS } from '../list/describe-failover.ts';
import { sayError } from '../output/output.ts';
import { knownNames } from '../selection/choose-scenarios.ts';
import { resolveName } from '../selection/resolve-name.ts';

type ListEntry = readonly [name: string, sentence: string];

const section = (title: string, entries: readonly ListEntry[]): string[] => {
  if (entries.length === 0) return [];
  const width = Math.max(...entries.map(([name]) => name.length));
  return [title, ...entries.map(([name, sentence]) => `  ${name.padEnd(width)}  ${sentence}`), ''];
};

const treeSections = (entries: readonly TreeEntry[]): string[] =>
  sectionsOf(entries).flatMap(({ group, entries: members }) =>
    section(
      group ? `${group}: ${questionOfGroup(group)}` : 'Scenarios without a group',
      members.map(({ name, sentence, isOnRequest }) => [
        name,
        isOnRequest ? `${sentence} (on request)` : sentence,
      ]),
    ),
  );

const lockSections = (locks: readonly LockDefinition[]): string[] => [
  ...section(
    'Locks',
    locks.filter(({ broken }) => !broken).map(({ name, sentence }) => [name, sentence]),
  ),
  ...section(
    'Locks that are broken on purpose, and run only with --lock or in `all`',
    locks.flatMap(({ name, broken }) => (broken ? [[name, broken] as const] : [])),
  ),
];

const overview = (scenarios: readonly Scenario[]): string =>
  [...treeSections(treeEntriesOf(scenarios)), ...lockSections(LOCKS)].join('\n');

/** A group is followed by the scenario of the same name, since `run` takes that word for it. */
const describeInTree = (fullName: string, scenarios: readonly Scenario[]): string[] => {
  const entries = treeEntriesOf(scenarios);
  if (isGroup(fullName)) {
    const namesake = fullNameOfScenario(fullName);
    return [
      ...treeSections(entries.filter((entry) => covers(fullName, entry.fullName))),
      ...(namesake === fullName
        ? []
        : [
            `\`run ${fullName}\` gives a lock the scenario below, and \`run ${fullName}/all\` the whole group.`,
            ...(fullName === 'failover'
              ? ['For a web service, `run failover` tests this group and the group recovery.']
              : []),
            '',
            ...describeInTree(namesake, scenarios),
          ]),
    ];
  }
  const failover = failoverIn(fullName)?.failover;
  const entryName = failover ? onEachServer(failover) : fullName;
  const group = groupOf(fullName);
  const remarks = [group && `It belongs to the group ${group}.`, CONDITIONS[entryName]]
    .filter(Boolean)
    .join(' ');
  const scenario = scenarios.find(({ name }) => name === scenarioIn(fullName));
  if (scenario) return [renderScenario(scenario, remarks)];
  return entries
    .filter((entry) => entry.fullName === entryName)
    .flatMap(({ name, sentence }) => [
      `${name}: ${sentence}`,
      remarks,
      '',
      ...(failover ? describeFailover(failover) : LAGGING_STANDBY_STEPS),
    ]);
};

/** The scenarios and locks whose description has the words. */
const search = (words: string, scenarios: readonly Scenario[]): string[] => {
  const found = findByWords(words, scenarios).map(({ name }) => fullNameOfScenario(name));
  const entries = treeEntriesOf(scenarios);
  const described = findByWords(words, entries);
  return [
    ...treeSections(
      entries.filter((one) => found.includes(one.fullName) || described.includes(one)),
    ),
    ...lockSections(findByWords(words, LOCKS)),
  ];
};

const lockInWords = ({ name, sentence, broken, options }: LockDefinition): string => {
  const meanings = Object.entries(options).map(
    ([option, { meaning }]): ListEntry => [option, meaning],
  );
  return [
    `${name}: ${broken === undefined ? sentence : `known to be broken, since ${broken}.`}`,
    '',
    ...(meanings.length > 0
      ? section('Options, with their defaults (--lock-option name=value)', meanings)
      : []),
  ].join('\n');
};

export const describeName = async (
  name: string,
  scenarios: readonly Scenario[],
): Promise<string> => {
  const lock = LOCKS.find((candidate) => candidate.name === name);
  if (lock) return lockInWords(lock);
  if (!isScenarioFile(name)) {
    const matches = fullNameOf(name) ? [] : search(name, scenarios);
    return matches.join('\n') || describeInTree(resolveName(name, scenarios), scenarios).join('\n');
  }
  const file = await loadScenarios(name, knownNames({}));
  // `wrongNames` is an error, which says that the file names locks or servers that we do not know.
  // They may exist with another lock or compose file, so warn and still describe it.
  if (file.wrongNames) sayError(file.wrongNames);
  return file.scenarios.map((scenario) => renderScenario(scenario)).join('\n');
};

const HELP: HelpPage = {
  summary: 'List the built-in scenarios and locks, or describe one of them.',
  description: [
    'List the scenarios in their groups, and the built-in locks. `--scenario`, `--only`, `--skip` and `--require` take the name of any group or scenario. With a name, describe that group, that scenario step by step, or that lock with its options. With any other word, list those that it describes.',
  ],
  examples: [
    { purpose: 'Read what a scenario does:', lines: ['list failover'] },
    {
      purpose: 'Find the scenarios and locks on a subject:',
      lines: ['list gc-pause'],
    },
  ],
  groups: [
    {
      title: 'Options',
      options: [
        { flags: '--markdown', description: 'Print the groups and scenarios as Markdown.' },
      ],
    },
  ],
};

export const addListCommand = (program: Command, scenarios: readonly Scenario[]): void => {
  withHelpPage(program.command('list'), HELP)
    .argument(
      '[name]',
      'Name a group, a scenario, a lock, a scenario file of your own, or a word to search for.',
      offering([...new Set([...TREE_NAMES, ...LOCKS.map(({ name }) => name)])], anyText),
    )
    .action(async (name: string | undefined, { markdown }: { readonly markdown?: true }) => {
      let text: string;
      if (markdown) text = renderScenariosPage(scenarios);
      else if (name === undefined) text = overview(scenarios);
      else text = await describeName(name, scenarios);
      // Wrap only in a terminal. In a pipe, lines stay whole so that grep finds them.
      const { isTTY, columns } = process.stdout;
      process.stdout.write(
        isTTY && columns > 0 && !markdown ? wrapUnderColumns(text, columns) : text,
      );
    });
};
