/**
 * The table of all failovers, with a row for each kind and a column for each server. Two further
 * rows sum up the confirmed work and the lock.
 */

import { recoveryTimeOf } from '../../judge/recovery/instance-figures.ts';
import {
  byReportOrder,
  FAILOVER_IDS,
  FAILOVERS,
  type FailoverId,
  type FailoverName,
  failoverCaseOf,
  failoverNameOf,
} from '../../model/failovers.ts';
import { grouped } from '../../model/grouped.ts';
import { LOST_WRITE } from '../../model/lost-writes.ts';
import { sum } from '../../model/sum.ts';
import type { TestFacts } from '../../model/test-facts.ts';
import type { RunResult } from '../../model/verdict.ts';
import type { Answer } from '../scorecard/answer.ts';
import { cellNameOf, isFailoverTest, recoveryOf } from '../scorecard/failovers-in-words.ts';
import { rowOfFailover } from '../scorecard/recovery-answer.ts';
import { failoverRowOf, type Scorecard } from '../scorecard/scorecard.ts';
import type { ScoredRun } from '../scorecard/scored-run.ts';
import { TROUBLES, troublesIn } from '../scorecard/troubles.ts';
import type { Problem, ProblemLevel, Topic } from './problem.ts';
import { LEVEL_OF_COLOUR, namesIn } from './trouble-problem.ts';

export interface Cell {
  /** `untested` is for what was not planned, and `unsure` for what has no answer. */
  readonly mark: Exclude<ProblemLevel, 'note'> | 'pass' | 'untested';
  readonly text: string;
  readonly problems: readonly number[];
  /** The run with its drawing. */
  readonly run?: ScoredRun | undefined;
}

export interface FailoverTable {
  readonly servers: readonly string[];
  /** `name` is what `--only` takes. There is a cell for each server. */
  readonly kinds: readonly {
    readonly name: FailoverId;
    readonly meaning: string;
    readonly cells: readonly Cell[];
  }[];
  readonly topics: readonly { readonly name: string; readonly cell: Cell }[];
}

export const TABLE_TITLE = 'works again after';

const NOT_PLANNED: Cell = { mark: 'untested', text: '', problems: [] };

/** One unit and one decimal, so that the times of a column can be compared at a glance. */
const timeInWords = (millis: number): string =>
  `${Math.max(0.1, millis / 1_000).toFixed(millis < 9_950 ? 1 : 0)} s`;

/** The mark and the words of a failover that has a result. */
const outcomeOf = (row: Answer): Pick<Cell, 'mark' | 'text'> => {
  const [worst] = troublesIn([row]);
  const time = timeInWords(recoveryTimeOf(recoveryOf(row)?.instances ?? []));
  if (!worst) return { mark: 'pass', text: time };
  const text = worst.kind === 'slow' ? time : TROUBLES[worst.kind].word;
  return { mark: LEVEL_OF_COLOUR[worst.colour], text };
};

/** Such as `stuck #1 #2`. A bare number would read as a count. */
export const cellInWords = ({ text, problems }: Cell): string =>
  [text, ...problems.map((number) => `#${number}`)].join(' ');

const numbersOf = (problems: readonly Problem[]): number[] => problems.map(({ number }) => number);

const isNote = ({ level }: Problem): boolean => level === 'note';

const cellOf = (
  name: FailoverName,
  rows: readonly Answer[],
  problems: readonly Problem[],
): Cell => {
  const row = rows.find(({ runs }) =>
    runs.some(({ result: { recovery } }) => recovery && failoverNameOf(recovery) === name),
  );
  if (!row) return { mark: 'unsure', text: 'no result', problems: [] };
  const own = problems.filter(({ failovers }) => failovers.includes(name));
  const shown = own.every(isNote) ? own : own.filter((problem) => !isNote(problem));
  return { ...outcomeOf(row), problems: numbersOf(shown), run: row.runs[0] };
};

type Summary = Pick<Cell, 'mark' | 'text'>;

const untested = (text: string): Summary => ({ mark: 'untested', text });

const MOST_NAMED_TABLES = 3;

const countOf = (rows: readonly Answer[]): Summary | undefined => {
  const counts = rows.flatMap((row) => recoveryOf(row)?.work ?? []);
  const counted = counts.filter((work) => work.kind === 'counted');
  const [uncounted] = counts.filter((work) => work.kind === 'uncounted');
  if (counted.length === 0) return uncounted && untested(`not counted, since ${uncounted.why}`);
  const names = [
    ...new Set(counted.flatMap(({ tables, measures }) => tables ?? measures[0]?.name ?? [])),
  ].sort();
  const where = names.length > MOST_NAMED_TABLES ? `${names.length} tables` : names.join(', ');
  const confirmed = sum(counted.map((work) => work.confirmed));
  const scope =
    counted.length < rows.length
      ? `, counted in ${counted.length} of ${rows.length} failovers`
      : ` in ${where}`;
  return { mark: 'pass', text: `${confirmed} of ${confirmed} stored${scope}` };
};

