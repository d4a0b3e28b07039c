/**
 * Writes the conductor's lines of a history. The first line describes the run, and the last says
 * how many lines each writer wrote. With those counts the judge can tell a complete history from a
 * damaged one.
 */

import type { HistoryWriter } from '../../history/writer.ts';
import { PROXY } from '../../model/conversation.ts';
import type { HistoryEvent } from '../../model/event.ts';
import type { RunProgress } from '../../model/run-progress.ts';
import type { Begin } from '../../model/stored/begin-line.ts';
import { LiveHistory, type LiveHistoryOptions } from '../../testbed/live-history.ts';
import { Schedule } from './schedule.ts';
import { Tally } from './tally.ts';

export class RunHistory extends LiveHistory {
  /** In a chain, that of the present lap. */
  begin: Begin;
  readonly nemesisWriter: HistoryWriter;
  readonly tally: Tally;
  schedule = new Schedule();

  constructor(options: LiveHistoryOptions, progress: RunProgress, begin: Begin) {
    super({ ...options, isReentrant: begin.contract?.reentrant }, begin);
    this.begin = begin;
    this.nemesisWriter = this.writerOf('nemesis');
    this.tally = new Tally(progress, this.watch.run.subject);
    this.watch.onEvent((event) => this.tally.observe(event));
    this.watch.onEvent((event) => this.schedule.observe(event));
    this.writer.append(begin, 0); // at time 0 of the run
  }

  /** @param events what the lap's own history has from the time before it */
  beginLap(begin: Begin, events: readonly HistoryEvent[]): void {
    this.begin = begin;
    this.schedule = new Schedule();
    this.watch.beginAnew(begin, events);
  }

  /**
   * Writes the last line. For a contender that has died, the lines in the file are counted.
   * @param reportedCounts the number of lines that each contender reports
   */
  end(reportedCounts: ReadonlyMap<string, number>, proxyLines: number): void {
    this.finish(); // copies the writers' last lines
    // The keys name a writer and its process: `c1#2` is c1 after one restart.
    const counts: { [writer: string]: number } = {
      ...Object.fromEntries(this.tally.lines),
      ...Object.fromEntries(reportedCounts),
      'conductor#1': this.writer.count + 1, // including the line that is written below
    };
    if (proxyLines > 0) counts[`${PROXY}#1`] = proxyLines;
    if (this.nemesisWriter.count > 0) counts['nemesis#1'] = this.nemesisWriter.count;
    this.writer.append({ type: 'end', counts }, this.clock.now());
  }

  override [Symbol.dispose](): void {
    this.nemesisWriter[Symbol.dispose]();
    super[Symbol.dispose]();
  }
}
