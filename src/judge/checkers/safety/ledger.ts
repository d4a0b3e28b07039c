/**
 * The check `ledger`: the lock must protect real data. During its hold, each holder reads the
 * ledger and then overwrites it with a unique value. The check fails if an acknowledged update is
 * lost.
 *
 * For example, c1 and c2 both read A. c1 writes B, and c2 then writes C. c2's write is based on A
 * but replaces B, so it is stale, and the update B is lost.
 */

import type { DataWrite } from '../../../history/grants.ts';
import type { Hold } from '../../../history/hold.ts';
import type { RunState } from '../../../history/run-state.ts';
import { holderIncarnation, incarnationOf } from '../../../model/incarnation.ts';
import { plural } from '../../../model/phrases.ts';
import type { CheckVerdict, Finding } from '../../../model/verdict.ts';
import { type Checker, MOST_FINDINGS } from '../checker.ts';
import { hasCountingOverlap } from '../hold-findings.ts';
import { tornReadsIn } from './torn-reads.ts';

/** A write that was acknowledged, and whose writer was certainly still inside, if it had a hold. */
interface Update {
  readonly contender: string;
  readonly key: string;
  readonly value: string;
  /** The value that its writer had read. */
  readonly basis: string;
  /** The value that the ledger had when it stored this one. */
  readonly replaced: string | undefined;
  readonly hold: Hold | undefined;
  /** The line in which its writer had read the basis; undefined if there is none. */
  readonly readLine: number | undefined;
  readonly line: number;
  readonly okLine: number;
}

/** Whether the lock and the data share a database. The lock is then responsible for lost data. */
const ownsData = ({ begin }: RunState): boolean => begin.stores !== undefined;

const updateOf = ({ event, line, read, outcomes: [first] }: DataWrite, run: RunState): Update[] => {
  if (first?.outcome.type !== 'ok') return [];
  const { writer: contender, key, value = '', basis = '' } = event;
  const hold = run.holds
    .between(key, line)
    .find((candidate) => holderIncarnation(candidate) === incarnationOf(event));
  // The test writes on behalf of a program, which may have left by then. And if the release commits
  // the write, its answer comes only after the `exit`.
  const isCertain =
    !hold ||
    (hold.end === 'exit' && (first.line < hold.endLine ? hold.certainLine >= line : ownsData(run)));
  if (!isCertain) return [];
  const readLine = read?.outcome.value === basis ? read.line : undefined;
  const { replaced } = first.outcome;
  return [{ contender, key, value, basis, replaced, hold, readLine, line, okLine: first.line }];
};

const haveOverlapped = (one: Hold | undefined, other: Hold | undefined): boolean =>
  one !== undefined &&
  other !== undefined &&
  Math.max(one.enterLine, other.enterLine) < Math.min(one.certainLine, other.certainLine);

/** The stale writer's own mistake, if the holds did not overlap. */
const mistakeOf = ({ contender, hold, readLine }: Update, run: RunState): string => {
  if (!hold) return ownsData(run) ? '' : `: ${contender} wrote without the lock`;
  const hasReadTooEarly = readLine !== undefined && readLine < hold.enterLine;
  return hasReadTooEarly ? `: ${contender} had read it before it got the lock` : '';
};

const lostUpdate = (lost: Update, stale: Update, run: RunState): Finding => {
  const isOfOverlap = haveOverlapped(lost.hold, stale.hold);
  return {
    check: 'ledger',
    text: `${stale.contender} overwrote ${lost.contender}'s update of ${stale.key} with stale data${isOfOverlap ? '' : mistakeOf(stale, run)}.`,
    key: stale.key,
    contenders: [lost.contender, stale.contender],
    lines: [lost.line, stale.line, stale.okLine].sort((one, other) => one - other),
    counts: true,
    // A resource that checks fencing tokens must be safe even during an overlap.
    ofOverlap: isOfOverlap && !run.begin.fenced,
  };
};

const findingAbout = ({ key, contender, line, okLine }: Update) =>
  ({ check: 'ledger', key, contenders: [contender], lines: [line, okLine] }) as const;

const forgottenUpdate = (update: Update, run: RunState): Finding => ({
  ...findingAbout(update),
  text: `${ownsData(run) ? 'The database' : 'The ledger'} went back to an earlier value of ${update.key}: an update is gone.`,
  counts: ownsData(run),
  ...(!ownsData(run) && { why: 'no lock can prevent that. Run it again' }),
});

