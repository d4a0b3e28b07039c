/**
 * Names what a command loses of the configuration. It compares the file with the options that the
 * command ends up with, so a new rule for dropping a key needs no message of its own.
 */
import { existsSync } from 'node:fs';
import { OPTIONS, type OptionName } from '../../model/options/table.ts';
import { list } from '../../model/phrases.ts';
import { undecodableLines } from '../../model/text-encoding.ts';
import { readUserBytes, readUserText } from '../../model/user-file.ts';
import { COMMAND, keyOf } from './configuration-keys.ts';
import { CONFIGURATION_FILES, type Configuration } from './read-configuration.ts';

const encodingNotices = (file: string): string[] => {
  const lines = readUserText(file).split('\n');
  return undecodableLines(readUserBytes(file))
    .filter((line) => lines[line - 1]?.replace(/(^|\s)#.*/, '').includes('\ufffd'))
    .slice(0, 1)
    .map(
      (line) =>
        `${file}: line ${line} is not in UTF-8, so some of its characters are misread. Save the file as UTF-8.`,
    );
};

export const configurationNotices = (
  command: 'test' | 'run' | 'hunt',
  configured: Configuration,
  used: Configuration,
): string[] => {
  const names = Object.keys({ ...configured.flags, ...configured.ofTest }) as OptionName[];
  const unused = names.filter((name) => used.flags[name] === undefined);
  const foreign = unused.filter((name) => !OPTIONS[name].groups[command]);
  const { baseline } = configured.flags;
  const missing: OptionName[] = unused.filter(
    (name) => name === 'baseline' && !existsSync(baseline ?? ''),
  );
  const unfit = unused.filter((name) => !foreign.includes(name) && !missing.includes(name));
  const lostProgram = configured.command.length > 0 && used.command.length === 0 ? [COMMAND] : [];
  const notice = (keys: readonly string[], reason: string): string[] =>
    keys.length === 0
      ? []
      : [`Left out ${list(keys.map((key) => `\`${key}\``))} of the configuration, ${reason}.`];
  return [
    ...CONFIGURATION_FILES.filter(existsSync).flatMap(encodingNotices),
    ...notice(foreign.map(keyOf), `which \`${command}\` does not read`),
    ...notice(missing.map(keyOf), `since ${baseline} does not exist`),
    ...notice(
      [...lostProgram, ...unfit.map(keyOf)],
      `which \`${command}\` does not use with these options`,
    ),
  ];
};
