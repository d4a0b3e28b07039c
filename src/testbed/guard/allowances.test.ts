import { expect, it } from 'vitest';
import { readComposeFile } from '../../servers/runtime/compose/file.ts';
import { planCluster } from '../../servers/runtime/compose/plan-cluster.ts';
import { composePath } from '../../servers/runtime/package-root.ts';
import { projectOf } from '../../servers/runtime/stack/stack.fixture.ts';
import { chooseStack } from '../../servers/runtime/stack/stack.ts';
import { useStack } from '../../servers/use-stack.ts';
import { anyLeadsTo } from './address.ts';
import { allowancesOf } from './allowances.ts';

it('allows no host of this machine that is called like a service of the containers', () => {
  const plan = useStack(
    planCluster(readComposeFile(composePath()), { topologies: ['single'], apart: [] }),
    chooseStack(projectOf({ db: { image: 'postgres' } }), ['db']),
  );
  const source = {
    kind: 'program',
    command: ['web'],
    roles: [{ name: 'web' }],
    setup: './migrate postgres://db/shop postgres://reports/shop',
  } as const;
  const { passed } = allowancesOf({ source, on: 'other', environment: {}, lockName: '' }, plan);
  expect(passed).toContainEqual({ host: 'reports', port: 5432 });
  expect(passed).not.toContainEqual({ host: 'db', port: 5432 });
});

const isPassed = async (environment: Record<string, string>, host: string, port: number) => {
  const plan = planCluster(readComposeFile(composePath()), { topologies: ['single'], apart: [] });
  const source = { kind: 'program', command: ['web'], allowServer: ['mail.test'] } as const;
  const { passed } = allowancesOf({ source, on: 'single', environment, lockName: '' }, plan);
  return await anyLeadsTo(passed, { host, port });
};

it.each([
  [{ API_URL: 'https://key@sandbox.test/v1' }, 'sandbox.test', 443, true],
  [{ API_URL: 'https://sandbox.test/v1' }, 'live.test', 443, false],
  [{ BROKER: 'amqp://guest:guest@localhost//' }, '127.0.0.1', 5672, true],
  [{ SMTP_HOST: 'smtp.test' }, 'smtp.test', 587, true],
  [{ SMTP_HOST: 'smtp.test', SMTP_PORT: '2525' }, 'smtp.test', 587, false],
  [{ SMTP_HOST: 'localhost' }, '127.0.0.1', 5432, false],
  [{ APP_URL: 'http://localhost:{listen}' }, '127.0.0.1', 80, false],
  [{}, 'mail.test', 25, true],
])('with the variables %j, passes %s:%i: %s', async (environment, host, port, expected) => {
  expect(await isPassed(environment, host, port)).toBe(expected);
});
