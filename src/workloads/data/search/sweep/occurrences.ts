/**
 * Keeps the proved bugs and the warnings of a test, and says which of them the baseline accepts.
 */

import { basename } from 'node:path';
import { idByRoutes } from '../../../../judge/data/finding-id.ts';
import { entryAbout, isIn, unknownColumns } from '../../../../judge/decision/baseline-entries.ts';
import { idsOf, pairOf } from '../../../../model/occurrence.ts';
import { list } from '../../../../model/phrases.ts';
import type { BaselineEntry } from '../../../../model/problem.ts';
import type { RaceLine } from '../../../../model/stored/data-lines.ts';
import type { Occurrence } from '../../../../model/stored/occurrence.ts';
import type { RunResult } from '../../../../model/verdict.ts';
import { REPLIES } from '../../judge/serial/difference.ts';
import type { TrialWarning } from '../../judge/trials/trial-warnings.ts';

export interface Acceptance {
  readonly entries: readonly BaselineEntry[];
  /**
   * The baseline is being updated. The search goes on after each bug, as it will once that bug is
   * accepted.
   */
  readonly acceptsAll: boolean;
}

/** A failed trial. `harm` may be only the part of its harm that one mistake accounts for. */
export interface SeenHarm {
  readonly bug: string | undefined;
  readonly id?: string | undefined;
  readonly alias?: string | undefined;
  readonly race?: RaceLine | undefined;
  readonly harm: readonly string[];
  readonly harmByOrder?: readonly (readonly string[])[] | undefined;
}

/** The run's proof with this id, or else its first. Undefined if the judge has found none. */
export const proofIn = ({ checks, folder }: RunResult, id: string | undefined) => {
  const proofs = checks.flatMap(({ findings }) =>
    findings.flatMap(({ breach, notice }) => breach ?? notice ?? []),
  );
  const breach = proofs.find(({ label }) => label?.id === id) ?? proofs[0];
  return breach?.label && { ...idsOf(breach.label), breach, folder: basename(folder) };
};

const RACE = 'data:race';

const situationOf = (race: RaceLine | undefined): Pick<Occurrence, 'pair' | 'fault'> => ({
  pair: pairOf(race?.names),
  ...(race && race.fault !== 'race' && { fault: race.fault }),
});

const firstSentenceOf = (text: string): string | undefined => text.split(/[.:] /)[0];

export class Occurrences {
  readonly #acceptance: Acceptance;
  readonly #bugs: Occurrence[] = [];
  readonly #warnings = new Map<string, Occurrence>();

  constructor(acceptance: Acceptance = { entries: [], acceptsAll: false }) {
    this.#acceptance = acceptance;
  }

  get all(): Occurrence[] {
    const warnings = [...this.#warnings.values()].map((warning) => this.#asReported(warning));
    return [...this.#bugs, ...warnings];
  }

  #asReported(warning: Occurrence): Occurrence {
    const entry = this.#acceptance.entries.find(
      (one) =>
        one.problem === warning.id &&
        isIn(one, warning.pair) &&
        unknownColumns(one.columns, warning.columns).length === 0,
    );
    return this.#withAcceptance(warning, entry);
  }

