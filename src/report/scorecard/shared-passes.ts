/** Joins the rows of failovers that have gone well, so that the other rows stand out. */

import { recoveryTimeOf } from '../../judge/recovery/instance-figures.ts';
import { grouped } from '../../model/grouped.ts';
import { anyOf, duration, list, plural } from '../../model/phrases.ts';
import type { RecoveryResult } from '../../model/recovery.ts';
import { sum } from '../../model/sum.ts';
import { countInWords } from '../../model/work-count.ts';
import type { Answer } from './answer.ts';
import { saying } from './answer-parts.ts';
import { recoveryOf } from './failovers-in-words.ts';

/** Fewer rows are shorter than a shared one. */
const FEWEST_SHARING = 3;

/** The row of a count that is wrong is not green. */
const workInWords = ({ work }: RecoveryResult): string[] => {
  if (!work) return [];
  if (work.kind === 'uncounted') return [countInWords(work)];
  const tables = work.tables ? ` of ${list(work.tables.toSorted())}` : '';
  return [`the count${tables} shows no lost or repeated work`];
};

/** What a row says beside its figures. Undefined if it cannot be shared. */
const clausesOf = (row: Answer): string | undefined => {
  const recovery = recoveryOf(row);
  // A longer effect has a clause that is not the run's own, as on trouble in a chain.
  if (row.colour !== 'green' || !recovery?.remarks || row.effect !== recovery.text)
    return undefined;
  return [
    ...recovery.remarks,
    ...workInWords(recovery),
    ...(recovery.keepsInvariants ? ['your invariants held'] : []),
  ].join('; ');
};

const sharedRowOf = (rows: readonly [Answer, ...Answer[]], clauses: string): Answer => {
  const instances = rows.flatMap((row) => recoveryOf(row)?.instances ?? []);
  const failed = sum(instances.map(({ failedRequests = 0 }) => failedRequests));
  const effect = [
    `works again within ${duration(recoveryTimeOf(instances))}`,
    failed > 0 && `${plural(failed, 'request')} failed`,
    clauses,
  ];
  return {
    ...rows[0],
    question: anyOf(rows.map(({ question }) => question)),
    runs: rows.flatMap(({ runs }) => runs),
    ...saying(effect.filter(Boolean).join('; ')),
  };
};

/** The passes come first. Those that differ only in their figures share a row. */
export const withSharedPasses = (rows: readonly Answer[]): Answer[] => {
  const passes = rows.filter(({ colour }) => colour === 'green');
  return [
    ...[...grouped(passes, clausesOf)].flatMap(([clauses, alike]) =>
      clauses === undefined || alike.length < FEWEST_SHARING ? alike : sharedRowOf(alike, clauses),
    ),
    ...rows.filter((row) => !passes.includes(row)),
  ];
};
