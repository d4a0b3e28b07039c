/**
 * Names what a command loses of the configuration. It compares the file with the options that the
 * command ends up with, so a new rule for dropping a key needs no message of its own.
 */
import { existsSync } from 'node:fs';
import { hasOption, type OptionName } from '../../model/options/table.ts';
import { list } from '../../model/phrases.ts';
import { undecodableLines } from '../../model/text-encoding.ts';
import { readUserBytes, readUserText } from '../../model/user-file.ts';
import { COMMAND, keyOf } from './configuration-keys.ts';
import { exchangeNotices, takesPlaceOfData } from './exchanged-servers.ts';
import { CONFIGURATION_FILES, type Configuration } from './read-configuration.ts';

type Command = 'test' | 'run' | 'hunt';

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

/** These lists lose single names to other options, as `skip` does to a typed `--only`. */
const LISTS = ['scenario', 'skip', 'ignore', 'only', 'require'] as const;

const listNotices = (
  command: Command,
  { flags, ofTest }: Configuration,
  used: Configuration,
  typed: Configuration['flags'],
): string[] => {
  const configured = command === 'test' ? { ...flags, ...ofTest } : flags;
  return LISTS.filter((name) => hasOption(command, name) && !typed[name]).flatMap((name) => {
    const kept: readonly string[] | undefined = used.flags[name];
    const lost = configured[name]?.filter((entry) => kept && !kept.includes(entry)) ?? [];
    return lost.length === 0
      ? []
      : `Left out ${list(lost)} of \`${keyOf(name)}\` in the configuration, which does not fit these options.`;
  });
};

export const configurationNotices = (
  command: Command,
  configured: Configuration,
  used: Configuration,
  typed: Configuration['flags'],
): string[] => {
  const names = Object.keys({ ...configured.flags, ...configured.ofTest }) as OptionName[];
  const unused = names.filter((name) => used.flags[name] === undefined);
  const foreign = unused.filter((name) => !hasOption(command, name));
  const { baseline } = configured.flags;
  const missing: OptionName[] = unused.filter(
    (name) => name === 'baseline' && !existsSync(baseline ?? ''),
  );
  const doubled: OptionName[] = unused.filter(
    (name) => name === 'data' && takesPlaceOfData(typed, configured.flags),
  );
  const unfit = unused.filter((name) => ![...foreign, ...missing, ...doubled].includes(name));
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
      doubled.map(keyOf),
      `since --on ${typed.on} starts that server in place of its \`on\``,
    ),
    ...notice(
      [...lostProgram, ...unfit.map(keyOf)],
      `which \`${command}\` does not use with these options`,
    ),
    ...listNotices(command, configured, used, typed),
    ...exchangeNotices(typed, configured.flags),
  ];
};
