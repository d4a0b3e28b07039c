/** The JSON document that `--json` prints. */

import { type Totals, totalsOf } from '../outcome/totals.ts';
import { asTrials, type Trials } from '../outcome/trials.ts';
import type { Runs } from '../report.ts';
import { scenariosOf } from '../scorecard/entries.ts';
import type { GroupName } from '../scorecard/groups.ts';
import { scorecardOf } from '../scorecard/scorecard.ts';

/** The version of the schema. It grows when a field is removed or changes its meaning, not when one is added. */
export const DOCUMENT_VERSION = 1;

/** A bug, a missing precaution, or the limits. Failures without a named mistake have no name, title or advice. */
export interface GroupEntry {
  readonly name?: string;
  readonly title?: string;
  readonly advice?: readonly string[];
  readonly scenarios: readonly string[];
  /** Indexes into the document's `runs`. */
  readonly runs: readonly number[];
}

type Groups = Readonly<Record<'bugs' | 'precautions' | 'limits', readonly GroupEntry[]>>;

const groupsOf = (made: Omit<Runs, 'version'>): Groups => {
  const { groups } = scorecardOf(made);
  const entriesOf = (wanted: GroupName): GroupEntry[] =>
    (groups.find(({ name }) => name === wanted)?.entries ?? []).map(({ mistake, runs: own }) => {
      const runs = mistake?.shownBy ?? own;
      const named = mistake && { name: mistake.name, title: mistake.title, advice: mistake.advice };
      return { ...named, scenarios: scenariosOf(runs), runs: runs.map(({ index }) => index) };
    });
  return { bugs: entriesOf('bugs'), precautions: entriesOf('precautions'), limits: entriesOf('limits') };
};

export interface JsonDocument extends Runs {
  readonly schema: number;
  readonly totals: Totals;
  /** The failures of custom locks, as on the scorecard. Absent in documents of older versions. */
  readonly groups?: Groups;
  /** A summary of the runs of each scenario and lock, in order of first appearance. */
  readonly trials: readonly Trials[];
}

/** JSON.stringify escapes only the controls below 0x20. Terminals also interpret 0x7f to 0x9f, and bidi and invisible characters. */
const UNSAFE = /(?!\n)[\p{C}\p{Zl}\p{Zp}]/gu;

const escapeUnits = (text: string): string => text.replace(/./gs, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);

export const renderJson = ({ version, runs, skipped, failure, shard }: Runs): string => {
  const document: JsonDocument = {
    schema: DOCUMENT_VERSION,
    version,
    totals: totalsOf({ runs, skipped }),
    runs,
    skipped,
    groups: groupsOf({ runs, skipped }),
    trials: asTrials(runs),
    ...(failure !== undefined && { failure }),
    ...(shard && { shard }),
  };
  return `${JSON.stringify(document, null, 2).replace(UNSAFE, escapeUnits)}\n`;
};
