import { expect, it } from 'vitest';
import { CHECK_IDS, type CheckId, type Outcomes } from './outcomes.ts';
import { failedChecks } from './results.ts';

it.each<[string, Outcomes, Outcomes | undefined, CheckId[], readonly CheckId[]]>([
  ['a cost that the note omits', {}, { burst: { failed: 20 } }, ['slow'], ['burst']],
  ['a cost that it states', {}, { slow: { failed: 1, repeated: 1 } }, ['slow'], []],
  ['what the defaults do too', { slow: { failed: 2 } }, { slow: { failed: 2 } }, [], []],
  ['more than they do', { slow: { failed: 1 } }, { slow: { failed: 2 } }, [], ['slow']],
  ['lost data, whatever the note', {}, { quiet: { lost: 1 } }, ['quiet'], ['quiet']],
  ['a discarded option', {}, { options: { discarded: 1 } }, ['options'], ['options']],
  ['a crash of both', { quiet: { crashed: 1 } }, { quiet: { crashed: 1 } }, ['quiet'], ['quiet']],
  ['a missing result', {}, undefined, [], CHECK_IDS],
])('judges %s', (_, defaults, settings, declared, failed) => {
  expect(failedChecks({ defaults, settings }, declared)).toEqual(failed);
});
