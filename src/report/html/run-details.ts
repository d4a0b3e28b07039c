/**
 * Renders the details of one run for the HTML report: what happened, the timeline, the checks with
 * their findings, and the command that repeats the run.
 */

import { relative } from 'node:path';
import { NEVER } from '../../history/time-span.ts';
import { CHECKS, type CheckName } from '../../model/failures.ts';
import { plural } from '../../model/phrases.ts';
import type { TestFacts } from '../../model/stored/test-facts.ts';
import { type SubjectWords, wordsOfRuns } from '../../model/subject.ts';
import type { Nanos } from '../../model/time.ts';
import type { CheckResult, CheckVerdict, Finding, Quote, RunResult } from '../../model/verdict.ts';
import { findingBehind } from '../outcome/finding-behind.ts';
import { replayCommand, triesOf } from '../outcome/run-in-words.ts';
import { expectedInWords } from '../outcome/verdict-in-words.ts';
import type { Reported } from '../report.ts';
import { nodeKeysIn } from '../timeline/node-keys.ts';
import { MAX_EVENTS, readRun } from '../timeline/read-run.ts';
import { timelineOf } from '../timeline/read-timeline.ts';
import { holdsHtml } from './holds.ts';
import { icon } from './icons.ts';
import { pictureOf } from './picture.ts';
import type { Picture } from './picture-data.ts';
import type { Proofs } from './proofs.ts';
import { sequenceDiagram } from './sequence-diagram.ts';
import { dataIn, html } from './text.ts';
import { trialPictureOf } from './trial-picture.ts';

/** The icon of a check, and the words that introduce its rule. */
const CHECK_SIGNS: Readonly<Record<CheckVerdict, { icon: string; words: string }>> = {
  pass: { icon: icon('passed', 'green'), words: 'This rule held' },
  fail: { icon: icon('failed', 'red'), words: 'This rule was violated' },
  inconclusive: { icon: icon('error', 'yellow'), words: 'The run cannot confirm this rule' },
  unknown: { icon: icon('error', 'yellow'), words: 'The run cannot confirm this rule' },
  info: { icon: icon('skipped', 'grey'), words: 'This rule was not judged' },
};

/** The time that a timeline shows: it counts from `zero`, and has nothing after `until`. */
interface TimeAxis {
  readonly zero: Nanos;
  readonly until: Nanos;
}

/** The longest history that is drawn, in lines. At this size the page opens in a second or two. */
const MAX_HISTORY_LINES = 150_000;

/** Further findings of a check are folded. */
const FINDINGS_SHOWN = 3;

const quoteOf = ({ file, line, text }: Quote): string =>
  `<div><span>${html(`${file}:${line}`)}</span> <code>${html(text.replaceAll('\t', '  '))}</code></div>`;

/** One finding as a list item. `axis` is undefined if there is no timeline. */
const findingOf = (
  { text, from, to, lines, quotes, counts, why, evidence }: Finding,
  axis: TimeAxis | undefined,
): string => {
  // The history has nanoseconds, and the page's timeline counts in milliseconds.
  const [first, last] = [from, to ?? from].map((at) =>
    at === undefined || axis === undefined ? undefined : (at - axis.zero) / 1e6,
  );
  const isAfterTimeline = Number(from) > Number(axis?.until);
  // The page's script reveals the button, so that it stays hidden without JavaScript.
  const timelineButton =
    first === undefined || isAfterTimeline
      ? ''
      : ` <button hidden data-from="${first}" data-to="${last}">Show in timeline</button>`;
  // A finding that does not count against the lock is still shown, with the reason.
  const excuse = counts ? '' : ` It does not count${why === undefined ? '' : `: ${html(why)}`}.`;
  // `quotes` are lines of other programs' logs. They replace the history's line numbers.
  const historyLines =
    quotes || lines.length === 0
      ? ''
      : ` <small>History, ${lines.length === 1 ? 'line' : 'lines'} ${lines.join(', ')}</small>`;
  return `<li>${html(text)}${excuse}${historyLines}${timelineButton}${quotes?.length ? `<div class="quotes">${quotes.map(quoteOf).join('')}</div>` : ''}${evidence ? sequenceDiagram(evidence) : ''}</li>`;
};

const findingsOf = (findings: readonly Finding[], axis: TimeAxis | undefined): string => {
  const listOf = (shownFindings: readonly Finding[]): string =>
    `<ul>${shownFindings.map((finding) => findingOf(finding, axis)).join('')}</ul>`;
  const foldedFindings = findings.slice(FINDINGS_SHOWN);
  const folded =
    foldedFindings.length === 0
      ? ''
      : `<details><summary>${plural(foldedFindings.length, 'more finding')}</summary>${listOf(foldedFindings)}</details>`;
  return findings.length === 0
    ? ''
    : `<div class="findings">${listOf(findings.slice(0, FINDINGS_SHOWN))}${folded}</div>`;
};

/**
 * The rule of a check, which speaks of a lock only if the test has seen one. Undefined for a check
 * that only a later version knows.
 */
const ruleOf = (name: CheckName, { hasLock, noOverlap }: SubjectWords): string | undefined => {
  const withoutLock: Partial<Record<CheckName, string>> = {
    'mutual-exclusion': noOverlap,
    liveness: 'the work goes on after a fault',
    coverage: 'faults came in the middle of the work',
  };
  return (hasLock ? undefined : withoutLock[name]) ?? CHECKS[name]?.requires;
};

