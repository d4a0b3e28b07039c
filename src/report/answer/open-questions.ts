/** Turns what a command was asked, and has not answered, into problems. */

import { CALLS_IN_TURN, DATA_FAULTS, type DataFault } from '../../model/data.ts';
import { EXIT, isSignalCode } from '../../model/errors.ts';
import { failoverCaseOf } from '../../model/failovers.ts';
import { FIXED_CLOCK } from '../../model/fixed-clock.ts';
import { grouped } from '../../model/grouped.ts';
import { LOST_WRITE } from '../../model/lost-writes.ts';
import { covers, groupOf, kindNameOf, LAGGING_STANDBY, scenarioIn } from '../../model/name-tree.ts';
import { asSentence, list, plural } from '../../model/phrases.ts';
import { isOnlyFailovers } from '../../model/question.ts';
import { whyLeftOut } from '../../model/situation-names.ts';
import type { DataFacts } from '../../model/stored/data-facts.ts';
import type { TestFacts } from '../../model/stored/test-facts.ts';
import type { SubjectWords } from '../../model/subject.ts';
import { sum } from '../../model/sum.ts';
import { ALL_SCENARIOS, trialsLeftIn } from '../../model/test-facts.ts';
import { cellNameOf, serverNameOf } from '../outcome/server-names.ts';
import type { CommandRuns } from '../report.ts';
import { dataTrialsOf, whyUnjudged } from './data-trials.ts';
import { idFrom } from './failover-problem.ts';
import { type TriedFailover, wasGivenUp } from './failovers.ts';
import { firstNames } from './first-names.ts';
import { outOfTimeInWords } from './out-of-time.ts';
import { type ExplainedProblem, hasResult, plainProblem, type Tried } from './problem.ts';
import { brokenReplaysInWords } from './recording-in-words.ts';

type TestRuns = CommandRuns & { readonly test: TestFacts };

/** A trial whose failure was seen once has a problem of its own, so it does not count here. */
const trialsWithoutResult = ({ faults, seenOnce = [] }: DataFacts, fault: string): number => {
  const trials = faults[fault];
  const seen = seenOnce.filter(({ trial }) => `${trial}-`.startsWith(`${fault}-`));
  return trials ? Math.max(0, trialsLeftIn(trials) - seen.length) : 0;
};

/** With `--only`, the races merely find the places for the chosen faults. */
const racesLeft = ({ data, only }: TestFacts): string[] => {
  if (!data || only) return [];
  const count = trialsWithoutResult(data, 'race');
  const pairs = data.pairs?.unfinished && ` of ${firstNames([...new Set(data.pairs.unfinished)])}`;
  const notReached = data.recording?.pairs.left ?? 0;
  return [
    ...(count > 0 ? [`${plural(count, 'race')}${pairs ?? ''}`] : []),
    ...(notReached > 0
      ? [`up to ${plural(notReached, 'further pair')} of two different requests`]
      : []),
  ];
};

const trialsLeft = (test: TestFacts): string[] => {
  const { data } = test;
  if (!data) return [];
  const isChosen = (fault: string): boolean =>
    DATA_FAULTS[fault as DataFault]?.some((id) => !whyLeftOut(id, test));
  const faults = Object.keys(data.faults).filter(isChosen);
  const count = sum(faults.map((fault) => trialsWithoutResult(data, fault)));
  return count > 0 ? [`${plural(count, 'trial')} of the data`] : [];
};

const scenariosLeft = ({ unfinished, endedBy, isRacesOnly, sweep }: TestFacts): string[] => {
  // Until the scenarios are chosen, it is not known whether the sweep applies.
  if (unfinished.includes(ALL_SCENARIOS)) return [isRacesOnly ? 'all races' : 'all faults'];
  // The run whose failure has ended the test does not count as left.
  const names = unfinished.filter((name) => name !== endedBy);
  const groups = [...new Set(names.flatMap((name) => groupOf(name) ?? []))];
  const where = groups.length > 0 ? ` (${list(groups)})` : '';
  const { requests: queries, trials, tried, skipped } = sweep;
  // If the sweep knows no queries, it has not begun.
  const share = queries === 0 ? 'the' : `${trials - tried} of the ${trials}`;
  const hasSweepLeft = skipped === undefined && (queries === 0 || tried < trials);
  return [
    ...(names.length > 0 ? [`${plural(names.length, 'scenario')}${where}`] : []),
    ...(hasSweepLeft ? [`${share} trials that each delay or fail one query`] : []),
  ];
};

