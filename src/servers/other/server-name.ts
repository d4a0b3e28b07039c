/** Names of the servers in `--server`, by which `--env` refers to them. */
import { UsageError } from '../../model/errors.ts';
import { isContenderName } from '../../model/scenario.ts';

/** The number of servers for which docker-compose.yml has links. */
const MOST = 5;
const NAMED = /^([a-z][a-z0-9-]*)=(.*)$/s;
const TAKEN = ['ledger', 'host', 'port', 'peer-port', 'folder', 'announce'];

interface NamedServer {
  readonly name: string;
  /** Its address, or the command that starts it. */
  readonly value: string;
}

/** `name=…`. Without a name, the only server is `server`, and several are `server-1`, `server-2`, … @throws UsageError */
export const namedServers = (texts: readonly string[]): readonly NamedServer[] => {
  if (texts.length > MOST) throw new UsageError(`--server names ${texts.length} servers, and a run has ${MOST} at most`);
  const names = new Set<string>();
  return texts.map((text, index) => {
    const [, name = texts.length === 1 ? 'server' : `server-${index + 1}`, value = text] = NAMED.exec(text.trim()) ?? [];
    if (TAKEN.includes(name) || isContenderName(name))
      throw new UsageError(`--server ${text}: ${name} means something else in a run`, { hint: 'Choose another name.' });
    if (names.has(name)) throw new UsageError(`--server: two servers are called ${name}`);
    names.add(name);
    return { name, value };
  });
};
