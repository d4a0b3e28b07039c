import { expect, it } from 'vitest';
import { after, projectOf } from '../../servers/runtime/stack/stack.fixture.ts';
import { useWorkingFolder } from '../working-folder.fixture.ts';
import { writeProject } from './folder.fixture.ts';
import { proposeContainers } from './propose-containers.ts';
import { withPublishedApplication } from './published-services.ts';

useWorkingFolder();

const SERVERS = { db: { image: 'postgres' }, queue: { image: 'redis' } };
const pulled = (image: string, command?: string) => ({ image, command, ...after('db') });

const findingFor = (services: object, hasSource = false): string | undefined => {
  const project = withPublishedApplication(projectOf({ ...SERVERS, ...services }), hasSource);
  return project && proposeContainers(project).findings[0];
};

it('tests the services of a published image, and starts its scheduler once', () => {
  const services = {
    jobs: { image: 'acme/crm', command: 'worker' },
    crm: pulled('acme/crm'),
    timer: pulled('acme/crm', 'celery beat'),
    reports: pulled('metabase/metabase'),
  };
  expect(findingFor(services, true)).toMatch(
    /testing crm \(which gets the requests\) and jobs;.*without faults: timer; not started: reports/,
  );
});

it('finds a worker with an image of its own', () => {
  const services = { 'crm-web': pulled('acme/crm'), 'crm-worker': pulled('acme/crm-worker') };
  expect(findingFor(services)).toContain('crm-web (which gets the requests) and crm-worker');
});

it("takes the sole client of the servers, unless the folder's own code uses them", () => {
  expect(findingFor({ reports: pulled('metabase/metabase') })).toContain('testing reports');
  writeProject({ 'go.mod': 'pgx' });
  expect(findingFor({ reports: pulled('metabase/metabase') })).toBeUndefined();
});
