/**
 * Registers the kind `other`: servers whose protocol the test does not know, such as MongoDB or
 * NATS. They run already, or a command or compose file of the user starts them. The test can check
 * only that they answer, and it runs the user's `--setup` command once they do.
 */

import { UsageError } from '../../../model/errors.ts';
import { followingPrimary } from '../../following-primary.ts';
import type { ClientSupport, StartedKind } from '../../kind.ts';
import { READINESS_LIMIT } from './readiness.ts';
import { OtherProbe, OtherServer } from './server.ts';
import { runSetup } from './setup.ts';

/**
 * A program gets the addresses of these servers from the user's `--env`, not from our variables.
 */
export const otherClients: ClientSupport = {
  defaultAddress: 'the address in its own settings',
  variable: '--env',
  leaseStep: 1,
  answerLimit: 500,
  async addresses(servers, open) {
    const { nodes: reachable } = await followingPrimary(servers, open);
    const nodes = reachable.map(({ address: { host, port } }) => `${host}:${port}`);
    const [url] = nodes;
    if (url === undefined) throw new UsageError('there is no server for your program');
    const paired = reachable.filter(({ name }) =>
      servers.pairs?.some((pair) => pair.primary === name),
    );
    const primaries = Object.fromEntries(paired.map(({ name, address }) => [name, address]));
    return { nodes, url, primaries, sentinels: [], variables: {} };
  },
};

export const other: StartedKind = {
  name: 'other',
  roles: ['other'],
  connect: (name, endpoint) => new OtherServer(name, endpoint),
  probe: (name, endpoint, server) => new OtherProbe(name, endpoint, server as OtherServer),
  clients: otherClients,
  async start(context) {
    const { runtime, plan, setupLimit, withRole, start } = context;
    for (const { server } of withRole('other')) (server as OtherServer).startedBy(runtime);
    await start(plan.nodes.filter(({ role }) => role === 'other'));
    const { setupCommand } = plan;
    if (!setupCommand) return {};
    // The `setup` is returned so that it can run again if a fault erases the servers' data. Its
    // limit includes the retries while the servers get ready.
    const limit = READINESS_LIMIT + setupLimit;
    const setup = { run: () => runSetup(runtime, setupCommand, context), limit };
    await setup.run();
    return { setup };
  },
};
