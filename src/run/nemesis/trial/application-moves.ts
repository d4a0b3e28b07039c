/**
 * The moves of a trial on an application. The test cannot make a copy ask, but it can keep a holder inside. So a holder stays through the fault, and
 * another one afterwards, when the delayed requests arrive.
 */
import { lockModelOf } from '../../../history/lock-model.ts';
import { takeoverLimitOf } from '../../../model/application.ts';
import { pause } from '../../../model/deadline.ts';
import type { Begin } from '../../../model/event.ts';
import { duration } from '../../../model/phrases.ts';
import { type Millis, millis } from '../../../model/time.ts';
import { VICTIM } from '../../../model/trial.ts';
import type { Detainer } from '../detention.ts';
import { type Setting, StuckError } from './aftermath.ts';
import type { Cast } from './cast.ts';
import { LAST_RENEWAL, MOMENT, type Moves } from './moves.ts';

/** A copy that gets work at all gets some within so many holds. */
const TURNS = 8;

export const applicationMoves = (cast: Cast, detainer: Detainer, begin: Begin, { names, ttl, signal }: Setting): Moves => {
  const interval = begin.application?.interval ?? 0;
  const patience = takeoverLimitOf(begin.session) + interval;
  /** Long enough for each rival to ask. */
  const attempt = interval + 2 * MOMENT;
  /** The test itself must not outlast a lease that is not renewed. */
  const longestStay: Millis = begin.renewed ? patience : 0.9 * millis(lockModelOf(begin).earliestExpiry);
  let victim = VICTIM;

  const holdsBegin = (count: number, limit: Millis, copy?: string): Promise<boolean> => {
    const wanted = cast.count('enters', copy) + count;
    return cast.until(() => cast.count('enters', copy) >= wanted, limit);
  };

  /** Lets the present holder go, and keeps the next one inside. @throws StuckError */
  const keepNext = async (): Promise<void> => {
    await detainer.releaseAll();
    if (!(await holdsBegin(1, patience))) throw new StuckError(`no copy entered within ${duration(patience)}`);
    await detainer.detain('trial', cast.lastHold ?? '', { gate: 'exit', until: 'done', atMost: longestStay });
  };

  const stay = async (time: Millis): Promise<void> => {
    await cast.until(() => false, Math.min(time, longestStay));
    await detainer.releaseAll();
  };

  return {
    async prepare({ rival }) {
      await keepNext();
      victim = (rival === 'inside' ? names.find((name) => name !== cast.lastHolder) : cast.lastHolder) ?? VICTIM;
    },
    victim: () => victim,
    async play({ rival }) {
      const showsRenewal = begin.renewed === true && rival !== 'inside';
      await stay(showsRenewal ? Math.max(attempt, LAST_RENEWAL * ttl) : attempt);
      if (rival === 'inside') return;
      const limit = cast.count('enters') + TURNS;
      const wanted = cast.count('enters', victim) + 2;
      await cast.until(() => cast.count('enters', victim) >= wanted || cast.count('enters') >= limit, TURNS * attempt);
    },
    async duringFault({ lasts = 'moment' }) {
      if (lasts === 'moment') return pause(MOMENT, signal);
      await pause(typeof lasts === 'number' ? lasts : ttl, signal);
      // The victim's lock has ended, or is about to.
      if (await holdsBegin(1, ttl / 2 + attempt))
        await detainer.detain('trial', cast.lastHold ?? '', { gate: 'exit', until: 'done', atMost: longestStay });
    },
    afterFault: () => stay(attempt),
    async aftermath() {
      await keepNext();
      await stay(attempt);
    },
  };
};
