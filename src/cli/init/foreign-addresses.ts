/**
 * Decides whether a command from the project may go into the configuration as it is. The test lets
 * a command use every address in it, and only the user may allow that.
 */
import { list } from '../../model/phrases.ts';
import { addressInWords, isOutsideOf } from '../../testbed/guard/address.ts';
import { serverAddressesIn } from '../../testbed/guard/command-addresses.ts';

const PASSWORD =
  /(?<=:\/\/[^\s/:@]*:)[^\s/]+(?=@)|(?<=\w:)[^\s/:@]+(?=@tcp)|(?<=(?:pass(?:word)?|pwd)[= ]["']?|-cli\b.* -a ["']?|\b(?:mysql|mariadb)\b.* -p)[^\s"'&;$-][^\s"'&;]*/gi;

export interface ForeignAddresses {
  /** Says what the user must do before the command can run. */
  readonly reason: string;
  /** The command for a comment, without its passwords. */
  readonly shown: string;
}

/**
 * Undefined if the command names no server outside the test.
 * @param name what the project calls the command, such as `worker`
 * @param serviceNames the host names within the test, if the command runs in a container
 */
export const foreignAddressesIn = (
  name: string,
  command: string,
  serviceNames: readonly string[] = [],
): ForeignAddresses | undefined => {
  const addresses = serverAddressesIn(command)
    .filter(isOutsideOf(serviceNames))
    .map(addressInWords);
  if (addresses.length === 0) return undefined;
  return {
    reason: `The command of ${name} names ${list(addresses)}, which the test does not start, so it is only a comment. Lead it to the test's server, or add \`allow-database: ${addresses[0]}\` if the test may change the data there.`,
    shown: command.replace(PASSWORD, '***'),
  };
};
