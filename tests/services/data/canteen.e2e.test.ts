/** The bugs that show only if both requests are held, or if two requests that look alike meet. */
// @module-tag nightly
// @sample a fence that only the write checks
import { afterAll, expect, it } from 'vitest';
import { leftBehind } from '../../../src/cli/command.fixture.ts';
import { pathOf } from '../service.fixture.ts';
import { POSTGRESQL, raced } from './library.fixture.ts';

afterAll(async () => expect(await leftBehind()).toEqual([]));

const CANTEEN = pathOf('data/canteen.mjs');
const RACES = [...POSTGRESQL, '--races-only'];
const PAUSES = ['--on', 'single', '--data', 'postgresql', '--only', 'holder-paused'];
const TWO_REFILLS =
  'for receipt in a b; do curl -sf -X POST -H "Receipt: $receipt" $BASE_URL/refill; done';

it.concurrent.each([
  {
    bug: 'a fence that only the write checks, although the old holder answers 500',
    options: [...PAUSES, '--request', 'POST /pay'],
    marks: ['SELECT credit', 'UPDATE cards'],
    advice: 'Store the token when you read',
  },
  {
    bug: 'a race for a write that no request makes alone',
    options: [...RACES, '--request', `POST /vote/\${SIDE}`],
    marks: ['SELECT id FROM specials', 'INSERT INTO specials'],
    advice: 'Add a unique index',
  },
  {
    bug: 'a race of two recorded requests that differ only in a header',
    options: [...RACES, '--client', TWO_REFILLS],
    marks: ['SELECT credit', 'UPDATE cards'],
    advice: 'FOR UPDATE',
  },
])('finds $bug', async ({ options, marks, advice }) => {
  const { code, findings, said } = await raced([
    ...['test', '--json', '--infra', 'local', '--settle', '100ms', ...options],
    ...['--setup', `node '${CANTEEN}' migrate`, '--', 'node', CANTEEN],
  ]);
  expect({ code, findings }, said).toMatchObject({
    code: 1,
    findings: [
      {
        marks: marks.map((text) => expect.stringContaining(text)),
        advice: expect.stringContaining(advice),
      },
    ],
  });
});
