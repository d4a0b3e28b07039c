import { expect, it } from 'vitest';
import { packageJson, writeProject } from '../init/folder.fixture.ts';
import { useWorkingFolder } from '../working-folder.fixture.ts';
import { checkCopiedAddresses } from './copied-addresses.ts';

useWorkingFolder();

const WORKER = './jobs -u redis://127.0.0.1:7000/0';
const process = { worker: WORKER };

it.each([
  [WORKER, '127.0.0.1:7000'],
  [`./jobs \${QUEUE:-redis://localhost:7000}`, 'localhost:7000'],
  ['./jobs --queue localhost:7000', 'localhost:7000'],
  ['node mail.js localhost:7000', 'localhost:7000'],
  ['./jobs --mail-queue 0.0.0.0:7000', '0.0.0.0:7000'],
  ['REDIS_HOST=a REDIS_PORT=7000 ./jobs', 'a:7000'],
  ['psql -h a -p 7000 -f a.sql && ./jobs', 'a:7000'],
  ['./jobs postgres://me:s3cret@a/shop', 'a:5432'],
])('refuses `%s` from a Procfile, unless its address is allowed by name', (worker, address) => {
  writeProject({ 'api/Procfile': `web: ./web\nworker: ${worker}` });
  const used = { process: { worker: `cd api && ${worker}` } };
  expect(() => checkCopiedAddresses({ ...used, allowDatabase: ['localhost:1'] }, {})).toThrow(
    `\`processes.worker\` in the configuration has the address ${address} from api/Procfile`,
  );
  expect(() => checkCopiedAddresses({ ...used, allowDatabase: [address] }, {})).not.toThrow();
});

it('accepts an address that the user has typed, or has written only in the configuration', () => {
  writeProject({ Procfile: `worker: ${WORKER}\n# mail: ./mail redis://localhost:7001` });
  expect(() => checkCopiedAddresses({ process }, { process })).not.toThrow();
  expect(() =>
    checkCopiedAddresses({ process: { mail: './mail redis://localhost:7001' } }, {}),
  ).not.toThrow();
});

it.each([
  'gunicorn -b 127.0.0.1:8000 shop:app --statsd-host=localhost:8125',
  'APP_PORT=3000 ./web Procfile.md --api http://localhost:4000',
  'REDIS_HOST=localhost ./web',
])('accepts `%s`, which allows no database', (web) => {
  writeProject({ Procfile: `web: ${web}`, 'Procfile.md': '' });
  expect(() => checkCopiedAddresses({ process: { web } }, {})).not.toThrow();
});

it('also refuses an address from package.json, and one in the setup', () => {
  const setup = './migrate postgres://localhost/shop';
  writeProject({ Procfile: `release: ${setup}`, 'package.json': packageJson({ worker: WORKER }) });
  expect(() => checkCopiedAddresses({ process }, {})).toThrow('127.0.0.1:7000 from package.json');
  expect(() => checkCopiedAddresses({ setup }, {})).toThrow(
    '`setup` in the configuration has the address localhost:5432',
  );
});
