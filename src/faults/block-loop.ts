/** Blocks contenders' event loops: the process runs, but handles no timer and no answer. */
import { z } from 'zod';
import { type Millis, millis, nanos } from '../model/time.ts';
import { aimAtContenders, mustRun } from './contender-fault.ts';
import { defineFault, type Proof } from './fault.ts';
import { contenderSelector } from './target.ts';

/** On a busy machine the block may begin and end late. */
const SLACK: Millis = 5_000;
const LATE: Millis = 250;

const parameters = z.strictObject({
  kind: z.literal('block-loop'),
  contender: contenderSelector(),
  for: z.number().min(100).describe('Milliseconds.'),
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
        let requestedAt = 0;
        return {
          async inject() {
            requestedAt = clock.now();
            contenders.block(name, duration);
          },
          /**
           * The contender reports gaps of its event loop. Ours is long enough, and ended that long
           * after the request.
           */
          async prove(): Promise<Proof> {
            const gap = await context
              .next(
                (event) =>
                  event.type === 'gap' &&
                  event.writer === name &&
                  millis(event.to - event.from) >= duration &&
                  event.to >= requestedAt + nanos(duration),
                duration + SLACK,
              )
              .catch(() => undefined);
            if (gap?.type !== 'gap') {
              return { proved: false, detail: `${name} reported no gap of ${duration} ms` };
            }
            const length = millis(gap.to - gap.from);
            const busy = millis(gap.cpu);
            return {
              // A stopped process uses no CPU. On a loaded machine a blocked one gets a small
              // share, and ends a little late.
              proved: length <= 1.5 * duration + LATE && busy >= duration / 20,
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
