/**
 * Renders the proof of a finding for the HTML report: the table of differences, who held the lock,
 * and the queries as a sequence diagram. A page shows the same proof in several places, so each
 * finding's part of the history is read only once.
 */

import type { Finding, RunResult } from '../../model/verdict.ts';
import type { Reported } from '../report.ts';
import { type FindingTimeline, findingTimelineOf } from '../timeline/finding-timeline.ts';
import { MAX_EVENTS } from '../timeline/read-run.ts';
import { differenceHtml } from './difference.ts';
import { holdsHtml } from './holds.ts';
import { sequenceDiagram } from './sequence-diagram.ts';

export class Proofs {
  readonly #historyOf: Reported['historyOf'];
  readonly #timelines = new Map<Finding, Promise<FindingTimeline>>();

  constructor({ historyOf }: Pick<Reported, 'historyOf'>) {
    this.#historyOf = historyOf;
  }

  async timelineOf(run: RunResult, finding: Finding): Promise<FindingTimeline> {
    if (run.events > MAX_EVENTS) return { zero: 0, holds: [] };
    return await this.#timelines.getOrInsertComputed(finding, () =>
      findingTimelineOf(finding, this.#historyOf(run)),
    );
  }

  /** Empty if there is no finding, or nothing to show of it. */
  async html(run: RunResult, finding: Finding | undefined): Promise<string> {
    if (!finding) return '';
    const { breach, evidence } = finding;
    const timeline = await this.timelineOf(run, finding);
    const proof = breach ?? evidence;
    return [
      breach?.difference ? differenceHtml(breach.difference) : '',
      holdsHtml(timeline),
      proof ? sequenceDiagram(proof, timeline.trial?.delayed) : '',
    ].join('');
  }
}
