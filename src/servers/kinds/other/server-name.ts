/**
 * Parses and checks the names of the user's servers. In `--server mongo-1=127.0.0.1:27017` the name
 * is `mongo-1`, and `--env` can then refer to that server as `{mongo-1}`. With `--stack`, the names
 * are those of the compose file's services.
 */
import { UsageError } from '../../../model/errors.ts';
import { isContenderName } from '../../../model/scenario.ts';

/** Each server needs a link, and our docker-compose.yml defines this many. */
const MAX_SERVERS = 5;
const NAMED = /^([a-z][a-z0-9-]*)=(.*)$/s;
/** The test's own data server, and the placeholders of a server's command. */
const RESERVED_NAMES = ['ledger', 'host', 'port', 'peer-port', 'folder', 'announce'];

interface NamedServer {
  readonly name: string;
  /** Its address, or the command that starts it. */
  readonly value: string;
}

/**
 * Refuses too many, reserved and duplicate names. `option` is their source, for the message.
 * @throws UsageError
 */
export const checkServerNames = (names: readonly string[], option: string): void => {
  if (names.length > MAX_SERVERS) {
    throw new UsageError(
      `${option} names ${names.length} servers, and a run has ${MAX_SERVERS} at most`,
    );
  }
  for (const [index, name] of names.entries()) {
    if (RESERVED_NAMES.includes(name) || isContenderName(name)) {
      throw new UsageError(`${option}: ${name} means something else in a run`, {
        hint: 'Choose another name.',
      });
    }
    if (names.indexOf(name) < index) {
      throw new UsageError(`${option}: two servers are called ${name}`);
    }
  }
};

/**
 * Splits each `name=value`. Without a name, a single server is called `server`, and several are
 * `server-1`, `server-2` and so on.
 * @throws UsageError
 */
export const namedServers = (texts: readonly string[]): readonly NamedServer[] => {
  const servers = texts.map((text, index) => {
    const defaultName = texts.length === 1 ? 'server' : `server-${index + 1}`;
    const [, name = defaultName, value = text] = NAMED.exec(text.trim()) ?? [];
    return { name, value };
  });
  checkServerNames(
    servers.map(({ name }) => name),
    '--server',
  );
  return servers;
};