const workLeft = (
  { test, runs }: TestRuns,
  failovers: readonly TriedFailover[],
  subject: SubjectWords,
): ExplainedProblem[] => {
  const unplayed = [
    ...failovers.flatMap(({ result, failover }) => (result === 'cut-short' ? failover : [])),
    ...(test.recovery?.untried ?? []).flatMap(({ reason, failover }) =>
      reason === 'out-of-time' ? failoverCaseOf(failover) : [],
    ),
  ];
  const ofData = [...racesLeft(test), ...trialsLeft(test)];
  const names = unplayed.map((failover) => cellNameOf(failover, runs));
  const left = [
    ...ofData,
    ...scenariosLeft(test),
    ...(names.length > 0 ? [firstNames(names)] : []),
  ];
  if (left.length === 0) return [];
  const unfinished = `Not finished: ${left.join('; ')}.`;
  const cutShort = (title: string, effects: readonly string[]): ExplainedProblem => ({
    ...plainProblem('cut-short', 'cut-short', title, effects),
    sightings: ['test', ...unplayed.map(kindNameOf)].map((where) => ({ where, harm: 'cut-short' })),
  });
  if (test.endedBy !== undefined) {
    const cause =
      test.endedBy === CALLS_IN_TURN
        ? 'The data goes wrong even with one request at a time'
        : `Your ${subject.judged} fails even without a fault`;
    return [cutShort('The test ended early', [`${cause}. Fix that first.`, unfinished])];
  }
  if (test.isOutOfTime || unplayed.length > 0) {
    const { title, advice, details } = outOfTimeInWords(test, subject);
    const obstacles = failovers.flatMap(({ result, failover, runs: [run] }) =>
      result === 'cut-short' && run
        ? `${cellNameOf(failover, runs)}: ${run.failure ?? run.recovery?.text}.`
        : [],
    );
    return [{ ...cutShort(title, [advice, unfinished]), seen: [...obstacles, ...details] }];
  }
  const doubt = (ofData.length > 0 ? test.data?.doubt : test.sweep.doubt) ?? [];
  const title = 'A part of the test got no result';
  return [plainProblem('unanswered:trials', 'unanswered', title, [doubt, unfinished].flat())];
};

/** The failovers that the test has tried in vain to play. */
const unplayedFailovers = ({ test, runs }: TestRuns, tried: readonly TriedFailover[]) => {
  const unplayed = [
    ...tried.filter(({ result }) => result === 'untested'),
    ...(test.recovery?.untried ?? []).flatMap(({ reason, failover, why }) =>
      reason === 'failed' ? { failover: failoverCaseOf(failover), text: why, runs: [] } : [],
    ),
  ];
  return [...grouped(unplayed, ({ failover }) => serverNameOf(failover, runs))].map(
    ([server, alike]): ExplainedProblem => ({
      ...plainProblem(
        idFrom('not-played', server),
        'unanswered',
        `The test could not run ${list(alike.map(({ failover }) => failover.failover))} on ${server}`,
        [...new Set(alike.map(({ text }) => `${asSentence(text.replace(/\.$/, ''))}.`))],
      ),
      sightings: alike.map(({ failover }) => ({ where: kindNameOf(failover), harm: 'unanswered' })),
      runs: alike.flatMap((one) => one.runs),
    }),
  );
};

const whyScenarioIsUntested = (name: string, { runs, skipped, test }: TestRuns) => {
  // A run without a result, and one that the time did not allow, are problems by themselves.
  const isTried = [...runs.map(({ scenario }) => scenario), ...test.unfinished].some(
    (scenario) => scenario === name || scenario === ALL_SCENARIOS,
  );
  if (isTried) return undefined;
  const reason = skipped.find(({ scenario }) => scenario === name)?.reason;
  return reason ?? test.data?.withoutLock ?? NO_FIT;
};

const whyStandbyIsUntested = ({ data }: TestFacts): string | undefined => {
  const trials = data?.faults[LOST_WRITE];
  return trials ? (trials.untried ?? trials.skipped) : 'it needs a service with requests';
};

/**
 * `--require` demands a result for each of its names, and `--only` for at least one. Whether a clock
 * can be moved depends on the machine and not on the command, so only `--require` insists on that.
 */