const checkOf = (
  { name, verdict, measured, findings }: CheckResult,
  subject: SubjectWords,
  axis: TimeAxis | undefined,
): string => {
  const sign = CHECK_SIGNS[verdict];
  const rule = ruleOf(name, subject);
  const sentence = rule === undefined ? `${sign.words}.` : `${sign.words}: “${rule}”.`;
  return `<li class="check">${sign.icon}<div><b>${html(name)}</b> <small>${html(sentence)}</small></div><div>${html(`${measured.what}: ${measured.value}`)}</div>${findingsOf(findings, axis)}</li>`;
};

const section = (title: string, content: string): string =>
  `<section class="part"><h4>${title}</h4>\n${content}</section>\n`;

const paragraphSection = (title: string, lines: readonly string[]): string =>
  lines.length === 0 ? '' : section(title, lines.map((line) => `<p>${html(line)}</p>`).join('\n'));

/** The checks that had nothing to judge are folded, since most concern another kind of subject. */
const checksOf = (run: RunResult, axis: TimeAxis | undefined): string => {
  if (run.checks.length === 0) return '';
  const subject = wordsOfRuns([run]);
  const listOf = (checks: readonly CheckResult[]): string =>
    `<ul class="checks">\n${checks.map((check) => checkOf(check, subject, axis)).join('\n')}\n</ul>`;
  const unjudged = run.checks.filter(
    ({ verdict, findings }) => verdict === 'info' && findings.length === 0,
  );
  const folded =
    unjudged.length === 0
      ? ''
      : `<details class="unjudged"><summary>${plural(unjudged.length, 'further check')} did not apply to this run</summary>${listOf(unjudged)}</details>`;
  return section(
    'Checks',
    listOf(run.checks.filter((check) => !unjudged.includes(check))) + folded,
  );
};

/** The section with the command that repeats the run. */
const replayOf = (run: RunResult, cwd: string, test: TestFacts | undefined): string => {
  const folder = relative(cwd, run.folder) || '.';
  const command = replayCommand(folder, run);
  // `test` judges a run by its own rules, whatever the scenario expects.
  const expected = test ? '' : `Expected result: ${expectedInWords(run)}. `;
  const facts = `${expected}The run used --seed ${run.seed} and --infra ${run.infra}. Its history has ${plural(run.events, 'event')}, and is in ${folder}/history.jsonl`;
  return section(
    'Run it again',
    `<pre class="command">${html(command)}</pre><p><small>${html(facts)}</small></p>`,
  );
};

const figureOf = (picture: Picture): string =>
  section(
    'Timeline',
    `<figure class="picture"><noscript>The timeline needs JavaScript.</noscript><script type="application/json">${dataIn(picture)}</script></figure>`,
  );

const whyNoTimeline = (reason: string): string =>
  section('Timeline', `<p><small>The timeline cannot be drawn, because ${reason}.</small></p>`);

interface TimelineSection {
  readonly html: string;
  readonly axis?: TimeAxis;
}

/** A run of the data has many trials, and only one that failed is worth drawing. */
const timelineOfTrial = async (run: RunResult, proofs: Proofs): Promise<TimelineSection> => {
  const finding = findingBehind(run) ?? run.checks[0]?.findings[0];
  if (!finding) return { html: '' };
  const timeline = await proofs.timelineOf(run, finding);
  const { trial, zero } = timeline;
  if (!trial) return { html: whyNoTimeline('the history does not contain this trial') };
  const picture = trialPictureOf(trial, timeline, finding.breach?.proof ?? []);
  return { html: figureOf(picture), axis: { zero, until: trial.to } };
};

/** A stream of requests has no holds to draw, so the proof of a stuck instance takes their place. */
const timelineOfStream = (run: RunResult): TimelineSection => {
  const { breach, evidence: proof = breach } = run.checks[0]?.findings[0] ?? {};
  return { html: proof ? section('Timeline', sequenceDiagram(proof)) : '' };
};

const timelineOfScenario = async (
  run: RunResult,
  { historyOf }: Reported,
): Promise<TimelineSection> => {
  const timeline = await timelineOf(run, historyOf(run), MAX_HISTORY_LINES);
  if (!timeline) return { html: whyNoTimeline('the history is too long') };
  if (timeline.keys.length === 0) {
    if (run.recovery) return timelineOfStream(run);
    return { html: whyNoTimeline('the history was removed, or no instance began to work') };
  }
  const nodeKeysOf = run.events > MAX_EVENTS ? () => [] : nodeKeysIn(await readRun(historyOf(run)));
  const picture = pictureOf(timeline, nodeKeysOf, run.witness ? 'work' : 'lock');
  return { html: figureOf(picture), axis: { zero: timeline.zero, until: NEVER } };
};

export const runDetails = async (
  run: RunResult,
  reported: Reported,
  proofs: Proofs,
): Promise<string> => {
  const { display, test } = reported;
  const isRunOfTrials = run.checks.length === 1 && run.checks[0]?.name === 'data';
  const timeline = isRunOfTrials
    ? await timelineOfTrial(run, proofs)
    : await timelineOfScenario(run, reported);
  const finding = findingBehind(run);
  const isFromLogs = run.scenario === '';
  return [
    paragraphSection('What happened', [
      ...(run.failure === undefined ? [] : [`Failed: ${run.failure}`]),
      // The repeat that confirms a bug of the data adds the same sentence again.
      ...new Set(run.outcome),
    ]),
    finding ? holdsHtml(await proofs.timelineOf(run, finding)) : '',
    paragraphSection('Why this run may prove nothing', run.doubts),
    paragraphSection('Attempts', triesOf(run, display.cwd)),
    timeline.html,
    checksOf(run, timeline.axis),
    isFromLogs ? '' : replayOf(run, display.cwd, test),
  ].join('');
};
