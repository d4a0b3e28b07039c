import { expect, it } from 'vitest';
import { readConfiguration } from '../configuration/read-configuration.ts';
import { useWorkingFolder } from '../working-folder.fixture.ts';
import { checkedInit } from './checked-init.fixture.ts';
import { type Files, packageJson, writeProject } from './folder.fixture.ts';

useWorkingFolder();

const initIn = (files: Files) => {
  writeProject(files);
  return { text: checkedInit(), processes: readConfiguration([]).flags.process };
};

const SCRIPTS = {
  'start:worker': 'node jobs.js',
  'start:server': 'node shop.js',
  watch: 'tsc -w',
  cron: 'node tick.js',
  tables: 'knex migrate:latest',
};
const withStart = (start: string): Files => ({
  'package.json': packageJson({ start, ...SCRIPTS }, 'bullmq'),
});
const BOTH = { web: 'node shop.js', worker: 'node jobs.js' };
const WITH_PATH = 'export PATH="$PWD/node_modules/.bin:$PATH" && exec';

it.each<[string, object]>([
  ['concurrently npm:start:*', BOTH],
  [
    'concurrently -k -c red,blue "npm run start:worker" "yarn start:server" npm:watch npm:cron',
    BOTH,
  ],
  ['npx concurrently redis-server "cd frontend && npm start" "node shop.js"', BOTH],
  ['run-p -l start:*', BOTH],
  ['npm run start:worker & npm run start:server & wait', BOTH],
  [
    'npm-run-all tables --parallel start:*',
    { ...BOTH, web: 'npm run tables && exec node shop.js' },
  ],
  [
    'cross-env MODE=live run-p start:*',
    {
      web: 'export MODE=live && exec node shop.js',
      worker: 'export MODE=live && exec node jobs.js',
    },
  ],
  [
    'concurrently -n worker,api "tsx a.ts" "tsx b.ts"',
    { web: `${WITH_PATH} tsx b.ts`, worker: `${WITH_PATH} tsx a.ts` },
  ],
  ['run-s tables start:server', { ...BOTH, web: 'npm run start' }],
])('gives each program of the script `%s` its own role', (start, processes) => {
  expect(initIn(withStart(start)).processes).toEqual(processes);
});

it.each<[string, object]>([
  ['web: npm start', BOTH],
  ['web: npm start\njobs: node jobs.js', { web: 'node shop.js', jobs: 'node jobs.js' }],
  ['web: honcho start -f Procfile.all', { web: './shop', mail: './mail' }],
  ['web: foreman start -f Procfile.all web,css', { web: './shop' }],
  [
    'web: ./tables; celery -A shop worker & gunicorn shop --workers 2',
    { web: './tables && exec gunicorn shop --workers 2', worker: 'celery -A shop worker' },
  ],
  [
    'web: ./shop\njobs: celery -A shop beat & celery -A shop worker & wait -n',
    { web: './shop', jobs: 'celery -A shop worker' },
  ],
  ['web: ./shop "a & b" 2>&1\nredis: redis-server', { web: './shop "a & b" 2>&1' }],
])('does the same for the Procfile %j', (Procfile, processes) => {
  const files = { Procfile, 'Procfile.all': 'mail: ./mail\nweb: ./shop\ncss: sass --watch a b' };
  expect(initIn({ ...withStart('concurrently npm:start:*'), ...files }).processes).toEqual(
    processes,
  );
});

it('sends the requests to the program that listens', () => {
  const files = { ...withStart('node mail.js & node orders.js'), 'orders.js': 'app.listen(port)' };
  expect(initIn(files).processes).toMatchObject({ web: 'node orders.js', mail: 'node mail.js' });
});

it('names what it leaves out', () => {
  const { text } = initIn(
    withStart('concurrently npm:start:server npm:watch npm:cron redis-server'),
  );
  expect(text).toMatch(/Left out watch, .*\nLeft out cron, .*\nLeft out redis-server, /);
});

it.each(['./start.sh', 'supervisord -n'])(
  'says that `%s` may start several programs',
  (command) => {
    const files = { ...withStart(''), Procfile: `web: ${command}`, 'start.sh': './jobs &\n./shop' };
    expect(initIn(files).text).toContain('The command of web may start several programs');
  },
);
