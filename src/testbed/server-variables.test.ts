import { afterEach, describe, expect, it, vi } from 'vitest';
import type { Database } from '../model/data.ts';
import type { TopologyKind } from '../model/topology.ts';
import { useDatabase, withDataServer } from '../servers/data-server.ts';
import { readComposeFile } from '../servers/runtime/compose/file.ts';
import { planCluster } from '../servers/runtime/compose/plan-cluster.ts';
import { composePath } from '../servers/runtime/package-root.ts';
import type { ClusterPlan, NodePlan } from '../servers/runtime/plan.ts';
import { allowancesOf } from './guard/allowances.ts';
import { withServerVariables } from './server-variables.ts';

const SOURCE = { kind: 'program', command: ['shop'] } as const;
const COMPOSE = readComposeFile(composePath());

const ofTopology = (on: TopologyKind, data?: Database) => ({
  on,
  plan: withDataServer(planCluster(COMPOSE, { topologies: [on], apart: [] }), data),
});
const ofDatabase = (database: 'mysql' | 'mongodb') => ({
  on: 'other' as const,
  plan: useDatabase(ofTopology('single').plan, database),
});

type Servers = { on: TopologyKind; plan: ClusterPlan };

const decide = ({ on, plan }: Servers, environment: Record<string, string>) =>
  withServerVariables({ source: SOURCE, on, environment }, plan);

afterEach(() => vi.unstubAllEnvs());

describe.each([
  ['--on single', ofTopology('single'), 'REDIS_URL', 'redis'],
  ['--on postgresql', ofTopology('postgresql'), 'DATABASE_URL', 'postgresql'],
  ['--on mysql', ofDatabase('mysql'), 'DATABASE_URL', 'mysql'],
  ['--on mongodb', ofDatabase('mongodb'), 'MONGODB_URI', 'mongodb'],
  ['--data postgresql', ofTopology('single', 'postgresql'), 'DATABASE_URL', 'postgresql'],
  ['--data mysql', ofTopology('single', 'mysql'), 'DATABASE_URL', 'mysql'],
  ['--data mongodb', ofTopology('single', 'mongodb'), 'MONGODB_URL', 'mongodb'],
])('with %s', (_, servers, name, scheme) => {
  const own = `${scheme}://localhost:4321/dev`;
  const allowedBy = (environment: Record<string, string>) =>
    allowancesOf({ source: SOURCE, on: servers.on, environment, lockName: '' }, servers.plan)
      .passed;

  it.each([own, `${own}_{job}`, `${scheme}://me:p{a}ss@localhost:4321`, ''])(
    'replaces "%s", and says so without the value',
    (value) => {
      expect(decide(servers, { [name]: value })).toEqual({
        environment: decide(servers, {}).environment,
        warnings: [expect.stringMatching(`^The test replaces your value of ${name} [^:]+$`)],
      });
      expect(allowedBy({ [name]: value })).toEqual([]);
    },
  );

  it('passes on and allows a second server in another variable', () => {
    const { environment, warnings } = decide(servers, { REPORTS_URL: own });
    expect([environment['REPORTS_URL'], warnings]).toEqual([own, []]);
    expect(allowedBy(environment)).toContainEqual({ host: 'localhost', port: 4321 });
  });
});

it.each([
  [ofDatabase('mongodb'), { MONGODB_URI: 'mongodb://{server}/shop' }],
  [ofDatabase('mysql'), { DATABASE_URL: 'mysql+pymysql://app@127.0.0.1:{mysql.port}/app' }],
  [ofTopology('single', 'postgresql'), { DATABASE_URL: 'postgresql+asyncpg://postgres@{data}' }],
  [ofTopology('single', 'postgresql'), { PGDATABASE: 'shop', PGUSER: 'shop' }],
])("keeps a value that still leads to the test's database (%#)", (servers, environment) => {
  expect(decide(servers, environment)).toMatchObject({ environment, warnings: [] });
});

it('replaces a host or a port that stands alone', () => {
  const { environment } = decide(ofDatabase('mysql'), { MYSQL_HOST: 'db', MYSQL_TCP_PORT: '3306' });
  expect(environment).toMatchObject({ MYSQL_HOST: '{host}', MYSQL_TCP_PORT: '{port}' });
});

it('replaces a value from the shell, whose braces the test would not fill in', () => {
  const MONGODB_URI = 'mongodb://me:{port}@localhost/dev';
  vi.stubEnv('MONGODB_URI', MONGODB_URI);
  expect(decide(ofDatabase('mongodb'), { MONGODB_URI }).warnings).toHaveLength(1);
});

it('keeps a value that names a service of the stack', () => {
  const { on, plan } = ofTopology('single', 'postgresql');
  const stack = { servers: [{ name: 'db', hostNames: ['db'] }] };
  const node = { ...plan.nodes[0], stack, stackService: 'db' } as unknown as NodePlan;
  const servers = { on, plan: { ...plan, nodes: [node] } };
  const environment = { DATABASE_URL: 'postgres://app@db/shop' };
  expect(decide(servers, environment)).toMatchObject({ environment, warnings: [] });
  expect(decide(servers, { DATABASE_URL: 'postgres://db@localhost/db' }).warnings).toHaveLength(1);
});
