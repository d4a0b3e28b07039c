import { expect, it } from 'vitest';
import { serviceCommandIn } from './compose-arguments.ts';
import { setupInService } from './containers.ts';

const read = (line: string) => serviceCommandIn(line.split(' '), { SIDE: '2' });

it('skips what chooses a project or a terminal, and leaves the options of the command alone', () => {
  expect(read('-f a.yml --project-name=shop run --rm -T --no-deps web npm run -s seed')).toEqual({
    how: 'run',
    service: 'web',
    words: ['npm', 'run', '-s', 'seed'],
    variables: {},
  });
});

it('reads variables, also by name, and the user and the folder', () => {
  expect(read('exec -it -e SIDE --env=URL=a=b -u postgres --workdir /tmp db psql')).toEqual({
    how: 'exec',
    service: 'db',
    words: ['psql'],
    variables: { SIDE: '2', URL: 'a=b' },
    user: 'postgres',
    workdir: '/tmp',
  });
});

it.each([
  ['down -v', '`docker compose down` would act on your own containers'],
  ['run -v /:/host web sh', 'cannot run `docker compose` with -v'],
  ['exec db', 'it needs a service and a command'],
])('refuses `%s`', (line, message) => {
  expect(() => read(line)).toThrow(message);
});

it.each([
  ['./server migrate\n', 'docker compose run web ./server migrate'],
  ['migrate && seed', "docker compose run web sh -c 'migrate && seed'"],
  ['psql "$DATABASE_URL"', `docker compose run web sh -c 'psql "$DATABASE_URL"'`],
  ['docker compose exec db psql < seed.sql', 'docker compose exec db psql < seed.sql'],
])('runs the setup %j as %j', (setup, script) => {
  const roles = [{ name: 'web' }, { name: 'worker' }];
  expect(setupInService(setup, { kind: 'program', command: ['web'], roles }).script).toBe(script);
});
