/**
 * Shows the last output of an instance that crashed, for reports that do not print each run. Only
 * the first crash is shown, because later ones usually repeat it.
 */
import type { RunResult } from '../../model/verdict.ts';
import type { Style } from '../text/style.ts';

export const renderFirstCrash = (runs: readonly RunResult[], style: Style): string => {
  const run = runs.find(({ lastLines }) => lastLines);
  if (!run?.lastLines) return '';
  const lines = [
    ` An instance crashed in ${run.scenario}. Its last lines:`,
    ...run.lastLines.map((line) => `   ${line}`),
  ];
  return `\n${lines.map((line) => style.text(line)).join('\n')}\n`;
};
