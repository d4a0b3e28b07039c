/**
 * The `block-loop` fault keeps the event loop of a contender busy. The process runs, but handles no
 * timer and no reply, so it cannot renew its lease. The block ends by itself, and the `gap` event
 * that the contender then records is the proof.
 */

import { z } from 'zod';
import { type Millis, millisToNanos, nanosToMillis } from '../model/time.ts';
import { timeSchema } from '../model/time-schema.ts';
import { aimAtContenders, mustRun } from './contender-fault.ts';
import { defineFault, type Proof } from './fault.ts';
import { contenderSelector } from './target.ts';

/**
 * How much longer than the block the proof waits. On a busy machine the block may begin and end
 * late.
 */
const EXTRA_WAIT: Millis = 5_000;
/**
 * A block counts as proved only if its gap is no longer than 1.5 times the block plus this time.
 */
const MAX_LATE_END: Millis = 250;

const parameters = z.strictObject({
  kind: z.literal('block-loop'),
  contender: contenderSelector(),
  for: timeSchema(z.number().min(100)).describe('How long the event loop is blocked.'),
});

export const blockLoop = defineFault({
  kind: 'block-loop',
  sentence:
    "Keep contenders' event loops busy for so long, as a large document or a tight loop would. Proved when it is over, by the gap.",
  parameters,
  async aim({ contender, for: duration }, context) {
    const { contenders, clock } = context;
    return aimAtContenders(
      context,
      contender,
      `block the event loop (${duration} ms) of`,
      (name) => {
        mustRun(context, name);
        let orderedAt = 0;
        return {
          async inject() {
            orderedAt = clock.now();
            contenders.block(name, duration);
          },
          /**
           * The contender reports every gap of its event loop. This fault's gap is at least as long
           * as the block, and ends at least that long after the order.
           */
          async prove(): Promise<Proof> {
            const gap = await context
              .next(
                (event) =>
                  event.type === 'gap' &&
                  event.writer === name &&
                  nanosToMillis(event.to - event.from) >= duration &&
                  event.to >= orderedAt + millisToNanos(duration),
                duration + EXTRA_WAIT,
              )
              .catch(() => undefined);
            if (gap?.type !== 'gap') {
              return { proved: false, detail: `${name} reported no gap of ${duration} ms` };
            }
            const length = nanosToMillis(gap.to - gap.from);
            const busy = nanosToMillis(gap.cpu);
            const endedInTime = length <= 1.5 * duration + MAX_LATE_END;
            // The CPU time tells a blocked process from a stopped one, which uses none. On a loaded
            // machine a blocked one gets only a small share, so 5 % is enough.
            const usedCpu = busy >= duration / 20;
            return {
              proved: endedInTime && usedCpu,
              detail: `the event loop of ${name} did not run for ${length.toFixed(0)} ms, of which it used the CPU for ${busy.toFixed(0)} ms`,
            };
          },
          async heal(): Promise<void> {}, // it ends by itself
          async proveHealed(): Promise<Proof> {
            return { proved: true, detail: `${name} goes on` };
          },
        };
      },
    );
  },
});
