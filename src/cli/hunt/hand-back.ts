/**
 * Hands a find to the user. It writes the steps as a scenario file in the working folder, with the
 * command that runs it in a comment at the top, and prints the proof.
 */

import { existsSync } from 'node:fs';
import { relative } from 'node:path';
import { nanosToMillis } from '../../model/time.ts';
import { escapeText } from '../../report/text/escape.ts';
import { writeIn } from '../../run/conductor/folder.ts';
import { commandMask } from '../../testbed/privacy/command-mask.ts';
import { idOf } from '../../workloads/lock/hunt/cause.ts';
import type { Find } from '../../workloads/lock/hunt/investigate.ts';
import { writeScenario } from '../../workloads/lock/hunt/write-scenario.ts';
import { historyIn } from '../output/asked-reports.ts';
import { reportOf, terminalOptions } from '../output/terminal.ts';
import { againCommand } from './again-command.ts';
import type { HuntBed } from './hunt-bed.ts';
import { findInWords, frequencyInWords, type WrittenFind } from './hunt-report.ts';

export const handBack = async (
  find: Find,
  { runner, flags, progress, clock }: HuntBed,
): Promise<WrittenFind> => {
  const { name, cause, story, result } = find;
  const { topology } = result;
  // The runner removes the folders of its runs, but the user needs this one.
  runner.keep(result);
  const file = unusedFile(name);
  const folder = relative('.', result.folder);
  const command = againCommand({ file, folder }, runner.subject, flags);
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
    writeScenario(commandMask.data(scenario), [
      `Found by redlock-chaos. ${frequencyInWords(find)}`,
      escapeText(commandMask.text(command)),
    ]),
  );
  const written = {
    ...find,
    file,
    command,
    folder,
    after: Math.round(nanosToMillis(clock.now())),
  };
  progress.say(`${idOf(cause)}: wrote ${file}`);
  if (flags.json) return written;
  // A breach is printed with its proof, which says more than the report of the run.
  const report = cause.breach ? '' : `${await reportOf(result, historyIn(result), {})}\n\n`;
  progress.aside(() =>
    process.stdout.write(`${report}${findInWords(commandMask.data(written), terminalOptions())}`),
  );
  return written;
};

/** Never overwrites a file, since the user may have edited an earlier find. */
const unusedFile = (name: string): string => {
  for (let number = 1; ; number += 1) {
    const file = `${name}${number === 1 ? '' : `.${number}`}.yaml`;
    if (!existsSync(file)) return file;
  }
};
