/**
 * Hands a find of `hunt` or `shrink` to the user. A find is a confirmed failure of the lock, with
 * the steps that cause it. This writes those steps as a scenario file in the working folder, with
 * the command that runs it in a comment at the top, and prints the proof.
 */

import { createReadStream, existsSync } from 'node:fs';
import { join, relative } from 'node:path';
import { type Contract, MUTEX } from '../../model/contract.ts';
import { shellWords } from '../../model/shell-words.ts';
import { millis } from '../../model/time.ts';
import { escapeText } from '../../report/text/escape.ts';
import { writeIn } from '../../run/conductor/folder.ts';
import type { Subject } from '../../search/story-runner.ts';
import { placeholderNamesIn } from '../../testbed/drivers/placeholders.ts';
import { idOf } from '../../workloads/lock/hunt/cause.ts';
import type { Find } from '../../workloads/lock/hunt/investigate.ts';
import { writeScenario } from '../../workloads/lock/hunt/write-scenario.ts';
import { wordsOfService } from '../custom-lock/service-options.ts';
import { reportOf, terminalOptions } from '../output/terminal.ts';
import type { RunFlags } from '../run-flags.ts';
import type { HuntBed } from './hunt-bed.ts';
import { blanksInWords, findInWords, frequencyInWords, type WrittenFind } from './hunt-report.ts';

export const handBack = async (
  find: Find,
  { runner, flags, progress, clock }: HuntBed,
): Promise<WrittenFind> => {
  const { name, cause, story, result } = find;
  const { topology } = result;
  runner.keep(result);
  const file = unusedFile(name);
  const command = shellWords([
    'npx',
    'redlock-chaos',
    'run',
    `./${file}`,
    ...optionsFor(runner.subject, flags),
  ]);
  const blanks = Object.entries(flags.env ?? {}).flatMap((variable) =>
    isBlank(variable, topology) ? [variable[0]] : [],
  );
  const scenario = {
    name,
    sentence: cause.sentence,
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
    after: Math.round(millis(clock.now())),
  };
  progress.say(`${idOf(cause)}: wrote ${file}`);
  if (flags.json) return written;
  // A breach is a broken rule with a proof of its own, which says more than the report of its run.
  const report = cause.breach
    ? ''
    : `${await reportOf(result, createReadStream(join(result.folder, 'history.jsonl')), {})}\n\n`;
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
 * Whether the printed command must leave a blank for this variable's value. Values may be secret,
 * so a variable is normally passed by its name alone, from the user's environment. But placeholders
 * and `@file` are not filled in that way, so the user must type such a value again.
 */
const isBlank = ([name, value]: readonly [string, string], on: string): boolean =>
  on === 'other' ||
  (!isNoSecret(value) &&
    process.env[name] !== value &&
    (value.startsWith('@') || placeholderNamesIn([value]).length > 0));

const envArgumentOf = (name: string, value: string, on: string): string => {
  if (isBlank([name, value], on)) return `${name}=…`;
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

/**
 * The options of `run` that choose this lock. The values of its variables may be secret, and are
 * left out.
 */
const optionsFor = (
  { workload: { name, program, lock }, topology: on }: Subject,
  { env = {}, server = [], servers = [], setup = program?.source.setup, composeFile }: RunFlags,
): string[] => {
  const compose = composeFile === undefined ? [] : ['--topology-file', composeFile];
  if (!program) return [...compose, '--lock', name];
  const { source } = program;
  return [
    ...compose,
    ...(on === 'other' ? server.flatMap((address) => ['--server', address]) : ['--on', on]),
    ...(source.data === undefined ? [] : ['--data', source.data]),
    ...promiseOptions(lock?.contract),
    ...(setup === undefined ? [] : ['--setup', setup]),
    ...servers.flatMap((file) => ['--stack', file]),
    ...Object.entries(env).flatMap(([variable, value]) => [
      '--env',
      envArgumentOf(variable, value, on),
    ]),
    ...(source.kind === 'program' ? wordsOfService(source.service ?? {}) : []),
    ...(source.kind === 'program'
      ? ['--', ...source.command]
      : // A module's path must begin with ./ or ../
        ['--lock', relative('.', source.file).replace(/^(?!\.\.\/)/, './')]),
  ];
};
