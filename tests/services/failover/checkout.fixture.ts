import { join } from 'node:path';
import { shellWords } from '../../../src/model/shell-words.ts';

export const CHECKOUT = join(import.meta.dirname, 'checkout.mjs');

const commandOf = (role: string): string => shellWords(['node', CHECKOUT, role]);

/** The options of `test` for one route of checkout.mjs. */
export const checkoutOptions = (route: string, on: string, remedy = 'none'): string[] => [
  ...['--on', on, '--data', 'postgresql', '--setup', commandOf('migrate')],
  ...['--env', `REMEDY=${remedy}`, '--request', `POST ${route}`],
  ...(['/invoices', '/parcels', '/events', '/welcomes'].includes(route)
    ? ['--process', `web=${commandOf('web')}`, '--process', `worker=${commandOf('worker')}`]
    : ['--', 'node', CHECKOUT]),
];
