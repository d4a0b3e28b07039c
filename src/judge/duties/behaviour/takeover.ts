/**
 * Nothing that happened before a holder's death delays the takeover. A delay must exceed the spread
 * of fresh takeovers, and follow its cause.
 */

import type { FaultSpan } from '../../../history/fault-spans.ts';
import type { Round } from '../../../history/rounds.ts';
import type { RunState } from '../../../history/run-state.ts';
import { NEVER } from '../../../history/time-span.ts';
import { type HeldTurn, type Turn, wasHeld } from '../../../history/turns.ts';
import type { ProofLine } from '../../../model/duty.ts';
import { span } from '../../../model/phrases.ts';
import type { Nanos } from '../../../model/time.ts';
import {
  BACKOFF,
  BUSY_DELAY,
  CLEANUP_TIME,
  leastRemaining,
  REACTION_TIME,
} from '../../../model/tolerances.ts';
import type { RoundKind } from '../../../model/trial.ts';
import { type Accusation, askLine, endLine, enterLine } from '../proof.ts';
import { orphanLifetimeOf } from '../stalls.ts';
import { isAttempt } from './calm-holds.ts';

interface Takeover {
  readonly holder: HeldTurn;
  readonly diedAt: Nanos;
  /** The rival's first and last attempts. */
  readonly asking: Turn;
  readonly last: Turn;
  /**
   * From the death: until the lock was certainly taken, and until the rival entered. The rival may
   * have slept in between.
   */
  readonly least: Nanos;
  readonly most: Nanos;
  /** The kill of a further contender during the wait. */
  readonly secondKill: FaultSpan | undefined;
}

const takeoverIn = ({ from, to }: Round, run: RunState): Takeover[] => {
  const [kill, secondKill] = run.faults.all.filter(
    ({ injectAt }) => injectAt >= from && injectAt < to,
  );
  const holder = run.turns.held.find(
    ({ process, died }) =>
      died && died.at >= from && died.at < to && kill?.targets.includes(process),
  );
  const attempts = run.turns.all.filter(
    (turn) => turn.from > from && turn.from < to && turn.key === holder?.key,
  );
  const asking = attempts[0];
  const last = attempts.find(wasHeld) ?? attempts.at(-1);
  if (!holder?.died || !asking || !last) return [];
  const end = Math.min(last.entered?.at ?? NEVER, to);
  const paused = run.pauses.withTap(asking.process, end - BUSY_DELAY, end);
  const refusal = run.traffic
    .sentBy(asking.process, asking.from, end - REACTION_TIME - paused)
    .findLast(isAttempt);
  const takenUntil = Math.max(
    refusal?.at ?? 0,
    end - BACKOFF - run.pauses.withTap(asking.process, asking.from, end),
  );
  const diedAt = holder.died.at;
  return [
    {
      holder,
      diedAt,
      asking,
      last,
      least: takenUntil - diedAt,
      most: end < to ? end - diedAt : NEVER,
      secondKill,
    },
  ];
};

const takeoversOf = (kind: RoundKind, run: RunState): Takeover[] =>
  run.rounds.of(kind).flatMap((round) => takeoverIn(round, run));

const linesOf = ({ holder, asking, last, least, most }: Takeover, remark: string): ProofLine[] => [
  ...endLine(holder).map((line) => ({ ...line, outcome: remark })),
  ...(most < NEVER
    ? enterLine(last).map((line) => ({ ...line, outcome: `${span(0, most)} after that death` }))
    : askLine(asking).map((line) => ({
        ...line,
        outcome: `is still out ${span(0, least)} after that death`,
      }))),
];

interface Control {
  readonly slowest: Takeover;
  /** A later takeover is delayed. */
  readonly bound: Nanos;
}

const controlOf = (run: RunState): Control | undefined => {
  const [fastest, ...others] = takeoversOf('fresh-takeover', run).toSorted(
    (one, other) => one.most - other.most,
  );
  const slowest = others.at(-1);
  return fastest && slowest && slowest.most < NEVER
    ? { slowest, bound: 2 * slowest.most - fastest.most + CLEANUP_TIME }
    : undefined;
};

const CAUSES = {
  wait: ['a long wait', 'a longer wait'],
  holds: ['several holds', 'more holds'],
} as const;

const growingLease = (
  cause: 'work' | keyof typeof CAUSES,
  { slowest, bound }: Control,
  run: RunState,
): Accusation | undefined => {
  const [short, long] = takeoversOf(`takeover-after-${cause}`, run);
  // A holder dies at any point between two renewals.
  const tolerance = Math.max(BUSY_DELAY, leastRemaining(orphanLifetimeOf(run)));
  if (!short || !long || short.most <= bound || long.least <= short.most + tolerance) {
    return undefined;
  }
  const after = (takeover: Takeover): string =>
    cause === 'work'
      ? `after ${span(takeover.holder.entered.at, takeover.diedAt)} of work`
      : `after ${CAUSES[cause][takeover === short ? 0 : 1]}`;
  return {
    name: 'residue:growing-lease',
    contenders: [short.holder.asker],
    key: short.holder.key,
    text: `A fresh holder's lock was free ${span(0, slowest.most)} after its death. That took ${span(0, short.most)} ${after(short)}, and over ${span(0, long.least)} ${after(long)}.`,
    proof: [
      ...linesOf(short, after(short)),
      ...linesOf(slowest, 'just after it entered'),
      ...linesOf(long, after(long)),
    ],
    faultsSince: NEVER,
  };
};

/** The lock of a dead holder stayed for as long as another process lived. */
const keptAlive = (
  takeover: Takeover,
  usesOtherName: boolean,
  { slowest, bound }: Control,
): Accusation | undefined => {
  const { holder, diedAt, least, most, secondKill } = takeover;
  const culprit = secondKill?.targets[0];
  if (!secondKill || culprit === undefined) return undefined;
  const lived = secondKill.injectAt - diedAt;
  if (
    Math.min(least, lived) <= bound + BUSY_DELAY ||
    most < lived ||
    most > lived + bound + BACKOFF
  ) {
    return undefined;
  }
  const role = usesOtherName
    ? 'held a lock of another name'
    : 'was idle after a fault in an earlier hold';
  return {
    name: usesOtherName ? 'release:other-name' : 'residue:kept-alive',
    contenders: [culprit, holder.asker],
    key: holder.key,
    text: `The lock of the dead ${holder.asker} stayed taken for ${span(0, lived)}, while ${culprit} ${role}. It ended once ${culprit} was killed too. A usual takeover takes ${span(0, slowest.most)}.`,
    proof: [
      ...linesOf(takeover, `while ${culprit} ${role}`),
      ...linesOf(slowest, `after ${culprit} was restarted`),
    ],
    faultsSince: 0,
  };
};

export function* takeOverInTime(run: RunState): Generator<Accusation | undefined> {
  const control = controlOf(run);
  if (!control) return;
  yield growingLease('work', control, run) ??
    growingLease('wait', control, run) ??
    growingLease('holds', control, run);
  for (const takeover of takeoversOf('takeover-after-fault', run)) {
    yield keptAlive(takeover, false, control);
  }
  for (const takeover of takeoversOf('takeover-beside-name', run)) {
    yield keptAlive(takeover, true, control);
  }
}
