/**
 * Hands a find of `hunt` or `shrink` to the user. A find is a confirmed failure of the lock, with
 * the steps that cause it. This writes those steps as a scenario file in the working folder, with
 * the command that runs it in a comment at the top, and prints the proof.
 */

import { createReadStream, existsSync } from 'node:fs';
import { join, relative } from 'node:path';
import { type Contract, MUTEX } from '../../model/contract.ts';
import type { Source } from '../../model/custom-lock.ts';
import { runsInContainers } from '../../model/roles.ts';
import { shellWords } from '../../model/shell-words.ts';
import { nanosToMillis } from '../../model/time.ts';
import { escapeText } from '../../report/text/escape.ts';
import { writeIn } from '../../run/conductor/folder.ts';
import type { Subject } from '../../search/story-runner.ts';
import { placeholderNamesIn } from '../../testbed/drivers/placeholders.ts';
import { idOf } from '../../workloads/lock/hunt/cause.ts';
import type { Find } from '../../workloads/lock/hunt/investigate.ts';
import { writeScenario } from '../../workloads/lock/hunt/write-scenario.ts';
import { wordsOfRoles } from '../custom-lock/role-options.ts';
import { wordsOfService } from '../custom-lock/service-words.ts';
import { reportOf, terminalOptions } from '../output/terminal.ts';
import type { RunFlags } from '../run-flags.ts';
import type { HuntBed } from './hunt-bed.ts';
import { blanksInWords, findInWords, frequencyInWords, type WrittenFind } from './hunt-report.ts';

/** The kind of server that stands for the user's own, from `--server` or `--stack`. */
const USERS_SERVERS = 'other';

export const handBack = async (
  find: Find,
  { runner, flags, progress, clock }: HuntBed,
): Promise<WrittenFind> => {
  // `story` has the steps that cause the failure, and `result` is the latest run that showed it.
  const { name, cause, story, result } = find;
  const { topology } = result;
  // The runner removes the folders of its runs, but the user needs this one.
  runner.keep(result);
  const file = unusedFile(name);
  const command = shellWords([
    'npx',
    'redlock-chaos',
    'run',
    `./${file}`,
    ...optionsFor(runner.subject, flags),
  ]);
  const blanks = Object.entries(flags.env ?? {})
    .filter((variable) => needsBlank(variable, topology))
    .map(([variableName]) => variableName);
  const scenario = {
    name,
    sentence: cause.sentence,
    // In a scenario file, `story` is prose for the reader, and `stories` has the steps for each
    // kind of server.
    story: result.outcome.join('\n'),
    stories: { [topology]: story },
  };
  writeIn(
    '.',
    file,
    writeScenario(scenario, [
      `Found by redlock-chaos. ${frequencyInWords(find)}`,
      ...[command, ...blanksInWords(blanks)].map((line) => escapeText(line)),
    ]),
  );
  const written = {
    ...find,
    file,
    command,
    blanks,
    folder: relative('.', result.folder),
    after: Math.round(nanosToMillis(clock.now())),
  };
  progress.say(`${idOf(cause)}: wrote ${file}`);
  if (flags.json) return written;
  // A `breach` is a broken rule of locking, such as deleting another holder's key. The find is
  // printed with the proof of that, which says more than the report of the run.
  const report = cause.breach
    ? ''
    : `${await reportOf(result, createReadStream(join(result.folder, 'history.jsonl')), {})}\n\n`;
  // `aside` prints without garbling the progress display.
  progress.aside(() => process.stdout.write(`${report}${findInWords(written, terminalOptions())}`));
  return written;
};

/** Never overwrites a file, since the user may have edited an earlier find. */
const unusedFile = (name: string): string => {
  for (let number = 1; ; number += 1) {
    const file = `${name}${number === 1 ? '' : `.${number}`}.yaml`;
    if (!existsSync(file)) return file;
  }
};

/** A value with nothing but placeholders, such as `{host}:{port}`, is no secret. */
export const isNoSecret = (value: string): boolean => /^(\{[\w.-]+\}[:,]?)+$/.test(value);

/**
 * Whether the printed command shows `NAME=…`, so that the user must type the value again. Values
 * may be secret, so a variable is normally printed as `--env NAME`, which copies it from the user's
 * environment. That does not work for a value with a placeholder or `@file`, because a copied value
 * is passed on as it is.
 */
const needsBlank = ([name, value]: readonly [string, string], on: string): boolean => {
  // On the user's own servers, every variable gets a blank.
  if (on === USERS_SERVERS) return true;
  const isFromEnvironment = process.env[name] === value;
  if (isNoSecret(value) || isFromEnvironment) return false;
  return value.startsWith('@') || placeholderNamesIn([value]).length > 0;
};

const envArgumentOf = (name: string, value: string, on: string): string => {
  if (needsBlank([name, value], on)) return `${name}=…`;
  return isNoSecret(value) ? `${name}=${value}` : name;
};

/** The options that say what the lock promises beyond a plain mutex. */
const promiseOptions = ({
  permits,
  readWrite,
  reentrant,
  leader,
  oncePer,
}: Contract = MUTEX): string[] => [
  ...(permits ? ['--permits', String(permits)] : []),
  ...(readWrite ? ['--read-write'] : []),
  ...(reentrant ? ['--reentrant'] : []),
  ...(leader ? ['--leader'] : []),
  ...(oncePer ? ['--once-per', oncePer.words] : []),
];

const wordsOfSource = (source: Source): string[] => {
  if (source.kind === 'program') {
    return source.roles ? wordsOfRoles(source) : ['--', ...source.command];
  }
  // A module's path must begin with ./ or ../
  return ['--lock', relative('.', source.file).replace(/^(?!\.\.\/)/, './')];
};

/**
 * The options of `run` that choose this lock. The values of its variables may be secret, and are
 * left out.
 */
const optionsFor = (
  { workload: { name, program, lock }, topology: on }: Subject,
  { env = {}, server = [], servers = [], setup = program?.source.setup, composeFile }: RunFlags,
): string[] => {
  const compose = composeFile === undefined ? [] : ['--topology-file', composeFile];
  // A built-in lock needs only its name. `program` describes a user's own program or module.
  if (!program) return [...compose, '--lock', name];
  const { source } = program;
  return [
    ...compose,
    ...(on === USERS_SERVERS || runsInContainers(source)
      ? server.flatMap((address) => ['--server', address])
      : ['--on', on]),
    ...(source.data === undefined ? [] : ['--data', source.data]),
    ...promiseOptions(lock?.contract),
    ...(setup === undefined ? [] : ['--setup', setup]),
    ...(source.setupTimeout ? ['--setup-timeout', `${source.setupTimeout / 1_000}s`] : []),
    ...servers.flatMap((file) => ['--stack', file]),
    ...Object.entries(env).flatMap(([variable, value]) => [
      '--env',
      envArgumentOf(variable, value, on),
    ]),
    ...(source.kind === 'program' ? wordsOfService(source.service ?? {}) : []),
    ...wordsOfSource(source),
  ];
};
