/**
 * A proposal is what `init` makes of a project: the settings for `redlock-chaos.yaml`, and what it
 * tells the user about them. This file turns one into those two texts.
 */
import { Document, visit } from 'yaml';

export interface Setting {
  readonly key: string;
  readonly value: string | readonly string[] | Readonly<Record<string, string>>;
  /** Stands above the setting in the file. It may have several lines. */
  readonly comment: string;
  /** The setting is written as a comment, for the user to complete. */
  readonly isExample?: boolean;
}

export interface Proposal {
  /** What was found, and what the test cannot honour, with one or two sentences for each line. */
  readonly findings: readonly string[];
  readonly settings: readonly Setting[];
  /** What the user must do before the first test, besides naming a request. */
  readonly todo: readonly string[];
}

const REQUEST: Setting = {
  key: 'request',
  value: 'POST /orders',
  comment: 'A request that changes data. The test races it, and injects faults into its work.',
  isExample: true,
};

/** The `setup` for a project in which we found nothing that creates the tables. */
export const UNKNOWN_SETUP: Setting = {
  key: 'setup',
  value: './migrate && ./seed',
  comment: 'The database starts empty. This creates the tables, and the rows that requests need.',
  isExample: true,
};

export const NO_MIGRATION =
  'Found nothing that creates the tables. Unless your application does that when it starts, put the command into `setup`.';

export const NO_SQL =
  'The test compares the data of PostgreSQL, MySQL and Redis by itself. For data elsewhere, add an invariant with --verify, or a command that prints the data with --state.';

const commented = (text: string): string => text.replace(/^(?=.)/gm, '# ');

const settingText = ({ key, value, comment, isExample }: Setting): string => {
  const document = new Document({ [key]: value });
  visit(document, {
    Seq: (_, list) => {
      list.flow = true;
    },
  });
  const text = document.toString({ lineWidth: 0, flowCollectionPadding: false });
  return `${commented(comment)}\n${isExample ? commented(text) : text}`;
};

export const configurationText = ({ settings }: Proposal): string =>
  [
    '# The options of `redlock-chaos test`. Any other option can be added here, without its dashes.\n',
    ...[...settings, REQUEST].map(settingText),
  ].join('\n');

export const proposalInWords = ({ findings, todo }: Proposal, file: string): string => {
  const request =
    'a request that changes data. Put one of yours in the place of this example:\n\n' +
    `  npx redlock-chaos test --request '${REQUEST.value}'\n`;
  const rest =
    todo.length === 0
      ? `One thing is left to add: ${request}`
      : `Before the first test:\n${todo.map((step) => `- ${step}\n`).join('')}\nThen add ${request}`;
  return `${findings.join('\n')}\n\nWrote ${file}. ${rest}`;
};
