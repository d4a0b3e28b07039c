import { expect, it } from 'vitest';
import { forecastInWords } from './forecast.ts';

const START = { took: 40_000, elapsed: 45_000, failoverCount: 8, runCount: 3, limit: 600_000 };

it.each([
  [600_000, /is enough\.$/],
  [200_000, /enough only if each instance recovers\. For a full answer on them, use --for 7m/],
  [90_000, /too short.*use --for 7m/],
])('says whether %i ms will be enough', (limit, words) => {
  expect(forecastInWords({ ...START, limit })).toMatch(words);
});

it('promises nothing if the test has other parts, and is silent about a quick application', () => {
  expect(forecastInWords({ ...START, isCostly: true }, true)).toMatch(
    /3 min more, or 4 min if an instance stays stuck\.$/,
  );
  expect(forecastInWords({ ...START, took: 2_000 }, true)).toBeUndefined();
});

it.each([
  [true, /--setup took 200 s and runs again for each start\..*too short/],
  [false, /--setup took 200 s and is not repeated\..*is enough\.$/],
])('names a slow setup, and counts it only if it is repeated (%s)', (isRepeated, words) => {
  const first = { took: 220_000, elapsed: 230_000, isOfFirstRun: true };
  expect(
    forecastInWords({
      ...START,
      ...first,
      setups: [{ name: '--setup', took: 200_000, isRepeated }],
    }),
  ).toMatch(words);
});
