/** Lets the failovers of one test share the controls for their refusals, since each costs a start. */

import { refusalIdOf } from '../../history/failover/refusals.ts';
import type { ControlResult } from '../../model/stored/recovery-lines.ts';
import { covers, type RefusalQuestion } from '../data/play/stream/refusal-control.ts';

interface Control {
  readonly question: RefusalQuestion;
  /** Undefined if the run has not got far enough. */
  readonly result: Promise<ControlResult | undefined>;
}

export class RefusalControls implements AsyncDisposable {
  readonly #controls = new Map<string, Control[]>();

  /**
   * @param server the failing one. A control tells only whether a refusal needs that server.
   * @param play is called only if no earlier control answers the question
   */
  async answer(
    question: RefusalQuestion,
    server: string | undefined,
    play: () => Control['result'],
  ): Control['result'] {
    const id = `${server} ${refusalIdOf(question)}`;
    const controls = this.#controls.getOrInsert(id, []);
    // This also meets the controls that other runs add while it waits.
    for (const earlier of controls) {
      const found = await earlier.result;
      if (found && (found.result === 'same' || covers(earlier.question, question))) return found;
    }
    const result = play();
    controls.push({ question, result });
    return result;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.allSettled([...this.#controls.values()].flat().map(({ result }) => result));
  }
}
