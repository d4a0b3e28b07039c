/**
 * Builds the PostgreSQL addresses that the user's program gets, such as `DATABASE_URL`. With one
 * server, that is the address of its link. With a standby, it is that of a forwarder, which leads
 * each new connection to the current primary.
 */
import { connect } from 'node:net';
import { until, within } from '../../../model/deadline.ts';
import { UsageError } from '../../../model/errors.ts';
import type { Millis } from '../../../model/time.ts';
import type { Address } from '../../../model/topology.ts';
import { Forwarder } from '../../forwarder.ts';
import type { ClientSupport } from '../../kind.ts';
import { PostgresConnection } from './connection.ts';

/** During a promotion, new connections wait for the primary, as with a load balancer. */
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

export const postgresClients: ClientSupport = {
  defaultAddress: 'localhost:5432',
  variable: 'DATABASE_URL',
  leaseStep: 1,
  answerLimit: ANSWER_LIMIT,
  async addresses({ nodes }, open) {
    const [first, ...standbys] = nodes.map(({ address }) => address);
    if (!first) throw new UsageError('there is no PostgreSQL for this lock');
    const closed = new AbortController();
    const candidates = nodes.map(({ name, address }) => ({
      name,
      address,
      server: open(new PostgresConnection(name, address)),
    }));
    // Finds the last server that is not in recovery. The standby is last in the list, so after its
    // promotion it wins, even if the old primary still accepts writes.
    const findPrimary = async (): Promise<Address | undefined> => {
      const answers = candidates.map(({ name, server }) =>
        within(ANSWER_LIMIT, name, server.value('select pg_is_in_recovery()')),
      );
      const isStandby = await Promise.all(answers.map((answer) => answer.catch(() => undefined)));
      return candidates[isStandby.lastIndexOf(false)]?.address;
    };
    const connectToPrimary = async () => {
      const { host, port } = await until(
        PRIMARY_LIMIT,
        'a primary PostgreSQL',
        findPrimary,
        closed.signal,
        POLL_INTERVAL,
      );
      return { socket: connect({ host, port }) };
    };
    open({ [Symbol.asyncDispose]: async () => closed.abort() });
    const address =
      standbys.length === 0
        ? first
        : await open(new Forwarder({ connect: connectToPrimary })).listening();
    const url = urlOf(address);
    const variables = postgresVariables(address.host, String(address.port));
    return { nodes: nodes.map((node) => urlOf(node.address)), url, sentinels: [], variables };
  },
};
