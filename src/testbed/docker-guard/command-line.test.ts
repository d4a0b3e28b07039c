import { expect, it } from 'vitest';
import { serviceOfContainer } from '../../servers/runtime/stack/project.ts';
import { projectOf } from '../../servers/runtime/stack/stack.fixture.ts';
import { commandInCopyFor } from './command-line.ts';

const project = projectOf({ db: { container_name: 'shop-db' }, 'web-2': {}, web: {} });
const STACK = { serviceNamed: (name: string) => serviceOfContainer(project, name, ['shop']) };

const read = (line: string, hasStack = true, mayStartContainers = true) =>
  commandInCopyFor(
    { words: line.split(' '), environment: { SIDE: '2' } },
    {
      mayStartContainers,
      services: hasStack ? STACK : undefined,
      usesProxy: (name) => name.startsWith('docker'),
    },
  );

it('skips what chooses a project or a terminal, and leaves the options of the command alone', () => {
  expect(
    read('docker compose -f a.yml --project-name=shop run --rm -T --no-deps web npm run -s seed'),
  ).toEqual({
    how: 'run',
    service: 'web',
    words: ['npm', 'run', '-s', 'seed'],
    variables: {},
    readsInput: true,
  });
});

it('reads variables, also by name, and the user and the folder', () => {
  expect(read('docker exec -tu postgres -e SIDE --env=URL=a=b -w=/tmp shop-db psql')).toEqual({
    how: 'exec',
    service: 'db',
    words: ['psql'],
    variables: { SIDE: '2', URL: 'a=b' },
    user: 'postgres',
    workdir: '/tmp',
    readsInput: false,
  });
});

it.each([
  ['docker --context default compose exec db psql', 'db'],
  ['docker -D -H tcp://elsewhere --log-level=error compose exec db psql', 'db'],
  ['docker-compose --verbose --env-file .env exec db psql', 'db'],
  ['podman compose exec db psql', 'db'],
  ['sudo -E /usr/bin/docker compose exec db psql', 'db'],
  ['docker container exec -i shop-db psql', 'db'],
  ['podman exec shop_db_1 psql', 'db'],
  ['docker exec shop-web-2 psql', 'web'],
  ['docker exec shop-web-2-1 psql', 'web-2'],
])('runs `%s` in the copy of %s', (line, service) => {
  expect(read(line)).toMatchObject({ how: 'exec', service, words: ['psql'] });
});

it.each([
  ['docker --log-level error compose down -v', '(`docker compose down`)'],
  ['docker-compose up -d db', '(`docker-compose up`)'],
  ['docker -c other compose cp a db:/a', '(`docker compose cp`)'],
  ['docker compose run -v /:/host web sh', 'cannot run `docker compose run` with -v'],
  ['docker compose exec db', 'it needs a service and a command'],
  // The proxy would see none of these.
  ['docker --context default volume rm shop_data', '(`docker volume`)'],
  ['sudo docker rm -f shop-db', '(`docker rm`)'],
  ['podman exec other-db psql', '(`podman exec`)'],
  ['podman run --volumes-from shop-db tool', '(`podman run`)'],
  ['podman run -v shop_data:/data tool', '(`podman run`)'],
  ['podman run --mount source=shop_data,target=/data tool', '(`podman run`)'],
  ['podman run --network=shop_default tool', '(`podman run`)'],
])('refuses `%s`', (line, message) => {
  expect(() => read(line)).toThrow(message);
});

it('refuses to enter a service if the test has no copy of it', () => {
  expect(() => read('docker compose exec db psql', false)).toThrow('(`docker compose exec`)');
});

it.each([
  'docker exec shop-db psql',
  'docker compose run --rm migrate',
  'docker compose version',
  'docker --version',
  'podman run --rm --network host -v ./sql:/sql -v /tmp:/tmp tool',
  'sudo docker run --mount type=bind,source=/sql,target=/sql tool',
])('leaves `%s` to the real program', (line) => {
  expect(read(line, false)).toBeUndefined();
});

it('starts a container past the proxy only with the consent of the user', () => {
  expect(read('podman run --rm tool', false)).toBeUndefined();
  expect(() => read('podman run --rm tool', false, false)).toThrow('would start a container');
});
