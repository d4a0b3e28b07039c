/**
 * Builds the Consul address that the user's program gets (`CONSUL_HTTP_ADDR`). With several
 * servers, it is that of a forwarder, which connects each client to a server that answers, as a
 * local Consul agent would. The forwarder prefers followers: a session depends on the server where
 * it was created, and a real agent would survive the death of the leader.
 *
 * A run of `recovery` has no forwarder, and gives out the address of one follower. An agent keeps
 * its own services and checks, so a client that was moved to another would lose its registration.
 */
import { connect } from 'node:net';
import { within } from '../../../model/deadline.ts';
import { InfrastructureError, UsageError } from '../../../model/errors.ts';
import type { Millis } from '../../../model/time.ts';
import type { Address } from '../../../model/topology.ts';
import { Forwarder } from '../../forwarder.ts';
import type { ClientSupport } from '../../kind.ts';
import { ConsulServer } from './server.ts';

const ANSWER_LIMIT: Millis = 500;

const hostAndPort = ({ host, port }: Address): string => `${host}:${port}`;

export const consulClients: ClientSupport = {
  defaultAddress: 'localhost:8500',
  variable: 'CONSUL_HTTP_ADDR',
  leaseStep: 1,
  sessions: true,
  answerLimit: ANSWER_LIMIT,
  async addresses({ nodes, refusesWhileDead }, open) {
    const [first, ...otherAddresses] = nodes.map(({ address }) => address);
    if (!first) throw new UsageError('there is no Consul for this lock');
    const candidates = nodes.map(({ name, address }) => ({
      name,
      address,
      server: open(new ConsulServer(name, address)),
    }));
    const chooseServer = async (): Promise<Address> => {
      const leaderViews = candidates.map(async ({ name, address, server }) => {
        const { id, leader } = await within(ANSWER_LIMIT, name, server.leaderView());
        return { address, leads: id === leader };
      });
      const answering = (await Promise.allSettled(leaderViews)).flatMap((result) =>
        result.status === 'fulfilled' ? [result.value] : [],
      );
      const { address } = answering.find(({ leads }) => !leads) ?? answering[0] ?? {};
      if (!address) throw new InfrastructureError('no Consul answers');
      return address;
    };
    const connectToAnyServer = async () => {
      const { port, host } = await chooseServer();
      return { socket: connect(port, host) };
    };
    const addressOfAgent = (): Promise<Address> =>
      refusesWhileDead
        ? chooseServer().catch(() => first)
        : open(new Forwarder({ connect: connectToAnyServer })).listening();
    const address = otherAddresses.length === 0 ? first : await addressOfAgent();
    const url = `http://${hostAndPort(address)}`;
    return {
      nodes: nodes.map((node) => `http://${hostAndPort(node.address)}`),
      url,
      sentinels: [],
      variables: { CONSUL_HTTP_ADDR: hostAndPort(address) },
    };
  },
};
