// @module-tag repository
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';

const SOURCE = join(import.meta.dirname, '..');
const LITERAL_DURATION = /\bmillisToNanos\([1-9]|const [A-Z_]+: (Millis|Nanos) = [1-9][\d_]*;/;
/** Logs have their own clocks. The range of plausible Unix times is no tolerance. */
const EXEMPT = /\.(test|fixture)\.ts$|^judge\/logs\/|^history\/stored-lock\.ts$/;

test('the judge takes every duration from the table of tolerances', () => {
  const files = readdirSync(SOURCE, { recursive: true, encoding: 'utf8' }).filter((file) =>
    /^(judge|history)\/.*\.ts$/.test(file),
  );
  const withLiterals = files.filter(
    (file) => !EXEMPT.test(file) && LITERAL_DURATION.test(readFileSync(join(SOURCE, file), 'utf8')),
  );
  expect(files).toContain('judge/check-history.ts');
  expect(withLiterals).toEqual([]);
});
