import { expect, it } from 'vitest';
import { setupInService } from './containers.ts';

const scriptOf = (setup: string): string => {
  const roles = [{ name: 'web' }, { name: 'worker' }];
  return setupInService(setup, { kind: 'program', command: ['web'], roles }).script;
};

it.each([
  ['./server migrate\n', 'docker compose run web ./server migrate'],
  ['migrate && seed', "docker compose run web sh -c 'migrate && seed'"],
  ['psql "$DATABASE_URL"', `docker compose run web sh -c 'psql "$DATABASE_URL"'`],
  ['seed --profile docker --all', 'docker compose run web seed --profile docker --all'],
])('runs the setup %j as %j', (setup, script) => {
  expect(scriptOf(setup)).toBe(script);
});

it.each([
  'docker compose exec db psql < seed.sql',
  'docker --context default compose run web migrate',
  'cat seed.sql | docker exec -i shop-db psql',
  'set -e\nPGUSER=shop /usr/bin/docker exec -e PGUSER shop-db psql',
])('runs the setup %j on this machine', (setup) => {
  expect(scriptOf(setup)).toBe(setup);
});
