/** The texts of a problem's details that all formats share. Each format escapes them itself. */

import { basename } from 'node:path';
import { grouped } from '../../model/grouped.ts';
import { list } from '../../model/phrases.ts';
import { RUNS } from '../../model/runs-folder.ts';
import { replayCommand } from '../outcome/run-in-words.ts';
import { cellNameOf } from '../scorecard/failovers-in-words.ts';
import type { ScoredRun } from '../scorecard/scored-run.ts';
import type { Explanation } from './problem.ts';

/** More failovers than these only repeat what the first have shown. */
const MOST_REPLAYS = 4;

/** The names of the failovers, and all that the test has seen in them. */
export const sightingsInWords = ({ rows }: Explanation): string[] =>
  [...grouped(rows, ({ label, effect }) => `(${label}): ${effect.replace(/\.$/, '')}.`)].map(
    ([text, alike]) => {
      const names = alike
        .flatMap(({ runs }) => runs)
        .flatMap(({ result }) => (result.recovery ? cellNameOf(result.recovery, [result]) : []));
      return `${list(names)} ${text}`;
    },
  );

export const CHECK_IN_WORDS = 'To check a fix, play the same failover with your changed code:';

export const replayOf = ({ result }: ScoredRun): string =>
  replayCommand(`${RUNS}/${basename(result.folder)}`, result);

export const checksOf = ({ rows }: Explanation): string[] =>
  rows
    .flatMap(({ runs }) => runs)
    .slice(0, MOST_REPLAYS)
    .map(replayOf);
