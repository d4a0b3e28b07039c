/** Turns a proposal into two texts: `redlock-chaos.yaml`, and the message to the user. */
import { Document, visit } from 'yaml';
import { list } from '../../model/phrases.ts';
import { BLANK } from '../configuration/blanks.ts';
import { schemaComment } from './schema-comment.ts';

export const FILE = 'redlock-chaos.yaml';

export interface Setting {
  readonly key: string;
  readonly value: string | number | readonly string[] | Readonly<Record<string, unknown>>;
  /** Stands above the setting in the file. It may have several lines. */
  readonly comment: string;
  /** The setting is written as a comment, for the user to complete. */
  readonly isExample?: boolean;
  /** Further entries of a map, which are written as comments below it. */
  readonly exampleEntries?: Readonly<Record<string, string>>;
}

/** What `run --scenario failover` does to each server of the project, by their names. */
export interface Failover {
  /** These have a replica, which takes over. */
  readonly promoted: readonly string[];
  /** These have none, so only their connections are interrupted. */
  readonly interrupted: readonly string[];
}

export interface Proposal {
  /** What was found, and what the test cannot honour, with one or two sentences for each line. */
  readonly findings: readonly string[];
  readonly settings: readonly Setting[];
  /** What the user must do before the first test, besides supplying the requests. */
  readonly todo: readonly string[];
  /** What the user must change so that the application's pages keep a browser within the test. */
  readonly pageChanges?: readonly string[];
  /** The servers whose data the test cannot restore, which rules out a recording. */
  readonly unrestorable?: readonly string[];
  readonly failover?: Failover;
  /** No process of the application serves requests. */
  readonly isOnlyWorker?: boolean;
}

export const canRecord = ({ unrestorable = [] }: Proposal): boolean => unrestorable.length === 0;

const CLIENT: Setting = {
  key: 'client',
  value: './journey.sh {url}',
  comment: 'A command that uses your application. The test records its requests, and races them.',
  isExample: true,
};

const REQUEST: Setting = {
  key: 'request',
  value: { send: 'POST /orders', body: { item: 7 } },
  comment: 'A request that changes data and can be repeated. A body like this is sent as JSON.',
  isExample: true,
};

const HEALTH: Setting = {
  key: 'health',
  value: '/health',
  comment: 'The test says whether your health check notices an instance that is stuck.',
  isExample: true,
};

/** The `setup` for a project in which we found nothing that creates the tables. */
export const UNKNOWN_SETUP: Setting = {
  key: 'setup',
  value: './migrate && ./seed',
  comment: 'The database starts empty. This creates the tables, and the rows that requests need.',
  isExample: true,
};

/** Without a server whose product it knows, the test has nothing else to compare. */
export const BLANK_STATE: Setting = {
  key: 'state',
  value: BLANK,
  comment:
    'Write a command that prints your data as JSON. It gets the variables of your application.\nFor example: curl -s "$COUCHDB_URL/orders/_all_docs?include_docs=true"',
};

export const NO_MIGRATION =
  'Found nothing that creates the tables. Unless your application does that when it starts, put the command into `setup`.';

export const NO_DATABASE =
  'The test compares the data of PostgreSQL, MySQL, MongoDB and Redis by itself. For data elsewhere, add an invariant with --verify, or a command that prints the data with --state.';

const commented = (text: string): string => text.replace(/^(?=.)/gm, '# ');

const yamlOf = (content: object): string => {
  const document = new Document(content);
  visit(document, {
    Seq: (_, list) => {
      list.flow = true;
    },
  });
  return document.toString({ lineWidth: 0, flowCollectionPadding: false });
};

export const settingText = ({
  key,
  value,
  comment,
  isExample,
  exampleEntries = {},
}: Setting): string => {
  const text = yamlOf({ [key]: value });
  const examples = Object.entries(exampleEntries).map(([name, entry]) =>
    commented(yamlOf({ [name]: entry })).replace(/^(?=.)/gm, '  '),
  );
  return `${commented(comment)}\n${isExample ? commented(text) : text}${examples.join('')}`;
};

