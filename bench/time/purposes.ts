/** Counts the requests that a test sends, by the steps under which its histories record them. */

import { createReadStream, globSync, openSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { listTempFolders } from '../../src/servers/runtime/temp-folder.ts';

/** The first pattern that matches a step names its purpose. */
const PURPOSES = [
  ['learning', /^calls-in-turn$/],
  ['search for pairs', /^search-for-pairs$/],
  ['checks of a replay', /-alone$/],
  ['serial orders and warm-ups', /-serial$|^serial-order$/],
  ['lines of code', /^line-of-code$/],
  ['repeats and controls', /-try\d+$|-within-one$|-in-turn$|-control$/],
  ['plain races', /^race-plain/],
  ['races in one instance', /^race-.*-in-one-instance/],
  ['races at a query', /^race-/],
  ['faults', /./],
] as const;

export class Purposes {
  readonly #seen = new Set(this.#histories());
  /** A test removes the histories of its live runs, but an open file stays readable. */
  readonly #descriptors: number[] = [];

  /** Those in the private folders, since a run folder gets its history only when its run ends. */
  #histories(): string[] {
    return listTempFolders().flatMap(({ path }) => globSync(join(path, '[0-9]*/history.jsonl')));
  }

  sample(): void {
    for (const file of this.#histories().filter((name) => !this.#seen.has(name))) {
      try {
        this.#descriptors.push(openSync(file, 'r'));
        this.#seen.add(file);
      } catch {
        // Its run has not begun yet, or has been removed.
      }
    }
  }

  /** Call it once, when the test has ended. */
  async count(): Promise<Map<string, number>> {
    // A proof repeats some lines of its run, which are recognised by their times.
    const steps = new Map<number, string>();
    for (const fd of this.#descriptors) {
      for await (const line of createInterface(createReadStream('', { fd }))) {
        const call = line.includes('"type":"call"') ? JSON.parse(line) : undefined;
        if (call?.state === 'begins') steps.set(call.at, call.step);
      }
    }
    const purposes = [...steps.values()].map(
      (step) => PURPOSES.find(([, pattern]) => pattern.test(step))?.[0],
    );
    return new Map(PURPOSES.map(([name]) => [name, purposes.filter((one) => one === name).length]));
  }
}