const workOf = (rows: readonly Answer[], { data }: TestFacts): Summary => {
  const count = countOf(rows);
  const { held = 0, trials } = data?.faults[LOST_WRITE] ?? {};
  if (count?.mark === 'pass' || held === 0 || held !== trials) {
    return count ?? untested('not counted');
  }
  return { mark: 'pass', text: 'none is lost if the replica lags' };
};

/** Only a replica that lags can lose a lock, so the other failovers earn it no check mark. */
const lockOf = (card: Scorecard, { data }: TestFacts): Summary => {
  if (!card.subject.hasLock && data?.showsNoLock)
    return untested('not tested: the test saw no lock');
  const row = failoverRowOf(card);
  const { held = 0, trials, skipped } = data?.faults['failover'] ?? {};
  if (held > 0 && held === trials) return { mark: 'pass', text: 'the data survives its loss' };
  const hasScenario = row?.runs.some(({ result }) => result.asked?.question === 'failover');
  if (row?.colour === 'green' && hasScenario) return { mark: 'pass', text: row.effect };
  const why = skipped ?? (row?.outcome === 'not-tested' ? row.effect : undefined);
  return untested(
    why === undefined
      ? 'not tested'
      : `not tested: ${why.replace(/that this could take away.*/, 'to take away')}`,
  );
};

const topicOf = (name: Topic, problems: readonly Problem[], otherwise: Summary): Cell => {
  const own = problems.filter(({ topic }) => topic?.name === name);
  const bad = own.filter((problem) => !isNote(problem));
  const [worst] = bad;
  if (!worst || worst.level === 'note') return { ...otherwise, problems: numbersOf(own) };
  return { mark: worst.level, text: worst.topic?.words ?? '', problems: numbersOf(bad) };
};

const topicsOf = (card: Scorecard, facts: TestFacts, problems: readonly Problem[]) => {
  const rows = card.recovery?.rows ?? [];
  const isWhole = isFailoverTest(facts);
  // In any other test, the row "the servers fail over" speaks for the lagging replica.
  const listed = problems.filter(({ failovers }) => isWhole || failovers.length > 0);
  const work = isWhole ? workOf(rows, facts) : (countOf(rows) ?? untested(''));
  const lock = isWhole ? lockOf(card, facts) : untested('');
  return [
    { name: 'confirmed work', cell: topicOf('work', listed, work) },
    { name: 'the lock', cell: topicOf('lock', listed, lock) },
  ].filter(({ cell }) => cell.text !== '');
};

/** Undefined if the test has no failover to show. */
export const failoverTableOf = (
  card: Scorecard,
  facts: TestFacts,
  problems: readonly Problem[],
): FailoverTable | undefined => {
  const rows = card.recovery?.rows ?? [];
  if (rows.length === 0 && !isFailoverTest(facts)) return undefined;
  const played = rows.flatMap((row) => recoveryOf(row) ?? []).map(failoverNameOf);
  const names = [...new Set([...(facts.recovery?.planned ?? []), ...played])];
  const cases = names.map(failoverCaseOf).sort(byReportOrder);
  const columns = [...grouped(cases, ({ server }) => server).values()];
  const { serverOf } = namesIn(card);
  return {
    servers: columns.map(([first]) => serverOf(first)),
    kinds: FAILOVER_IDS.filter((id) => cases.some(({ failover }) => failover === id)).map((id) => ({
      name: id,
      meaning: FAILOVERS[id],
      cells: columns.map((column) => {
        const own = column.find(({ failover }) => failover === id);
        return own ? cellOf(failoverNameOf(own), rows, problems) : NOT_PLANNED;
      }),
    })),
    topics: topicsOf(card, facts, problems),
  };
};

/** The line that the test prints as soon as a failover has its result. Undefined without one. */
export const failoverInProgress = (
  result: RunResult,
  { done, total }: { readonly done: number; readonly total: number },
): string | undefined => {
  const row = rowOfFailover(result);
  if (!row || !result.recovery) return undefined;
  const { text } = outcomeOf(row);
  const outcome = /^\d/.test(text) ? `${TABLE_TITLE} ${text}` : text;
  return `Failover ${done} of ${total}, ${cellNameOf(result.recovery, [result])}: ${outcome}`;
};
