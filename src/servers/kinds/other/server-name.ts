/** Names of the servers in `--server` and `--stack`, by which `--env` refers to them. */
import { UsageError } from '../../../model/errors.ts';
import { isContenderName } from '../../../model/scenario.ts';

/** The number of servers for which docker-compose.yml has links. */
const MOST = 5;
const NAMED = /^([a-z][a-z0-9-]*)=(.*)$/s;
const TAKEN = ['ledger', 'host', 'port', 'peer-port', 'folder', 'announce'];

interface NamedServer {
  readonly name: string;
  /** Its address, or the command that starts it. */
  readonly value: string;
}

/**
 * `option`: where the names come from.
 * @throws UsageError
 */
export const checkServerNames = (names: readonly string[], option: string): void => {
  if (names.length > MOST) {
    throw new UsageError(`${option} names ${names.length} servers, and a run has ${MOST} at most`);
  }
  for (const [index, name] of names.entries()) {
    if (TAKEN.includes(name) || isContenderName(name)) {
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
 * `name=…`. Without a name, the only server is `server`, and several are `server-1`, `server-2`, …
 * @throws UsageError
 */
export const namedServers = (texts: readonly string[]): readonly NamedServer[] => {
  const servers = texts.map((text, index) => {
    const [, name = texts.length === 1 ? 'server' : `server-${index + 1}`, value = text] =
      NAMED.exec(text.trim()) ?? [];
    return { name, value };
  });
  checkServerNames(
    servers.map(({ name }) => name),
    '--server',
  );
  return servers;
};