const uncertainLoss = (stale: Update): Finding => ({
  ...findingAbout(stale),
  text: `${stale.contender} overwrote an update of ${stale.key} that was never acknowledged.`,
  counts: false,
  why: 'only a write without an answer explains it',
});

/** The updates before which the ledger had gone back, since a value can be replaced only once. */
const forgottenAmong = (updates: readonly Update[], { grants }: RunState): Update[] => {
  const seen = new Set<string>();
  return updates.filter(({ key, basis, replaced }) => {
    // The ledger is empty only for the first write of a key.
    if (replaced === undefined || (replaced !== '' && !grants.writes.has(replaced))) return false;
    const wentBack = seen.has(`${key} ${replaced}`) || (replaced === '' && basis !== '');
    seen.add(`${key} ${replaced}`);
    return wentBack;
  });
};

/**
 * The chain of replaced values gives the ledger's own order, so that neither clocks nor the order
 * of answers matter. A stale write loses all updates from the value that it replaced back to its
 * basis.
 */
const lossesAmong = (updates: readonly Update[], run: RunState): Finding[] => {
  const byValue = new Map(updates.map((update) => [update.value, update]));
  const forgotten = new Set(forgottenAmong(updates, run));
  const lost = new Set<Update>();
  function* lossesBy(stale: Update): Generator<Finding> {
    for (let value = stale.replaced; value && value !== stale.basis;) {
      const overwritten = byValue.get(value);
      if (!overwritten) return yield uncertainLoss(stale);
      if (!lost.has(overwritten)) yield lostUpdate(overwritten, stale, run);
      lost.add(overwritten);
      value = overwritten.replaced;
    }
  }
  return updates.flatMap((update) =>
    forgotten.has(update) ? forgottenUpdate(update, run) : [...lossesBy(update)],
  );
};

/** Only a resource that checks fencing tokens, or commits with the lock, rejects stale queries. */
const rejectionsIn = ({ begin, grants: { rejections } }: RunState) => ({
  fencedOff: begin.fenced ? rejections : 0,
  rolledBack: !begin.fenced && begin.stores === 'commit' ? rejections : 0,
});

export const ledgerCheck = (run: RunState): Checker => ({
  name: 'ledger',
  conclude(_, before) {
    const { grants } = run;
    const endsWith = (type: string) =>
      [...grants.writes.values()].filter(({ outcomes }) => outcomes.at(-1)?.outcome.type === type);
    const acknowledged = endsWith('ok').length;
    const updates = endsWith('ok')
      .flatMap((write) => updateOf(write, run))
      .sort((one, other) => one.okLine - other.okLine);
    const findings = lossesAmong(updates, run);
    const lost = findings.filter(({ counts }) => counts).length;
    const forgotten = ownsData(run) ? 0 : forgottenAmong(updates, run).length;
    const { fencedOff, rolledBack } = rejectionsIn(run);
    // A torn read, in which the data changed during a reader's hold, counts only beside an overlap.
    // Without one, the writer had left or died before its write arrived.
    const torn = hasCountingOverlap(before) ? tornReadsIn(run) : [];
    const exceptions = Object.entries({
      lost,
      'during a read': torn.length,
      'forgotten by the ledger': forgotten,
      'fenced off': fencedOff,
      'rolled back': rolledBack,
    }).flatMap(([words, count]) => (count > 0 ? `, ${count} ${words}` : []));
    const stored = exceptions.length > 0 ? acknowledged - lost - forgotten : 'all';
    const hasWrites = acknowledged + fencedOff + rolledBack > 0;
    const unlessForgotten: CheckVerdict = hasWrites ? 'pass' : 'info';
    const unlessFailed: CheckVerdict = forgotten > 0 ? 'inconclusive' : unlessForgotten;
    return {
      name: 'ledger',
      verdict: lost + torn.length > 0 ? 'fail' : unlessFailed,
      measured: {
        what: `${plural(acknowledged, 'write')} acknowledged`,
        value: hasWrites ? `${stored} stored${exceptions.join('')}` : 'nothing to judge',
      },
      values: {
        acknowledged,
        lost,
        forgotten,
        fencedOff,
        rolledBack,
        indeterminate: grants.writes.size - endsWith('fail').length - updates.length,
        ...(torn.length > 0 && { tornReads: torn.length }),
      },
      findings: [...findings.slice(0, MOST_FINDINGS), ...torn],
    };
  },
});