const untestedChoices = (
  results: TestRuns,
  situations: readonly Tried[],
  failovers: readonly TriedFailover[],
): ExplainedProblem[] => {
  const { test } = results;
  const whyUntested = (id: string): string | undefined => {
    const scenario = scenarioIn(id);
    if (scenario !== undefined) return whyScenarioIsUntested(scenario, results);
    if (id === LAGGING_STANDBY) return whyStandbyIsUntested(test);
    if (groupOf(id) !== 'recovery') {
      return situations.find(({ name, result }) => name === id && result === 'untested')?.text;
    }
    const { untried = [] } = test.recovery ?? {};
    const isTried = failovers.some(({ failover }) => covers(id, kindNameOf(failover)));
    if (isTried || untried.some(wasGivenUp)) return undefined;
    return (untried.findLast(({ reason }) => reason !== 'left-out') ?? untried[0])?.why ?? NO_FIT;
  };
  const { required, only = [], namedKinds = [], recoverWithin } = test;
  const demanded = [
    ...required,
    ...(recoverWithin === undefined ? [] : ['recovery']),
    // In the other two lists, its group stands in its place.
    ...namedKinds.filter((name) => name === LAGGING_STANDBY),
    ...(only.every(whyUntested) ? only.filter((id) => whyUntested(id) !== FIXED_CLOCK) : []),
  ];
  return [...new Set(demanded)].flatMap((id) => {
    const why = whyUntested(id);
    const title = required.includes(id) ? `--require ${id} is not met` : `${id} was not tested`;
    return why ? plainProblem(`untested:${id}`, 'unanswered', title, [`${asSentence(why)}.`]) : [];
  });
};

const NO_FIT =
  'no chosen scenario fits your program on these servers; choose more, or other servers with --on';

const endOfCommand = ({ failure, failureCode = EXIT.infrastructure, test }: CommandRuns) => {
  const command = test ? 'The test' : 'The command';
  const title = isSignalCode(failureCode)
    ? `${command} was interrupted`
    : 'Not all runs could be made';
  return { ...plainProblem('failure', 'error', title, [failure ?? '']), exitCode: failureCode };
};

/** Every scenario was skipped, so the user must choose others. */
const NO_RUN = { ...plainProblem('no-run', 'error', 'No run was made'), exitCode: EXIT.usage };

export const openQuestionsOf = (
  results: CommandRuns,
  tried: { situations: readonly Tried[]; failovers: readonly TriedFailover[] },
  subject: SubjectWords,
): ExplainedProblem[] => {
  const { test, failure, shard, runs, unmeasured = [] } = results;
  if (failure !== undefined) return [endOfCommand(results)];
  if (!test) {
    if (runs.length === 0) return [NO_RUN];
    return unmeasured.map((limit) =>
      plainProblem(idFrom('unmeasured', limit), 'unanswered', `No run could measure "${limit}"`, [
        'That --threshold is neither met nor missed. Leave it out, or add a scenario that can.',
      ]),
    );
  }
  const ofTest = { ...results, test };
  const { failovers } = tried;
  // Without any run, no row says why its situation has no result.
  const situations =
    runs.length > 0
      ? tried.situations
      : tried.situations.map((row) =>
          hasResult(row) || row.result === 'cut-short' || row.text === FIXED_CLOCK
            ? row
            : { ...row, text: NO_FIT },
        );
  // A race that only aims the failovers decides nothing.
  const onlyAims = isOnlyFailovers(test.only) && !dataTrialsOf(test.data, 'failover')?.unjudged;
  const unjudged = onlyAims ? [] : whyUnjudged(test.data);
  const unreplayed = brokenReplaysInWords(test.data?.recording);
  return [
    ...workLeft(ofTest, failovers, subject),
    ...unplayedFailovers(ofTest, failovers),
    ...(unjudged.length > 0
      ? [plainProblem('unjudged', 'unanswered', 'Some requests could not be judged', unjudged)]
      : []),
    ...(unreplayed.length > 0
      ? [
          plainProblem(
            'unreplayed',
            'unanswered',
            'Some requests could not be replayed',
            unreplayed,
          ),
        ]
      : []),
    // Another part of `--shard` may have tested the situation.
    ...(shard ? [] : untestedChoices(ofTest, situations, failovers)),
  ];
};
