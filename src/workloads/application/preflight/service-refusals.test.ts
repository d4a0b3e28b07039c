import { expect, it } from 'vitest';
import { noHoldSeen, type Observation, whichCall } from './service-refusals.ts';

const SEEN: Observation = {
  options: {},
  namesWork: false,
  variable: 'REDIS_URL',
  hasQueries: true,
  lockFamilies: [],
  lines: ['job 1 started', 'job 2 started', 'idle'],
  log: undefined,
  calls: [],
  hasForeignClient: false,
  loadOutcome: undefined,
};

it('shows the output that --enter does not match', () => {
  const { message, choices } = noHoldSeen('app', { ...SEEN, options: { enter: ['BEGIN {key}'] } });
  expect(message).toContain("--enter 'BEGIN {key}' matches no line");
  expect(choices.slice(-3)).toEqual(['output: 3 lines', '  job 2 started', '  idle']);
});

it.each([
  [{ hasQueries: false }, /sent nothing to its servers/],
  [{ namesWork: true }, /sent no request to \$WORK_URL/],
  [{ namesWork: true, hasForeignClient: true }, /plain HTTP/],
])('names the reason for %o', (more, reason) => {
  expect(noHoldSeen('app', { ...SEEN, ...more }).message).toMatch(reason);
});

it.each([
  [
    { route: 'POST /orders/7/charge', fields: ['body.amount'] },
    "--call 'POST /orders/{key}/charge'.",
  ],
  [
    { route: 'POST /charge', fields: ['body.amount', 'body.orderId'] },
    "--call 'POST /charge' --call-key body.orderId.",
  ],
  [
    { route: 'POST /v1/charge', fields: ['body.orderId'] },
    "--call 'POST /v1/charge' --call-key body.orderId.",
  ],
])('proposes options for %o', (call, options) => {
  expect(whichCall('app', [{ route: 'GET /rates', fields: [] }, call]).sentence).toContain(options);
});
