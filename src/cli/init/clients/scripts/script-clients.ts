/**
 * Makes clients of the end-to-end scripts that read their address from a variable. No runner
 * directs their requests, so any other address in their code counts as a destination.
 */
import { LISTEN } from '../../../../model/service.ts';
import { filesInFolder } from '../../../../testbed/project-files.ts';
import { PLAIN_PATH } from '../../variables/local-urls.ts';
import { overrideChanges } from '../../variables/overriding-files.ts';
import { variablesOfProject } from '../../variables/project-variables.ts';
import { VARIABLES_SET_BY_TEST } from '../browser-suite.ts';
import { addressWord, type Client, firstFew, runIn } from '../client.ts';
import { unreadableAmong } from '../client-files.ts';
import { inProcessToolIn } from '../in-process-tests.ts';
import { isLocal, originOf, pathOf } from '../url-parts.ts';
import { packageScripts } from './package-scripts.ts';
import type { Script } from './script.ts';
import { addressesIn, type VariableRead } from './script-addresses.ts';
import { shellScripts } from './shell-scripts.ts';
import { goScripts, pytestScripts } from './test-folders.ts';

const SENDS_REQUESTS =
  /\bfetch\(|\bcurl |["'](supertest|superagent|axios|got|ky|undici|pactum|frisby|chai-http|(k6\/|net\/|node:)?http)["']|\b(import|from) (requests|httpx|aiohttp|urllib)/;
/** Such code starts or mocks the application, or belongs to a suite, which has its own finder. */
const IS_NO_CLIENT =
  /\.listen\(|\b(express|Flask|FastAPI|ListenAndServe|(jest|vi)\.(mock|fn|spyOn))\(|["'](nock|msw|@testing-library|@playwright)\b|\b(from|import) (django|playwright|unittest\.mock|responses|respx)\b/;
const STARTS_PROGRAMS = /\b(child_process|execa|subprocess|os\/exec|testcontainers)\b/g;
const OVERRIDES = /\boverride(?:: *true|=True)|\bgodotenv\.Overload/g;

const ADDRESS_NAME =
  /(URL|URI|HOST(NAME)?|ORIGIN|ENDPOINT|ADDR(ESS)?|DOMAIN|DSN|SERVER|(^|_)(BASE|PORT))$/i;
const APPLICATION_NAME =
  /^((E2E|TEST|SMOKE|INTEGRATION|API|APP|BASE|SERVER|SERVICE|BACKEND|TARGET|SITE|WEB|HTTP)_?)*(URL|URI|ORIGIN|ENDPOINT|BASE|HOST|PORT)$/i;
const OTHER_SERVICE =
  /MAIL|SMTP|S3|AWS|MINIO|ELASTIC|SEARCH|AUTH|KEYCLOAK|STRIPE|MOCK|PROXY|DB|FRONT/i;
const SERVERS_OF_TEST = ['DATABASE_URL', 'REDIS_URL'];

/** A read, with the value that the variable has outside the test. */
interface Address extends VariableRead {
  readonly usual: string;
}

const valueInTest = ({ name, usual, isLocalPort }: Address): string | undefined => {
  if (isLocalPort) return LISTEN;
  const isUrl = usual === '' ? !/(HOST|PORT)$/i.test(name) : /^https?:/.test(usual);
  return isUrl && PLAIN_PATH.test(pathOf(usual)) ? `{url}${pathOf(usual)}` : undefined;
};

/** The variables that lead to the application, with their values in the test. */
const applicationVariables = (addresses: readonly Address[]): Map<string, string> => {
  const settable = addresses.filter(valueInTest);
  const named = settable.filter(({ name }) => APPLICATION_NAME.test(name));
  const first =
    named[0] ??
    settable.find(
      ({ name, usual }) =>
        (isLocal(usual) || (usual === '' && name.endsWith('_BASE_URL'))) &&
        !OTHER_SERVICE.test(name),
    );
  if (first === undefined) return new Map();
  // A second variable may mean a second service, unless it usually leads to the same server.
  const alike = named.filter(({ usual }) => usual && originOf(usual) === originOf(first.usual));
  return new Map([first, ...alike].map((one) => [one.name, valueInTest(one) ?? '']));
};

/** A test of a sign-up reads its mail from a catcher, on this machine or in the compose file. */
const isMailCatcher = ({ name, usual }: Address): boolean =>
  /^(MAIL|SMTP)/.test(name) && (isLocal(usual) || /^[\w-]+$/.test(usual));

const sentenceOn = (items: readonly string[], sentence: (named: string) => string): string[] =>
  items.length > 0 ? [sentence(firstFew(items))] : [];

const changesIn = (
  script: Script,
  names: readonly string[],
  others: readonly string[],
): string[] => {
  const files = script.files.map((file) => ({ ...file, ...addressesIn(file) }));
  const inFiles = (find: (file: (typeof files)[number]) => readonly string[] | null | undefined) =>
    files.flatMap((file) => (find(file) ?? []).map((one) => `${one} (${file.path})`));
  return [
    ...unreadableAmong(files),
    ...sentenceOn(
      inFiles(({ fixed }) => fixed),
      (origins) =>
        `The script names ${origins}. Where that is your application, use ${names[0]} instead. Leave out the tests that change data elsewhere.`,
    ),
    ...sentenceOn(
      others,
      (variables) =>
        `The script also takes an address from ${variables}. Where that is your application, write \`NAME={url}\` before the runner in \`client\`. Leave out the tests that change data elsewhere.`,
    ),
    ...sentenceOn(
      [
        ...inFiles(({ assigned }) =>
          assigned.filter((name) => [...names, ...SERVERS_OF_TEST].includes(name)),
        ),
        ...inFiles(({ text }) => text?.match(OVERRIDES)),
      ],
      (settings) =>
        `The script sets ${settings}. Remove that, since it replaces the test's address.`,
    ),
    ...sentenceOn(
      [...script.unread, ...inFiles(({ text }) => text?.match(STARTS_PROGRAMS))],
      (programs) =>
        `The script also uses ${programs}. Make sure that this starts no application, and changes none of your data.`,
    ),
  ];
};

const addressesOf = ({ files, folder }: Script): Address[] => {
  const ofProject = variablesOfProject(filesInFolder(folder));
  const usualOf = ({ name, fallback }: VariableRead): string =>
    fallback ?? ofProject.find((one) => one.name === name)?.value ?? '';
  return files
    .flatMap((file) => addressesIn(file).reads)
    .map((read) => ({ ...read, usual: usualOf(read) }))
    .filter(
      ({ name, usual, isLocalPort }) =>
        isLocalPort || ADDRESS_NAME.test(name) || usual.includes('://'),
    );
};

const clientOf = (script: Script): Client[] => {
  const addresses = addressesOf(script);
  const variables = applicationVariables(addresses);
  if (variables.size === 0) return [];
  const names = [...variables.keys()];
  const safeNames = [...names, ...VARIABLES_SET_BY_TEST, ...SERVERS_OF_TEST, 'PORT'];
  const others = addresses.filter(({ name }) => !safeNames.includes(name));
  const assignments = [...variables]
    .filter(([name, value]) => value !== '{url}' || !VARIABLES_SET_BY_TEST.includes(name))
    .map(([name, value]) => `${name}=${addressWord(value)}`);
  const commands = script.commands.map((one) => runIn(script.folder, [...assignments, one]));
  const usedNames = addresses.map(({ name }) => name).filter((name) => safeNames.includes(name));
  const overridesIn = (one: string): string[] => overrideChanges([one], usedNames);
  const command = commands.find((one) => overridesIn(one).length === 0) ?? commands[0] ?? '';
  const unknown = others.filter((one) => !isMailCatcher(one)).map(({ name }) => name);
  const advice = sentenceOn(
    others.filter(isMailCatcher).map(({ name }) => name),
    (mail) =>
      `Your client uses a mail catcher, which the test does not start. Start it, and let ${mail} lead to it.`,
  );
  const changes = [...changesIn(script, names, unknown), ...overridesIn(command)];
  return [{ name: script.name, command, changes, advice }];
};

const sendsFromOutside = ({ files }: Script): boolean =>
  files.some(({ text = '' }) => SENDS_REQUESTS.test(text)) &&
  !files.some(({ text = '' }) => IS_NO_CLIENT.test(text) || inProcessToolIn(text));

export const scriptClients = (paths: readonly string[]): Client[] =>
  [packageScripts, pytestScripts, goScripts, shellScripts]
    .flatMap((find) => find(paths))
    .filter(sendsFromOutside)
    .flatMap(clientOf);
