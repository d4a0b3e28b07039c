/**
 * Builds the PostgreSQL addresses that the user's program gets, such as `DATABASE_URL`. With one
 * server, that is the address of its link. With a standby, it is that of a forwarder, which leads
 * each new connection to the current primary.
 */
import { until, within } from '../../../model/deadline.ts';
import { UsageError } from '../../../model/errors.ts';
import type { Open } from '../../../model/open-together.ts';
import type { Millis } from '../../../model/time.ts';
import type { Address, LockServers } from '../../../model/topology.ts';
import { addressIn } from '../../address-record.ts';
import type { ClientSupport } from '../../kind.ts';
import { forwardTo } from '../../refusing-forwarder.ts';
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

/** Like a load balancer, this lets a new connection wait until the primary takes writes. */
const answering = (primary: () => Promise<Address>, { nodes }: LockServers, open: Open) => {
  const closed = new AbortController();
  open({ [Symbol.asyncDispose]: async () => closed.abort() });
  // These questions pass the proxy by, which would record them as the program's own queries.
  const connections = new Map(
    nodes.map(({ name, address, unproxied = address }) => [
      address,
      open(new PostgresConnection(name, unproxied)),
    ]),
  );
  const find = async (): Promise<Address | undefined> => {
    const address = await primary();
    const asked = (connections.get(address) as PostgresConnection).value(
      'select pg_is_in_recovery()',
    );
    return (await within(ANSWER_LIMIT, 'the primary', asked).catch(() => true))
      ? undefined
      : address;
  };
  return () => until(PRIMARY_LIMIT, 'a primary PostgreSQL', find, closed.signal, POLL_INTERVAL);
};

const addressOfPrimary = async (servers: LockServers, open: Open): Promise<Address> => {
  const [first] = servers.nodes;
  if (!first) throw new UsageError('there is no PostgreSQL for this lock');
  if (!servers.addressRecord) return first.address;
  const primary = addressIn(servers.addressRecord, servers, open);
  // The endpoint of a hosted database leads to its primary even while that is dead or read-only.
  const target = servers.refusesWhileDead ? primary : answering(primary, servers, open);
  return forwardTo(target, servers, open);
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
