// @module-tag repository
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { BREACHES } from '../../src/model/failures.ts';
import { KNOWN_LIBRARIES } from '../../src/model/library-remedies.ts';
import { type Result, resultsAmong, storedIn } from '../harness/results.ts';
import { readRemedyRows, subjectOfRemedy } from './remedies.ts';

const stored = resultsAmong(storedIn<Result>(join(import.meta.dirname, 'results.jsonl')));

describe.each(KNOWN_LIBRARIES)('$name', ({ name, title, scripts, remedies }) => {
  const rows = readRemedyRows().filter(({ library }) => library.name === name);
  const resultWith = (remedy?: string) =>
    rows.flatMap((row) => (row.remedy === remedy && stored(subjectOfRemedy(row))) || [])[0];

  it('has the version and the scripts that were measured', () => {
    expect(title).toBe(`${rows[0]?.library.title} ${rows[0]?.library.version}`);
    expect(resultWith()?.scripts).toEqual(scripts);
  });

  it.each(remedies)(
    'loses its problems with the lines of $name, and gets only the stated ones',
    (remedy) => {
      const { problems: before = {} } = resultWith() ?? {};
      const { problems: after = {}, isIncomplete, sweep } = resultWith(remedy.name) ?? {};
      const shows = (scenarios: readonly string[] = []): boolean =>
        scenarios.some((scenario) => scenario === (remedy.onlyIn ?? scenario));
      expect(remedy.mends.filter((id) => shows(before[id]) && !shows(after[id]))).toEqual(
        remedy.mends,
      );
      // A lock that hangs hides limits and missing precautions, so only a further bug is new.
      expect(Object.keys(after).filter((id) => id in BREACHES && !(id in before))).toEqual(
        remedy.brings ?? [],
      );
      expect([isIncomplete, sweep?.tried]).toEqual([undefined, sweep?.trials ?? 'measured']);

      const { edits = {} } = rows.find((row) => row.remedy === remedy.name)?.worker ?? {};
      for (const line of remedy.lines) expect(Object.values(edits).join('\n')).toContain(line);
    },
  );
});
