/**
 * The last lines of a copy that has crashed, for a report that does not show each run. Later
 * crashes usually repeat the first.
 */
import type { RunResult } from '../../model/verdict.ts';
import type { Style } from '../text/style.ts';

export const renderFirstCrash = (runs: readonly RunResult[], style: Style): string => {
  const run = runs.find(({ lastLines }) => lastLines);
  if (!run?.lastLines) return '';
  const lines = [
    ` A copy crashed in ${run.scenario}. Its last lines:`,
    ...run.lastLines.map((line) => `   ${line}`),
  ];
  return `\n${lines.map((line) => style.text(line)).join('\n')}\n`;
};
