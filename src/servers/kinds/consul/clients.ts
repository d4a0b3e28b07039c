/**
 * The addresses for clients of Consul. With several servers, a relay connects each client to one
 * that answers, like a local Consul agent. It prefers followers: a session depends on the server
 * where it was created, and an agent would survive the leader.
 */
import { connect } from 'node:net';
import { within } from '../../../model/deadline.ts';
import { InfrastructureError, UsageError } from '../../../model/errors.ts';
import type { Millis } from '../../../model/time.ts';
import type { Address } from '../../../model/topology.ts';
import type { ClientSupport } from '../../kind.ts';
import { Relay } from '../../relay.ts';
import { ConsulServer } from './server.ts';

const ANSWER_LIMIT: Millis = 500;

const inWords = ({ host, port }: Address): string => `${host}:${port}`;

export const consulClients: ClientSupport = {
  defaultAddress: 'localhost:8500',
  variable: 'CONSUL_HTTP_ADDR',
  leaseStep: 1,
  sessions: true,
  answerLimit: ANSWER_LIMIT,
  async addresses({ nodes }, open) {
    const [first, ...others] = nodes.map(({ address }) => address);
    if (!first) throw new UsageError('there is no Consul for this lock');
    const candidates = nodes.map(({ name, address }) => ({
      name,
      address,
      server: open(new ConsulServer(name, address)),
    }));
    const toOne = async () => {
      const leaderViews = candidates.map(async ({ name, address, server }) => {
        const { id, leader } = await within(ANSWER_LIMIT, name, server.leaderView());
        return { address, leads: id === leader };
      });
      const there = (await Promise.allSettled(leaderViews)).flatMap((one) =>
        one.status === 'fulfilled' ? [one.value] : [],
      );
      const { address } = there.find(({ leads }) => !leads) ?? there[0] ?? {};
      if (!address) throw new InfrastructureError('no Consul answers');
      return { socket: connect(address.port, address.host) };
    };
    const address =
      others.length === 0 ? first : await open(new Relay({ connect: toOne })).listening();
    const url = `http://${inWords(address)}`;
    return {
      nodes: nodes.map((node) => `http://${inWords(node.address)}`),
      url,
      sentinels: [],
      variables: { CONSUL_HTTP_ADDR: inWords(address) },
    };
  },
};
