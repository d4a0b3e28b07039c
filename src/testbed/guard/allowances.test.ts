import { expect, it } from 'vitest';
import { readComposeFile } from '../../servers/runtime/compose/file.ts';
import { planCluster } from '../../servers/runtime/compose/plan-cluster.ts';
import { composePath } from '../../servers/runtime/package-root.ts';
import { projectOf } from '../../servers/runtime/stack/stack.fixture.ts';
import { chooseStack } from '../../servers/runtime/stack/stack.ts';
import { useStack } from '../../servers/use-stack.ts';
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
