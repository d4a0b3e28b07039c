/** The table of the checks on a healthy server in bench/failover-clients/README.md. */
import { releasesInWords } from '../../../src/model/clients/versions.ts';
import { list } from '../../../src/model/phrases.ts';
import { paragraphs, table } from '../../harness/markdown.ts';
import { type Pair, plainVersion, remedyNameOf } from '../rows.ts';
import { addedTroubles, CHECK_IDS, type Outcome, type Trouble } from './outcomes.ts';
import { projectResultOf } from './project.ts';
import { type HealthyResult, type HealthyTrial, healthyTrialsOf, outcomesOf } from './results.ts';

const TROUBLE_WORDS: Record<Trouble, string> = {
  failed: 'fails',
  dropped: 'reconnects',
  repeated: 'repeats a write',
  lost: '**loses data**',
  discarded: '**discards an option**',
  crashed: '**crashes**',
};

const cellOf = (defaults: Outcome | undefined, settings: Outcome | undefined): string => {
  if (!settings) return '–';
  const troubles = addedTroubles(defaults, settings).map((trouble) => TROUBLE_WORDS[trouble]);
  return troubles.join(', ') || '✓';
};

const lineOf = (trial: HealthyTrial, results: readonly HealthyResult[]): string[] => {
  const { proposal, row } = trial;
  const { defaults, settings } = outcomesOf(trial, results);
  return [
    remedyNameOf(proposal),
    row === proposal.row ? plainVersion(row.client) : releasesInWords(proposal.settings.since),
    ...CHECK_IDS.map((id) =>
      defaults && settings ? cellOf(defaults[id], settings[id]) : 'not run',
    ),
  ];
};

export const healthyTableOf = (pairs: readonly Pair[], results: readonly HealthyResult[]) => {
  const trials = healthyTrialsOf(pairs);
  const shown = trials.flatMap(({ row }) => projectResultOf(row, results) ?? []);
  const dates = list([...new Set(shown.map(({ date }) => date.slice(0, 10)))]);
  return paragraphs(
    shown.length > 0 ? `Each cell was measured once, on ${dates}.` : '',
    table(
      ['remedy', 'release', ...CHECK_IDS],
      trials.map((trial) => lineOf(trial, results)),
    ),
  );
};
