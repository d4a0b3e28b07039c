/**
 * Declares the options that were renamed after a release, such as `--nodes`, which is
 * `--own-redis`. The old name works wherever the new one does, but the help does not show it.
 */
import { type Command, Option } from 'commander';

/**
 * Indexed by the option's key in `RunFlags` and in the stored `last.json`. The keys follow the old
 * names.
 */
const RENAMED = {
  servers: { flag: '--stack', oldFlag: '--servers' },
  nodes: { flag: '--own-redis', oldFlag: '--nodes' },
  composeFile: { flag: '--topology-file', oldFlag: '--compose-file' },
} as const;

/** The flag that sets this key of `RunFlags`, for messages. */
export const flagOf = (key: string): string =>
  key in RENAMED
    ? RENAMED[key as keyof typeof RENAMED].flag
    : `--${key.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;

/**
 * An option that stores its value under `key`, and not under the name that commander derives from
 * the flag.
 */
class RenamedOption extends Option {
  readonly key: string;

  constructor(key: string, flags: string, description?: string) {
    super(flags, description);
    this.key = key;
  }

  override attributeName(): string {
    return this.key;
  }
}

/** Adds the option under both names. They share one value, so a repeated option may use either. */
export const addRenamedOption = (
  command: Command,
  key: keyof typeof RENAMED,
  {
    value,
    description,
    parse,
  }: {
    value: string;
    description: string;
    parse?: (text: string, before?: readonly string[]) => string[];
  },
): Command => {
  const { flag, oldFlag } = RENAMED[key];
  const options = [
    new RenamedOption(key, `${flag} ${value}`, description),
    new RenamedOption(key, `${oldFlag} ${value}`).hideHelp(),
  ];
  for (const option of options) command.addOption(parse ? option.argParser(parse) : option);
  return command;
};

export const addTopologyFileOption = (command: Command): Command =>
  addRenamedOption(command, 'composeFile', {
    value: '<file>',
    description:
      'an edited copy of our docker-compose.yml, to change the versions or settings of the built-in servers',
  });
