/**
 * Draws the FIGURES section of a run's terminal report: how long each contender waited, how often
 * the lock was granted, and how soon it was granted again after each fault was healed. The numbers
 * come from the checks `thresholds` and `liveness`.
 */

import type { CheckName } from '../../model/failures.ts';
import { duration, plural } from '../../model/phrases.ts';
import type { CheckResult } from '../../model/verdict.ts';
import { cutTo, padTo, widthOf } from '../text/columns.ts';
import type { Style } from '../text/style.ts';
import { wrap } from '../text/wrap.ts';

const CONTENDERS_SHOWN = 8;
const LONGEST_NAME = 24;

type Value = number | string | null | undefined;

export const drawFigures = (checks: readonly CheckResult[], style: Style): string[] => {
  const checkNamed = (name: CheckName): Partial<CheckResult> =>
    checks.find((check) => check.name === name) ?? {};
  // `values` has a check's totals. `by` splits its figures by contender (for the waits), or by the
  // step of the scenario that injected a fault (for the healings).
  const { by: waits = {}, values: attempts = {} } = checkNamed('thresholds');
  const { by: healings = {}, values: grants = {} } = checkNamed('liveness');
  const waited = Object.entries(waits).toSorted(([first], [second]) =>
    first.localeCompare(second, 'en', { numeric: true }),
  );
  if (waited.length === 0) return [];
  const hidden = waited.length - CONTENDERS_SHOWN;
  const healed = Object.entries(healings).map(
    ([step, { firstGrantAfterHealingMillis: took }]) =>
      `${took == null ? 'none seen' : time(took)} after ${step} was healed`,
  );
  const rows = [
    ...waited
      .slice(0, CONTENDERS_SHOWN)
      .map(([contender, { p50Millis, p95Millis, p99Millis, maxMillis }]) => ({
        name: `${contender} waited`,
        value: `p50 ${time(p50Millis)}, p95 ${time(p95Millis)}, p99 ${time(p99Millis)}, max ${time(maxMillis)}`,
      })),
    ...(hidden > 0
      ? [{ name: '', value: `and ${plural(hidden, 'more instance')}: see --json` }]
      : []),
    {
      name: 'granted',
      value: `${attempts['successPercent']} % of attempts; after the first, ${attempts['grantsPerSecond'] ?? 0} a second; at most ${time(grants['longestWithoutGrantMillis'])} without a grant`,
    },
    ...(healed.length > 0 ? [{ name: 'next grant', value: healed.join(', ') }] : []),
  ].map(({ name, value }) => ({
    name: cutTo(style.text(name), LONGEST_NAME),
    value: style.text(value),
  }));
  const margin = 3 + Math.max(...rows.map(({ name }) => widthOf(name))) + 2;
  return rows.flatMap(({ name, value }) =>
    wrap(value, style.width, ' '.repeat(margin)).map((line, index) =>
      index === 0 ? `   ${padTo(name, margin - 3)}${line.slice(margin)}` : line,
    ),
  );
};

const time = (millis: Value): string => (typeof millis === 'number' ? duration(millis) : 'none');
