import { expect, it } from 'vitest';
import { projectOf } from '../../servers/runtime/stack/stack.fixture.ts';
import { Refusals } from '../guard/refusals.ts';
import { outsideHostsOf } from './outside-hosts.ts';

const project = projectOf({ db: { image: 'postgres' } });
const variables = { PAY_URL: 'https://pay.test/v1', SMTP_HOST: 'mail.test', SMTP_PORT: '587' };

const hostsWith = (allowServer: string[], refusals = new Refusals(() => {})) =>
  outsideHostsOf({ kind: 'program', command: [], allowServer }, { project, variables }, refusals);

it('leads on only names outside the stack, with the ports that the variables have', () => {
  const { allowedHosts } = hostsWith(['pay.test:443', 'mail.test', 'localhost:8080', 'db:5432']);
  expect(Object.fromEntries(allowedHosts)).toEqual({
    'pay.test': [443],
    'mail.test': [80, 443, 587],
  });
});

it('reports the names that are no service, with the lines for each', () => {
  const refusals = new Refusals(() => {});
  const { onRefusedHost } = hostsWith([], refusals);
  for (const name of ['db', '1.0.0.10.in-addr.arpa', 'pay.test', 'mail.test']) onRefusedHost(name);
  expect(refusals.explaining({ sentence: 'it failed', choices: [] })?.choices).toEqual([
    "To let the test stand in for pay.test:443, add: --env 'PAY_URL={work}'",
    'To allow pay.test:443, add: --allow-server pay.test:443',
    'To allow mail.test:587 (SMTP_HOST), add: --allow-server mail.test:587',
  ]);
});
