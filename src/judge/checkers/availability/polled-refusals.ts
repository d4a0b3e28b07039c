/**
 * Infers when a semaphore has refused a program that reports only when it enters and leaves the
 * critical section. The inference compares the queries of each instance by their shape:
 * 1. The acquire is the query that most often comes last before an instance enters.
 * 2. An instance that holds nothing and keeps repeating that query is waiting.
 * 3. It waits for a permit, and not for work, if most holds begin right after another has ended.
 */
import type { Hold } from '../../../history/hold.ts';
import type { RunState } from '../../../history/run-state.ts';
import { type Moment, NEVER } from '../../../history/time-span.ts';
import type { Exchange } from '../../../history/traffic.ts';
import { grouped } from '../../../model/grouped.ts';
import { processOf } from '../../../model/incarnation.ts';

/**
 * More than this share of the holds must begin right after an exit. Idle workers that poll for work
 * rarely enter then, and waiters for a permit nearly always do.
 */
const PROMPT_SHARE_OF_WAITERS = 0.75;

/** A hold is prompt if it follows the latest exit within a quarter of the ended hold's length. */
const waitsAreForPermits = (holds: readonly Hold[]): boolean => {
  const exits = holds.filter(({ end }) => end === 'exit').sort((a, b) => a.endLine - b.endLine);
  let exitCount = 0;
  const prompt = holds.filter(({ enterAt, enterLine }) => {
    while ((exits[exitCount]?.endLine ?? enterLine) < enterLine) exitCount += 1;
    const last = exits[exitCount - 1];
    return last !== undefined && enterAt < last.endAt + (last.endAt - last.enterAt) / 4;
  });
  return prompt.length > PROMPT_SHARE_OF_WAITERS * holds.length;
};

export const polledRefusalsIn = (run: RunState): (Moment & { readonly key: string })[] => {
  const { holds, traffic, contract } = run;
  const [key, ...otherKeys] = new Set(holds.all.map((hold) => hold.key));
  // With several keys nothing is inferred, because a query need not show its key.
  if (key === undefined || otherKeys.length > 0 || !waitsAreForPermits(holds.all)) return [];
  // The queries of each instance, divided at the beginnings of its holds.
  const byInstance = grouped(holds.all, ({ contender }) => processOf(contender));
  const stretches = [...new Set(traffic.all.map(({ by }) => by))].flatMap((instance) => {
    const starts = [0, ...(byInstance.get(instance) ?? []).map(({ enterAt }) => enterAt)];
    return starts.map((from, index) => ({
      queries: traffic.sentBy(instance, from, starts[index + 1] ?? NEVER),
      leadsToHold: index + 1 < starts.length,
    }));
  });
  const lastQueries = stretches.flatMap(({ queries, leadsToHold }) =>
    leadsToHold ? queries.slice(-1) : [],
  );
  const [acquire] = [...grouped(lastQueries, ({ shape }) => shape).values()].sort(
    (a, b) => b.length - a.length,
  );
  const holdsNothing = ({ by, line }: Exchange): boolean =>
    holds.between(key, line).every(({ contender }) => processOf(contender) !== by);
  // A few acquires without a hold need not have been refused. The test reads a program's reports
  // late, and meanwhile the threads of one instance may release and take every permit.
  return stretches.flatMap(({ queries }) =>
    queries
      .filter((query) => query.shape === acquire?.[0]?.shape && holdsNothing(query))
      .slice(2 * (contract.permits ?? 1))
      .map(({ at, line }) => ({ key, at, line })),
  );
};
