/**
 * `redlock-chaos setup`: prepares a Linux machine to run the servers without Docker. It downloads
 * Toxiproxy, and prints for each kind of server whether its programs are installed, or which
 * packages provide them.
 */
import type { Command } from 'commander';
import { InfrastructureError, UsageError } from '../../model/errors.ts';
import type { ServerKind } from '../../servers/kind.ts';
import { KINDS } from '../../servers/kinds.ts';
import { fetchToxiproxy } from '../../servers/runtime/fetch-toxiproxy.ts';
import { installHint } from '../../servers/runtime/install-hint.ts';
import {
  checkLocalMode,
  LOCAL_MODE_PROGRAMS,
  lookForProgram,
  ownProgram,
  type Program,
} from '../../servers/runtime/programs.ts';
import type { HelpPage } from '../help/help-page.ts';
import { withHelpPage } from '../help/with-help-page.ts';
import { say } from '../output/output.ts';

/** `ready`, or how to get what is missing. */
const installationStateOf = async (kind: ServerKind): Promise<string> => {
  const missing = new Set<string>();
  // A missing program is noted and replaced by a dummy, so that the check goes on to find the
  // others.
  const findProgram = async (name: string): Promise<Program> => {
    if (lookForProgram(name) !== undefined) return ownProgram(name);
    missing.add(installHint(name));
    return { where: name, version: undefined, remedy: '' };
  };
  try {
    await findProgram(kind.image.program);
    // This calls `findProgram` for each further program, and throws if one is too old.
    await kind.check?.(kind.roles, findProgram);
  } catch (error) {
    if (error instanceof InfrastructureError) return error.sentence;
    throw error;
  }
  return missing.size === 0 ? 'ready' : `missing: ${[...missing].join('; ')}`;
};

const setup = async (): Promise<void> => {
  if (process.platform !== 'linux') {
    throw new UsageError('without Docker, servers run on Linux only', {
      hint: 'Install Docker and start it: nothing else is needed.',
    });
  }
  const states = await Promise.all(
    KINDS.map(async (kind) => `${kind.name.padEnd(16)}  ${await installationStateOf(kind)}\n`),
  );
  // Two kinds of server are both named Redis, so drop duplicate lines.
  process.stdout.write([...new Set(states)].join(''));
  const toxiproxy = lookForProgram('toxiproxy-server') ?? (await fetchToxiproxy(say));
  process.stdout.write(`toxiproxy-server  ${toxiproxy}\n\n`);
  for (const name of LOCAL_MODE_PROGRAMS) {
    if (lookForProgram(name) === undefined) {
      throw new InfrastructureError(`${name} is missing, and every run needs it`, {
        hint: `To install it: ${installHint(name)}`,
      });
    }
  }
  // This throws if the machine does not allow user namespaces.
  await checkLocalMode();
  process.stdout.write(
    'Ready. Try: npx redlock-chaos run failover --lock sentinel,redlock --infra local\n',
  );
};

const HELP: HelpPage = {
  summary: 'Prepare this machine to run the servers without Docker.',
  description: [
    'Prepare a Linux machine to run the servers without Docker. This downloads Toxiproxy, which injects the network faults. It then checks which servers are installed, and names the package to install for each missing server.',
  ],
};

export const addSetupCommand = (program: Command): void => {
  withHelpPage(program.command('setup'), HELP).action(setup);
};
