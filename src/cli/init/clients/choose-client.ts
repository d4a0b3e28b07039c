/** Looks for clients in the working folder, and adds the best of them to what `init` proposes. */
import { list } from '../../../model/phrases.ts';
import { foreignAddressesIn } from '../foreign-addresses.ts';
import { canRecord, type Proposal, type Setting } from '../proposal.ts';
import { brunoClients } from './bruno.ts';
import { type Client, firstFew } from './client.ts';
import { projectPaths } from './client-files.ts';
import { cypressClients } from './cypress.ts';
import { hurlClients } from './hurl.ts';
import { inProcessTestsNote } from './in-process-tests.ts';
import { playwrightClients } from './playwright.ts';
import { postmanClients } from './postman.ts';
import { pytestPlaywrightClients } from './pytest-playwright.ts';
import { scriptClients } from './scripts/script-clients.ts';

const SUITE_FINDERS = [playwrightClients, pytestPlaywrightClients, cypressClients];
const COLLECTION_FINDERS = [hurlClients, postmanClients, brunoClients];

/** The command of a client may have the text of a script in it. */
const withoutForeignAddresses = (client: Client): Client => {
  const foreign = foreignAddressesIn(client.name, client.command);
  if (!foreign) return client;
  return { ...client, command: foreign.shown, changes: [...client.changes, foreign.reason] };
};

/**
 * Clients that need no change come first. Then suites and scripts come before collections, which
 * are often only lists of examples.
 */
export const findClients = (pageChanges: readonly string[] = []): Client[] => {
  const paths = projectPaths();
  const suites = SUITE_FINDERS.flatMap((find) => find(paths)).map((suite) => ({
    ...suite,
    changes: [...suite.changes, ...pageChanges],
  }));
  return [...suites, ...scriptClients(paths), ...COLLECTION_FINDERS.flatMap((find) => find(paths))]
    .map(withoutForeignAddresses)
    .sort((one, other) => Math.sign(one.changes.length) - Math.sign(other.changes.length));
};

/** The name of a file may have characters that would end a comment or command the terminal. */
const printable = (text: string): string => text.replace(/\p{Cc}/gu, '?');

const settingsOf = ({ command, changes, recordPort }: Client): Setting[] => {
  const isExample = changes.length > 0;
  const comment = [
    'The test records the requests of this command, and races each request that changes data.',
    ...(isExample ? ['Before you use it:', ...changes.map((one) => `- ${printable(one)}`)] : []),
  ].join('\n');
  const portComment =
    'The client expects your application on this port, so it must be free.\nWith this option, a request to another web server on this machine gets only a warning.';
  return [
    { key: 'client', value: command, comment, isExample },
    ...(recordPort
      ? [{ key: 'record-port', value: recordPort, comment: portComment, isExample }]
      : []),
  ];
};

export const withClient = ({ pageChanges = [], ...proposal }: Proposal): Proposal => {
  if (!canRecord(proposal)) {
    const note = `The test cannot restore the data of ${list(proposal.unrestorable ?? [])}, so it cannot record your tests or your clicks. It can race requests that you write.`;
    return { ...proposal, findings: [...proposal.findings, note] };
  }
  const [client, ...otherClients] = findClients(pageChanges);
  // Without a suite, they still matter to a user who records their clicks.
  const todo = [
    ...proposal.todo,
    ...pageChanges.filter((change) => !client?.changes.includes(change)),
  ].map(printable);
  if (client === undefined) {
    const note = inProcessTestsNote(projectPaths());
    return {
      ...proposal,
      findings: [...proposal.findings, ...(note ? [printable(note)] : [])],
      todo,
    };
  }
  const { name, command, changes, advice } = client;
  const isReady = changes.length === 0;
  const findings = [
    isReady
      ? `Found ${name}, so the client is \`${command}\`.`
      : `Found ${name}. Some requests might not go to the test, so \`client\` is commented out. Before you use it:`,
    ...(isReady ? [] : [...changes, ...advice].map((step) => `- ${step}`)),
    ...(otherClients.length > 0
      ? [
          `Also found ${firstFew(otherClients.map((other) => other.name))}. To record another client, change \`client\`.`,
        ]
      : []),
  ];
  return {
    ...proposal,
    findings: [...proposal.findings, ...findings.map(printable)],
    settings: [...proposal.settings, ...settingsOf(client)],
    todo: [...todo, ...(isReady ? advice.map(printable) : [])],
  };
};