const clientIn = (settings: readonly Setting[]): Setting | undefined =>
  settings.find(({ key }) => key === CLIENT.key);

export const heading = (): string =>
  `${schemaComment()}# Most options of \`run --help-all\` and \`test --help-all\` can be added here, without their dashes.\n`;

export const configurationText = (proposal: Proposal): string => {
  const { settings } = proposal;
  const drivers = canRecord(proposal) && !clientIn(settings) ? [CLIENT, REQUEST] : [REQUEST];
  const examples = proposal.isOnlyWorker ? [] : [...drivers, HEALTH];
  return [heading(), ...[...settings, ...examples].map(settingText)].join('\n');
};

const blanksInWords = (proposal: Proposal): string[] => {
  const lines = configurationText(proposal).split('\n');
  const blanks = proposal.settings.filter((setting) => settingText(setting).includes(BLANK));
  return lines
    .flatMap((line, index) => (line.includes(BLANK) ? index + 1 : []))
    .map((line, index) => `Fill in line ${line}. ${blanks[index]?.comment.replaceAll('\n', ' ')}`);
};

export const hasClient = ({ settings }: Proposal): boolean => {
  const client = clientIn(settings);
  return client !== undefined && !client.isExample;
};

const failoverInWords = ({ promoted, interrupted }: Failover): string => {
  const actions = [
    ...(promoted.length > 0 ? [`fails over ${list(promoted)}`] : []),
    ...(interrupted.length > 0 ? [`interrupts the connections to ${list(interrupted)}`] : []),
  ];
  return actions.join(', and ') || 'tests a failover';
};

const requestStepOf = (proposal: Proposal): string => {
  const lines = configurationText(proposal).split('\n');
  const first = lines.indexOf(`# ${REQUEST.key}:`) + 1;
  const last = lines.indexOf('', first);
  return `write one of your requests into lines ${first} to ${last}, and remove their #. Choose one that changes data each time, and gives your worker a job if you have one.`;
};

const WORKER_STEP =
  'let your worker call $WORK_URL/KEY in the place of its real work, so that the test sees each job.';

/** Continues a sentence that begins with "Now". */
const failoverStepOf = (proposal: Proposal, options: string): string => {
  const { failover = { promoted: [], interrupted: [] } } = proposal;
  const command = `${failoverInWords(failover)}:\n\n  npx redlock-chaos run --scenario failover${options}\n`;
  if (proposal.isOnlyWorker) return `${WORKER_STEP} This command then ${command}`;
  if (hasClient(proposal)) return `run this command, which ${command}`;
  return `${requestStepOf(proposal)} This command then ${command}`;
};

const furtherStepsOf = (proposal: Proposal, options: string): string => {
  const test = `To look for races and try other faults too:\n\n  npx redlock-chaos test${options}\n`;
  if (proposal.isOnlyWorker || hasClient(proposal) || !canRecord(proposal)) return test;
  return `${test}\nIf you would rather click through your application than write a request:\n\n  npx redlock-chaos test --record\n`;
};

/** @param nextStep continues a sentence that begins with "Now" */
export const stepsInWords = (todo: readonly string[], nextStep: string): string =>
  todo.length === 0
    ? `Now ${nextStep}`
    : `Before the first test:\n${todo.map((step) => `- ${step}\n`).join('')}\nThen ${nextStep}`;

/** @param options what a command needs to test this application, with a space before it */
export const proposalInWords = (proposal: Proposal, options = ''): string => {
  const todo = [...blanksInWords(proposal), ...proposal.todo];
  const rest = stepsInWords(todo, failoverStepOf(proposal, options));
  return `${proposal.findings.join('\n')}\n\nWrote ${FILE}. ${rest}\n${furtherStepsOf(proposal, options)}`;
};
