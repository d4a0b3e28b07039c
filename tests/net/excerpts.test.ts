/** The excerpt in a snapshot must prove the same as the whole history of its run. */
import { Readable } from 'node:stream';
import { expect, it } from 'vitest';
import { readEvents } from '../../src/history/read-history.ts';
import { checkHistory } from '../../src/judge/check-history.ts';
import { findingTimelineOf } from '../../src/report/timeline/finding-timeline.ts';
import { indexOf } from '../../src/run/conductor/history-index.fixture.ts';
import { endedHistory } from '../../src/run/conductor/run-excerpt.ts';
import { historyNames, readHistory } from './histories.ts';

const SNAPSHOTS = historyNames().filter(
  (name) => /^(?:mended|custom)\//.test(name) && readHistory(name).includes('"about":['),
);

/** These fields number or count the lines of the file. */
const COUNTS = ['line', 'lines', 'events', 'trials'];

const judgementOf = async (history: Buffer): Promise<string> => {
  const judged = await checkHistory(Readable.from([history]));
  const findings = judged.checks.flatMap((check) => check.findings).filter(({ counts }) => counts);
  const timelines = await Promise.all(
    findings.map((finding) => findingTimelineOf(finding, Readable.from([history]))),
  );
  return JSON.stringify(
    [judged, timelines],
    (key, value) => (COUNTS.includes(key) ? undefined : value),
    1,
  );
};

it.each(SNAPSHOTS)('judges the excerpt of %s like the whole', async (name) => {
  const whole = readHistory(name);
  const events = await readEvents(Readable.from([whole]));
  const { about = [], isUnconfirmed, code } = events.find((event) => event.type === 'end') ?? {};
  const subject = { about, ...(isUnconfirmed && { isUnconfirmed }), ...(code && { code }) };
  const excerpt = endedHistory(indexOf(events), subject);
  expect(await judgementOf(Buffer.from(excerpt))).toBe(await judgementOf(whole));
});
