/**
 * Asks for the user's consent before a command runs without a guard, or without a copy of the
 * files. Each address that a search of the project finds needs an answer of its own.
 */

import { appendFileSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { BypassError } from '../../model/errors.ts';
import { orEmpty } from '../../model/or-undefined.ts';
import { list } from '../../model/phrases.ts';
import { makeOutputFolder, RUNS } from '../../model/runs-folder.ts';
import { shellWords } from '../../model/shell-words.ts';
import { textsOf } from '../env-files.ts';
import {
  addressInWords,
  anyLeadsTo,
  type DatabaseAddress,
  destinationsOf,
  hasMongoPort,
  isNameOf,
} from './address.ts';
import { mayExist } from './listeners.ts';
import type { Advice } from './own-servers.ts';
import {
  firstMentionsOf,
  mentionsOfRedis,
  type ProjectDatabase,
  projectDatabaseInWords,
  projectDatabases,
} from './project-databases.ts';
import { databasesInSettings } from './settings-patterns.ts';
import { addressesInEnvFiles, isWebUrl } from './variable-addresses.ts';

/** Each line is a yes of the user: an address that is unused, or a risk that they take. */
const ANSWERS_FILE = join(RUNS, 'unused-databases.txt');

export const CONSENT_HINT = 'If you accept that, add: --allow-unguarded';

const RISKS = {
  guard: 'from reaching other servers and changing your files',
  copy: 'from changing your files',
};

/** Resolves to undefined if there is no terminal to ask in. */
export type Ask = (question: string) => Promise<boolean | undefined>;

/** What a run is about to start. */
export interface UnguardedStart {
  /** Without a guard there is no copy either. */
  readonly lacks: keyof typeof RISKS;
  /** A clause, such as `this is not Linux`. */
  readonly reason: string;
  readonly commands: readonly string[];
  /** False if the application runs in containers, which can reach nothing outside the test. */
  readonly runsProject: boolean;
  /** The user has given it with an option, or the commands are those of an example. */
  readonly hasConsent: boolean;
  /** The addresses that the user has allowed, or has passed to the test. */
  readonly allowed: readonly DatabaseAddress[];
  /** The names of the variables that the application gets from the test. */
  readonly variables: readonly string[];
  readonly advice: Advice;
}

interface NamedServer extends ProjectDatabase {
  readonly option: '--allow-database' | '--allow-server';
  readonly advice: string;
}

const serversNamedFor = (start: UnguardedStart): NamedServer[] => {
  const { runsProject, commands, variables, advice } = start;
  const option = '--allow-database' as const;
  const databases = [
    ...(runsProject ? projectDatabases() : []),
    ...commands.flatMap(databasesInSettings).map((address) => ({ address, file: 'your command' })),
  ].map((found) => ({
    ...found,
    option,
    advice: advice[hasMongoPort(found.address) ? 'documents' : 'sql'],
  }));
  if (!runsProject) return databases;
  const redis = mentionsOfRedis(variables).map((found) => ({
    ...found,
    option,
    advice: advice.redis,
  }));
  const others = addressesInEnvFiles()
    .filter(({ variable }) => !variables.includes(variable))
    .map(({ address, file, variable, scheme }) => ({
      address,
      file: `${variable} in ${file}`,
      option: '--allow-server' as const,
      advice: isWebUrl({ scheme })
        ? `The test can stand in for an HTTP API, with --env '${variable}={work}'.`
        : '',
    }));
  return firstMentionsOf([...databases, ...redis, ...others]);
};

const isAtRisk = async (
  address: DatabaseAddress,
  allowed: readonly DatabaseAddress[],
): Promise<boolean> => {
  if (allowed.some((name) => isNameOf(name, address))) return false;
  const risks = (await destinationsOf(address)).map(
    async (destination) => !(await anyLeadsTo(allowed, destination)) && mayExist(destination),
  );
  return (await Promise.all(risks)).includes(true);
};

const NAMESPACE_BAN = 'kernel.apparmor_restrict_unprivileged_userns';

/** Ubuntu keeps ordinary users from making the copy, unless this setting is turned off. */
const remedyFor = ({ lacks }: UnguardedStart): string => {
  const setting = () => [readFileSync(`/proc/sys/${NAMESPACE_BAN.replace('.', '/')}`, 'utf8')];
  const isBanned = lacks === 'copy' && process.geteuid?.() !== 0 && orEmpty(setting)[0] === '1\n';
  return isBanned
    ? `To allow the copy, run \`sudo sysctl ${NAMESPACE_BAN}=0\`. Otherwise your application would change the real files. `
    : '';
};

/** @throws BypassError unless the user has agreed, now or earlier */
export const obtainConsent = async (start: UnguardedStart, ask: Ask | undefined): Promise<void> => {
  const answers = textsOf(ANSWERS_FILE).flatMap((text) => text.split(/\r?\n/));
  const named = (start.lacks === 'guard' ? serversNamedFor(start) : []).filter(
    ({ address }) => !answers.includes(addressInWords(address)),
  );
  const risks = await Promise.all(named.map(({ address }) => isAtRisk(address, start.allowed)));
  const found = named.filter((_, index) => risks[index]);
  const cannotStop = `the test cannot keep your application ${RISKS[start.lacks]}, because ${start.reason}`;
  const agreeOn = async (question: string, refusal: BypassError, lines: string[]) => {
    const notice = `If you answer yes, the test notes that in ${ANSWERS_FILE}, and does not ask again.`;
    if (!(await ask?.(`Take care: ${refusal.message}.\n${question} ${notice}`))) throw refusal;
    makeOutputFolder(RUNS);
    appendFileSync(ANSWERS_FILE, `${lines.join('\n')}\n`);
  };
  const consent = `without a ${start.lacks}`;
  const needsConsent = start.runsProject && !start.hasConsent && !answers.includes(consent);
  if (found.length > 0) {
    const advice = [...new Set(found.flatMap(({ advice }) => advice || []))].join(' ');
    const options = found.flatMap(({ option, address }) => [option, addressInWords(address)]);
    const line = shellWords([...options, ...(needsConsent ? ['--allow-unguarded'] : [])]);
    await agreeOn(
      `${advice}\nAre you sure that your application uses none of these addresses?`,
      new BypassError(
        `your project names ${list(found.map(projectDatabaseInWords))}, and ${cannotStop}`,
        {
          hint: `${advice} If you have checked that, or if the test may use those addresses, add: ${line}`.trim(),
        },
      ),
      found.map(({ address }) => addressInWords(address)),
    );
  }
  if (!needsConsent) return;
  await agreeOn(
    'The test sends it hundreds of requests, and whatever those do is not undone. Start it all the same?',
    new BypassError(cannotStop, { hint: `${remedyFor(start)}${CONSENT_HINT}` }),
    [consent],
  );
};
