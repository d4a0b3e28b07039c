/**
 * The addresses for clients of PostgreSQL. With a standby, a relay connects them to the primary.
 */
import { connect } from 'node:net';
import { until, within } from '../../../model/deadline.ts';
import { UsageError } from '../../../model/errors.ts';
import type { Millis } from '../../../model/time.ts';
import type { Address } from '../../../model/topology.ts';
import type { ClientSupport } from '../../kind.ts';
import { Relay } from '../../relay.ts';
import { PostgresConnection } from './connection.ts';

/** During a promotion, new connections wait for the primary, as with a load balancer. */
const PRIMARY_LIMIT: Millis = 5_000;
const ANSWER_LIMIT: Millis = 500;
const ASK_AGAIN: Millis = 50;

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
  // With a Kerberos ticket, libpq would encrypt despite that, and the tap could not read the
  // connection.
  PGGSSENCMODE: 'disable',
});

export const postgresClients: ClientSupport = {
  defaultAddress: 'localhost:5432',
  variable: 'DATABASE_URL',
  leaseStep: 1,
  answerLimit: ANSWER_LIMIT,
  async addresses({ nodes }, open) {
    const [first, ...others] = nodes.map(({ address }) => address);
    if (!first) throw new UsageError('there is no PostgreSQL for this lock');
    const candidates = nodes.map(({ name, address }) => ({
      name,
      address,
      server: open(new PostgresConnection(name, address)),
    }));
    // The standby comes last. Once promoted it is the primary, even if the old primary still
    // accepts writes.
    const primary = async (): Promise<Address | undefined> => {
      const answers = candidates.map(({ name, server }) =>
        within(ANSWER_LIMIT, name, server.value('select pg_is_in_recovery()')),
      );
      const copies = await Promise.all(answers.map((answer) => answer.catch(() => undefined)));
      return candidates[copies.lastIndexOf(false)]?.address;
    };
    const toPrimary = async () => {
      const { host, port } = await until(
        PRIMARY_LIMIT,
        'a primary PostgreSQL',
        primary,
        closed.signal,
        ASK_AGAIN,
      );
      return { socket: connect({ host, port }) };
    };
    const closed = new AbortController();
    open({ [Symbol.asyncDispose]: async () => closed.abort() });
    const address =
      others.length === 0 ? first : await open(new Relay({ connect: toPrimary })).listening();
    const url = urlOf(address);
    const variables = postgresVariables(address.host, String(address.port));
    return { nodes: nodes.map((node) => urlOf(node.address)), url, sentinels: [], variables };
  },
};
