/**
 * Finds the addresses that `init` once copied from a project into its configuration. The
 * guard would take them for servers that the user has passed to the test on purpose.
 */
import { UsageError } from '../../model/errors.ts';
import { shellWords } from '../../model/shell-words.ts';
import { addressInWords, isNameOf } from '../../testbed/guard/address.ts';
import { commandsInProject, serverAddressesIn } from '../../testbed/guard/command-addresses.ts';
import { allowedDatabasesIn } from '../../testbed/guard/passed-databases.ts';
import type { Configuration } from './read-configuration.ts';

type Flags = Configuration['flags'];

/** Without a port, `localhost` may be completed by a placeholder under `env`. */
const addressesIn = (command: string) =>
  serverAddressesIn(command, { hasDatabase: true, hasRedis: true });

/** The first address of the command that also stands in one of these files, and is not allowed. */
const copiedAddressIn = (command: string, { allowDatabase = [] }: Flags) => {
  const allowed = allowDatabase.flatMap(allowedDatabasesIn);
  return addressesIn(command)
    .filter((address) => !allowed.some((name) => isNameOf(name, address)))
    .flatMap((address) =>
      commandsInProject()
        .filter((other) => addressesIn(other.command).some((one) => isNameOf(one, address)))
        .map(({ file }) => ({ address: addressInWords(address), file })),
    )[0];
};

/**
 * An address that the user has typed on the command line is never questioned.
 * @throws UsageError if a configured process or setup has an address from the project's files
 */
export const checkCopiedAddresses = (used: Flags, typed: Flags): void => {
  const processes = Object.entries(typed.process ? {} : (used.process ?? {}));
  const commands = {
    ...Object.fromEntries(processes.map(([name, command]) => [`processes.${name}`, command])),
    setup: (typed.setup === undefined && used.setup) || '',
  };
  for (const [key, command] of Object.entries(commands)) {
    const copied = copiedAddressIn(command, used);
    if (!copied) continue;
    throw new UsageError(
      `\`${key}\` in the configuration has the address ${copied.address} from ${copied.file}, so the test would change the data of a server that it did not start`,
      {
        hint: `Write a placeholder in its place, as in redis://{server}, or a variable such as $DATABASE_URL. If the test may change that data, add --allow-database ${shellWords([copied.address])}.`,
      },
    );
  }
};
