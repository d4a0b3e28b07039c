/** The command that tests the shop of service.ts. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { shellWords } from '../../src/model/shell-words.ts';

const SERVICE = join(import.meta.dirname, 'service.ts');

/** The words after `redlock-chaos test`, for a shop with this many rows in each of its tables. */
export const shopArguments = (rows: number): string[] => {
  const service = [process.execPath, SERVICE];
  const routes = execFileSync(process.execPath, [SERVICE, 'routes'], { encoding: 'utf8' })
    .trim()
    .split('\n');
  return [
    ...['--infra', 'local', '--on', 'postgresql-single'],
    ...['--setup', shellWords([...service, 'migrate', String(rows)])],
    ...routes.flatMap((route) => ['--request', `POST ${route}`]),
    ...['--', ...service],
  ];
};
