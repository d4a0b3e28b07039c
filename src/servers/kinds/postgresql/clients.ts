/**
 * Builds the PostgreSQL addresses that the user's program gets, such as `DATABASE_URL`. With one
 * server, that is the address of its link. With a standby, it is that of a forwarder, which leads
 * each new connection to the current primary.
 */
import { connect } from 'node:net';
import { until, within } from '../../../model/deadline.ts';
import { UsageError } from '../../../model/errors.ts';
import type { Open } from '../../../model/open-together.ts';
import type { Millis } from '../../../model/time.ts';
import type { Address, LockServers } from '../../../model/topology.ts';
import type { ClientSupport } from '../../kind.ts';
import { forwarderTo } from '../../refusing-forwarder.ts';
import { PostgresConnection } from './connection.ts';

const PRIMARY_LIMIT: Millis = 5_000;
const ANSWER_LIMIT: Millis = 500;
const POLL_INTERVAL: Millis = 50;

const urlOf = ({ host, port }: { readonly host: string; readonly port: number | string }): string =>
  `postgresql://postgres@${host}:${port}/postgres?sslmode=disable`;

export const postgresVariables = (host: string, port: string): Record<string, string> => ({
  DATABASE_URL: urlOf({ host, port }),
  JDBC_DATABASE_URL: `jdbc:postgresql://${host}:${port}/postgres?user=postgres&sslmode=disable`,
  PGHOST: host,
  PGPORT: port,
  PGUSER: 'postgres',
  PGDATABASE: 'postgres',
  PGSSLMODE: 'disable',
});

interface Candidate {
  readonly name: string;
  readonly address: Address;
  readonly server: PostgresConnection;
}

/** Undefined if the server does not answer. */
const isStandby = ({ name, server }: Candidate): Promise<unknown> =>
  within(ANSWER_LIMIT, name, server.value('select pg_is_in_recovery()')).catch(() => undefined);

/**
 * Like a load balancer, this waits for a primary that answers. The standby is last in the list, so
 * after its promotion it wins, even if the old primary still accepts writes.
 */
const answeringPrimary = (candidates: readonly Candidate[], open: Open) => {
  const closed = new AbortController();
  open({ [Symbol.asyncDispose]: async () => closed.abort() });
  const find = async (): Promise<Address | undefined> =>
    candidates[(await Promise.all(candidates.map(isStandby))).lastIndexOf(false)]?.address;
  return () => until(PRIMARY_LIMIT, 'a primary PostgreSQL', find, closed.signal, POLL_INTERVAL);
};

/**
 * Like the endpoint of a hosted database, this leads to the first primary until the promotion, even
 * while that is dead, frozen or read-only.
 */
const movingEndpoint = (first: Candidate, standby: Candidate) => {
  let hasMoved = false;
  return async (): Promise<Address> => {
    if (!hasMoved && (await isStandby(standby)) === false) hasMoved = true;
    return (hasMoved ? standby : first).address;
  };
};

const addressOfPrimary = async (servers: LockServers, open: Open): Promise<Address> => {
  // These questions pass the proxy by, which would record them as the program's own queries.
  const candidates = servers.nodes.map(({ name, address, unproxied = address }) => ({
    name,
    address,
    server: open(new PostgresConnection(name, unproxied)),
  }));
  const [first, standby] = candidates;
  if (!first) throw new UsageError('there is no PostgreSQL for this lock');
  if (!standby) return first.address;
  const target = servers.refusesWhileDead
    ? movingEndpoint(first, standby)
    : answeringPrimary(candidates, open);
  const connectToTarget = async () => {
    const { host, port } = await target();
    return { socket: connect({ host, port }) };
  };
  return open(forwarderTo(servers, { target, connect: connectToTarget })).listening();
};

export const postgresClients: ClientSupport = {
  defaultAddress: 'localhost:5432',
  variable: 'DATABASE_URL',
  leaseStep: 1,
  answerLimit: ANSWER_LIMIT,
  async addresses(servers, open) {
    const address = await addressOfPrimary(servers, open);
    return {
      nodes: servers.nodes.map((node) => urlOf(node.address)),
      url: urlOf(address),
      sentinels: [],
      variables: postgresVariables(address.host, String(address.port)),
    };
  },
};