  /**
   * Marks a finding as accepted if it has an `entry`. If the baseline has it only for other
   * requests or columns, a note tells the user so.
   */
  #withAcceptance(found: Occurrence, entry: BaselineEntry | undefined): Occurrence {
    if (entry) return { ...found, id: entry.problem ?? found.id, accepted: entry.reason };
    const { entries, acceptsAll } = this.#acceptance;
    const known = entryAbout(entries, found);
    if (!known || acceptsAll) return found;
    const isOfPair = isIn(known, found.pair);
    const what = isOfPair ? list(unknownColumns(known.columns, found.columns)) : 'these requests';
    const [firstNote = '', ...laterNotes] = found.notes;
    const note = `${firstNote} The baseline has this finding, but not for ${what}.`.trim();
    return { ...found, notes: [note, ...laterNotes] };
  }

  /**
   * The entries of the baseline that may cover a failure. For a race these are all race bugs of its
   * pair, since one race can show the harm of all their mistakes at once.
   */
  #entriesAbout({ bug, id, race }: SeenHarm): BaselineEntry[] {
    return this.#acceptance.entries
      .filter((entry) => isIn(entry, pairOf(race?.names)))
      .filter(({ harm = 'wrong-data' }) => harm === 'wrong-data' || harm === 'blocked')
      .filter(({ problem = '' }) => (bug === RACE ? problem.startsWith('race') : problem === id));
  }

  /**
   * The entry that accepts a failure. The baseline must know all of its harm, and the ids must
   * match. But if no experiment has singled out a query, an id is made of the routes alone. If the
   * failure or the entry has such an id, it is enough that they share a column.
   */
  entryFor(failure: SeenHarm): BaselineEntry | undefined {
    const { id, alias, race, harm } = failure;
    const entries = this.#entriesAbout(failure);
    const acceptedColumns = entries.flatMap(({ columns = [] }) => columns);
    if (unknownColumns(acceptedColumns, harm).length > 0) return undefined;
    const idOfRoutes = idByRoutes(RACE, false, race);
    const isVague = (problem: string | undefined): boolean => [problem, id].includes(idOfRoutes);
    return (
      entryAbout(entries, { id, alias, pair: pairOf(race?.names), columns: harm }) ??
      entries.find(
        ({ problem, columns }) =>
          isVague(problem) && unknownColumns(columns, harm).length < harm.length,
      )
    );
  }

  /**
   * The part of a failure's harm that is new: no proved bug of the same pair has it, and neither
   * has the baseline's entry for such a bug.
   */
  newHarmIn(failure: SeenHarm): string[] {
    const { bug, race, harm, harmByOrder = [] } = failure;
    const proved = this.#bugs.filter(
      ({ pair, breach }) => pair === pairOf(race?.names) && breach.name === bug,
    );
    const entries = this.#entriesAbout(failure).filter((entry) =>
      proved.some((found) => entryAbout([entry], found)),
    );
    const provedHarm = proved.flatMap(({ columns }) => columns);
    const accepted = entries.flatMap(({ columns = [] }) => columns);
    const newAmong = (names: readonly string[]): string[] =>
      unknownColumns(accepted, names).filter((name) => !provedHarm.includes(name));
    // Within one instance the queries of two calls mix, and the wrong serial order may seem the
    // nearest. So it is enough that the difference from any one order is known.
    const isInOneInstance = race?.first === race?.rival;
    if (isInOneInstance && harmByOrder.some((names) => newAmong(names).length === 0)) return [];
    const hasHeldQuery = race?.request !== undefined;
    if (hasHeldQuery) return newAmong(harm);
    // Without a held query, the calls interleave by chance, and a known mistake can harm other
    // columns and replies. So only a new table counts.
    const tableOf = (name: string): string => name.replace(/\.\w+$/, '');
    const knownTables = [...accepted, ...provedHarm].map(tableOf);
    return newAmong(harm).filter(
      (name) => name !== REPLIES && !knownTables.includes(tableOf(name)),
    );
  }

  addBug(proof: RunResult, failure: SeenHarm, notes: readonly string[]): void {
    const found = proofIn(proof, failure.id);
    if (!found) return;
    const bug = {
      ...found,
      level: 'bug',
      ...situationOf(failure.race),
      columns: failure.harm,
      notes,
    } as const;
    this.#bugs.push(this.#withAcceptance(bug, this.entryFor(failure)));
  }

  /** Adds further forms of its harm to the bug that this run proves. */
  widen({ folder }: RunResult, harm: readonly string[]): void {
    const index = this.#bugs.findIndex((candidate) => candidate.folder === basename(folder));
    const bug = this.#bugs[index];
    if (bug) this.#bugs[index] = { ...bug, columns: [...new Set([...bug.columns, ...harm])] };
  }

  /** @param save saves the evidence. Only the first trial with a warning needs that. */
  async addWarning(
    { id, text, harm }: TrialWarning,
    race: RaceLine | undefined,
    save: () => Promise<RunResult>,
  ): Promise<Occurrence | undefined> {
    const name = `${id} ${pairOf(race?.names)}`;
    const proof = this.#warnings.get(name) ?? proofIn(await save(), id);
    if (!proof) return undefined;
    const { columns = [], notes = [] } = this.#warnings.get(name) ?? {};
    // A warning without harm is about a failed request. Either of the two can fail, and one note is
    // enough for both.
    const isAlreadyNoted = notes.some(
      (note) => harm.length === 0 || firstSentenceOf(note) === firstSentenceOf(text),
    );
    const warning: Occurrence = {
      ...(this.#warnings.get(name) ?? situationOf(race)),
      ...proof,
      level: 'warning',
      columns: [...new Set([...columns, ...harm])],
      notes: isAlreadyNoted ? notes : [...notes, text],
    };
    this.#warnings.set(name, warning);
    return this.#asReported(warning);
  }
}
