/** One run of a contender's process, as the conductor's messages reach it. */
import type { Body } from '../../model/event.ts';
import type { Lock } from '../../model/lock.ts';
import type { Asker } from './asker.ts';

export class Run {
  readonly stop = new AbortController();
  start = (): void => {};
  readonly started = new Promise<void>((resolve) => {
    this.start = resolve;
  });
  recover = (): void => {};
  readonly recovery = new Promise<void>((resolve) => {
    this.recover = resolve;
  });
  watchPauses = (): void => {};
  /** The first has the contender's name. */
  askers: readonly Asker[] = [];

  asker(name: string): Asker | undefined {
    return this.askers.find((asker) => asker.name === name);
  }

  get traits(): Lock['traits'] {
    return this.askers[0]?.lock?.traits;
  }

  /** Writes a line about the whole process, once for each asker. */
  record(body: Body): void {
    for (const { recorder } of this.askers) recorder.record(body);
  }

  /** Writes the last line of each asker. @returns the number of the first one's lines */
  end(body: Body): number {
    return this.askers.map(({ recorder }) => recorder.end(body))[0] ?? 0;
  }

  beginRecovery(): void {
    for (const { gates } of this.askers) gates.openAll();
    this.recover();
  }

  finish(): void {
    this.beginRecovery();
    this.start();
    this.stop.abort();
  }
}
