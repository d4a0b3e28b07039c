/**
 * Turns a failure of an invariant or of the serial check into a finding, with the name of the bug,
 * the advice and a proof. The failure may follow calls in turn, a trial, or a scenario of the lock.
 */

import { lastingWrites } from '../../history/call-effects.ts';
import { hasSucceeded, isWork, useOf } from '../../history/call-queries.ts';
import type { RunState } from '../../history/run-state.ts';
import type { Change, Exchange } from '../../history/traffic.ts';
import { INTERRUPTED_WRITE, isServerFault, SERIAL_CHECK } from '../../model/data.ts';
import { coversKey } from '../../model/data-names.ts';
import type { EventOf } from '../../model/event.ts';
import { BREACHES, breachClassOf } from '../../model/failures.ts';
import { effectsOf } from '../../model/fault-kinds.ts';
import { isShortfall } from '../../model/lost-writes.ts';
import { duration, list, span } from '../../model/phrases.ts';
import { isContenderName } from '../../model/scenario.ts';
import type { Breach, FindingLabel, ProofLine } from '../../model/stored/breach.ts';
import type { CallProfile } from '../../model/stored/call-profile.ts';
import type { Nanos } from '../../model/time.ts';
import type { CheckResult, Finding } from '../../model/verdict.ts';
import { instanceInWords, workerOf } from '../../model/workers.ts';
import { changeLine } from '../duties/proof.ts';
import { aimedFailoverLines } from './aimed-failovers.ts';
import type { DataBreach, Diagnosis, Remark } from './call-mistake.ts';
import { diagnosisOf, titleOf } from './diagnosis.ts';
import { causeQueriesOf, idsOfBug } from './finding-id.ts';
import { harmsOnlyTimestamps } from './harm.ts';
import {
  bothCalls,
  haveSameRequest,
  type Interleaving,
  interleavingOf,
  type Race,
} from './interleaving.ts';
import { failoverLines } from './lost-writes.ts';
import { faultLines, QUERIES_SHOWN, queryLines } from './proof-lines.ts';
import { titleOfRace, titleUnderFault } from './race-title.ts';
import { repeatedCallDiagnosisOf } from './repeated-call.ts';

const LONGEST_INVARIANT = 100;

type Answer = EventOf<'verify'> & { readonly line: number };
export type WarningAnswer = Answer & Required<Pick<Answer, 'warning'>>;

/** Replaces the general title or advice of a bug. */
type Wording = Partial<Pick<Breach, 'title' | 'advice' | 'label'>>;

/** `happened` is the first sentence of the finding. The invariant's answer ends the proof. */
const findingFor = (
  name: DataBreach,
  answer: Answer,
  happened: string,
  lines: readonly ProofLine[],
  wording: Wording = {},
): Finding => {
  const { at, line, output, difference } = answer;
  const fullInvariant = answer.invariant.replaceAll(/\s+/g, ' ');
  const invariant =
    fullInvariant.length > LONGEST_INVARIANT
      ? `${fullInvariant.slice(0, LONGEST_INVARIANT - 1)}…`
      : fullInvariant;
  const proof = [
    ...lines.toSorted((one, other) => one.at - other.at),
    // The serial check needs no line, since the table of differences says all that it has found.
    ...(invariant === SERIAL_CHECK
      ? []
      : [
          {
            at,
            line,
            actor: 'test',
            text: `checks ${invariant}`,
            outcome: `your invariant is violated (result: ${output})`,
          },
        ]),
  ];
  const from = proof[0]?.at ?? at;
  return {
    check: 'data',
    class: breachClassOf(name),
    text:
      invariant === SERIAL_CHECK
        ? `${happened} Then the serial check failed: ${output}.`
        : `${happened} Then the invariant failed: ${invariant} (${output}).`,
    contenders: [...new Set(proof.map(({ actor }) => actor).filter(isContenderName))],
    from,
    to: at,
    lines: [...new Set([...proof.map((proofLine) => proofLine.line), line])].toSorted(
      (one, other) => one - other,
    ),
    counts: true,
    // The report counts the times of the proof from `zero`.
    breach: {
      name,
      summary: happened,
      advice: BREACHES[name].advice,
      ...wording,
      ...(difference && { difference }),
      proof,
      zero: from,
    },
  };
};

/** The scripts of a job queue name a dozen keys each, of which the first two are shown. */
const SCRIPT_WITH_MANY_KEYS = /^(Lua script \w+ \S+ \S+) .+/;

/** With roles, a proof names each instance by its role, as in `worker-1`. */
const withRoleNames = (finding: Finding, { subject }: RunState): Finding => {
  const { roles } = subject;
  if (roles.length === 0 || !finding.breach) return finding;
  const nameOf = (instance: string): string => instanceInWords(roles, instance);
  const faultTarget = /^((?:[a-zA-Z]+ )+)(c\d+)\b/;
  const proof = finding.breach.proof.map((line) => ({
    ...line,
    actor: nameOf(line.actor),
    text: line.text.replace(SCRIPT_WITH_MANY_KEYS, '$1 …'),
    // Of the test's lines, only those of faults, which have no outcome, are reworded. The user's
    // invariant must stay as it is.
    ...(line.actor === 'test' &&
      line.outcome === undefined && {
        text: line.text.replace(faultTarget, (_, verb, instance) => verb + nameOf(instance)),
      }),
  }));
  return { ...finding, breach: { ...finding.breach, proof } };
};

/** The invariant failed although the calls, which began at `from`, ran one after the other. */
export const inTurnFinding = (answer: Answer, from: Nanos, run: RunState): Finding => {
  const { begin, subject, traffic } = run;
  const isIdlePoll = (query: Exchange): boolean =>
    workerOf(subject.roles, query.by) !== undefined &&
    !hasSucceeded(query) &&
    (query.listens === true || useOf(query) === 'read');
  const queries = begin.contenders
    .flatMap((instance) => traffic.sentBy(instance, from, answer.at))
    .filter((query) => isWork(query) && !isIdlePoll(query));
  const lines = queryLines(
    queries.toSorted((one, other) => one.line - other.line).slice(0, QUERIES_SHOWN),
  );
  const happened = 'The requests ran one after the other, without a fault.';
  return {
    ...withRoleNames(findingFor('data:in-turn', answer, happened, lines), run),
    withoutFault: true,
  };
};

/** What a run's history says beside the trial itself. */
export interface TrialEvidence {
  readonly profile: CallProfile | undefined;
  /** The starts of the trial's calls. */
  readonly starts: readonly (EventOf<'call'> & { readonly line: number })[];
}

/** With two different requests, the reader must know which instance has which. */
const startLines = (race: Race, starts: TrialEvidence['starts']): ProofLine[] =>
  haveSameRequest(race)
    ? []
    : starts.slice(0, 2).map(({ at, line, copy: instance, request: name }) => ({
        at,
        line,
        actor: instance,
        text: `gets ${name}`,
      }));

type Hold = Pick<Race, 'fault' | 'request' | 'beforeCommit' | 'beforeReply' | 'releasedAt'>;

const fateOfHeldInWords = (
  { fault, beforeCommit, beforeReply, releasedAt }: Hold,
  held: Exchange,
): string => {
  const delay = `delayed by the test for ${span(held.at, releasedAt)}`;
  if (beforeReply && isServerFault(fault)) return `its reply ${delay}`;
  if (fault === 'lost-reply' || beforeReply) return 'the server has carried it out';
  if (fault === 'kill' || fault === INTERRUPTED_WRITE) return 'it never reaches the server';
  return beforeCommit ? `its commit ${delay}` : delay;
};

/** Says what the test did to each held query, in front of what the diagnosis says about it. */
const withRemarksOnHeld = (
  remarks: readonly Remark[],
  race: Race,
  { traffic }: RunState,
): Remark[] => {
  const holds: Hold[] = race.rivalHeld ? [race, { fault: race.fault, ...race.rivalHeld }] : [race];
  const onHeld = holds.flatMap((hold): Remark[] => {
    const held = traffic.exchange(hold.request);
    if (!held) return [];
    const [, comment, decides] = remarks.findLast(([query]) => query === held) ?? [];
    const text = [fateOfHeldInWords(hold, held), comment].filter(Boolean).join(', ');
    return [decides ? [held, text, decides] : [held, text]];
  });
  return [...remarks, ...onHeld];
};

/** A query whose reply was held back has run before its server died, and must stand there. */
const atTimeOfEffect = (proofLine: ProofLine, race: Race, held: Exchange | undefined): ProofLine =>
  race.beforeReply &&
  isServerFault(race.fault) &&
  proofLine.actor === held?.by &&
  proofLine.line === held.line
    ? { ...proofLine, at: held.at }
    : proofLine;

/**
 * States the lease of an expired key. The test may have asked for a shorter one than the user's
 * own, so the early expiry would otherwise puzzle a reader.
 */
const remarkOnExpiry = (expiry: Change, { entries, begin }: RunState): string | undefined => {
  const ttl = entries.all.find(({ ended }) => ended === expiry)?.created.ttl;
  if (ttl === undefined) return undefined;
  const isAsAsked = begin.ttl !== undefined && Math.abs(ttl - begin.ttl) < 0.1 * begin.ttl;
  return `after ${duration(ttl)}${isAsAsked ? ', the lease that the test has set in LOCK_TTL_MS' : ''}`;
};

const labelOf = (
  { difference, invariant }: Answer,
  race: Race,
  calls: Interleaving,
  run: RunState,
  { name, title }: Diagnosis,
): FindingLabel => ({
  ...idsOfBug(name, race, run),
  ...(name === 'data:race'
    ? titleOfRace(difference, {
        ...causeQueriesOf(race, run),
        ofRival: lastingWrites(calls.rival),
        names: race.names,
      })
    : // The titles of these trials already say what goes wrong.
      titleUnderFault(
        race.lostWrites || race.interruption?.harm ? undefined : difference,
        title ?? BREACHES[name].title,
      )),
  // A timestamp matters if the user's own invariant depends on it.
  ...(invariant === SERIAL_CHECK && harmsOnlyTimestamps(difference) && { isOnlyTimestamp: true }),
});

const linesOfFaults = (race: Race, calls: Interleaving, run: RunState): ProofLine[] => {
  if (race.lostWrites) return failoverLines(race, race.lostWrites, calls, run);
  return race.interruption || race.leaderChange
    ? aimedFailoverLines(race, run)
    : faultLines(run, race.from, race.at);
};

/** Keeps the proof, but makes the finding fail nothing. */
const asNotice = ({ breach, lines }: Finding, text: string): Finding => ({
  check: 'data',
  text,
  contenders: [],
  lines,
  counts: false,
  ...(breach && { notice: breach }),
});

export const asSeenOnce = (finding: Finding): Finding => ({
  ...asNotice(finding, `Seen once: ${finding.text}`),
  isSeenOnce: true,
});

/**
 * No experiment has looked for the cause of a warning, so its proof marks no query. Only what a
 * failover has forgotten is known.
 */
export const warningFinding = (
  answer: WarningAnswer,
  race: Race,
  run: RunState,
  { profile, starts }: TrialEvidence,
): Finding => {
  const calls = interleavingOf(race, run, profile);
  const { query: queryId, ...label } = answer.warning;
  const diagnosis = diagnosisOf(race, calls, run, ['']);
  const { name, happened } = diagnosis;
  const ofFailover: Partial<Diagnosis> = race.lostWrites ? diagnosis : {};
  const failedQuery = run.traffic.exchange(queryId);
  const queriesOnDifferingKeys = bothCalls(calls).filter((query) =>
    query.keys?.some((key) => answer.difference?.rows.some(({ what }) => coversKey(what, key))),
  );
  const remarks: Remark[] = [
    ...queriesOnDifferingKeys.map((query): Remark => [query, '']),
    ...(failedQuery ? [[failedQuery, ''] as const] : []),
    ...(ofFailover.remarks ?? []),
  ];
  const lines = [
    ...startLines(race, starts),
    ...queryLines(bothCalls(calls), withRemarksOnHeld(remarks, race, run), ofFailover),
    ...linesOfFaults(race, calls, run),
  ];
  const advice = (isShortfall(race.lostWrites?.harm) && ofFailover.advice) || '';
  const finding = findingFor(name, answer, happened, lines, { label, advice });
  return asNotice(withRoleNames(finding, run), `Warning: ${answer.output}`);
};

/** The finding of a trial. Undefined if the history lacks the held query. */
export const raceFinding = (
  answer: Answer,
  race: Race,
  run: RunState,
  { profile, starts }: TrialEvidence,
): Finding | undefined => {
  const calls = { ...interleavingOf(race, run, profile), difference: answer.difference };
  const { held } = calls;
  if (race.request !== undefined && !held) return undefined;
  const differing = answer.difference?.rows.filter((row) => row.inTurn !== row.atOnce) ?? [];
  const namesOfHarm = [answer.invariant, ...differing.map(({ what }) => what)].join(' ');
  const diagnosis =
    answer.repeat && !race.lostWrites
      ? repeatedCallDiagnosisOf(answer.repeat, race, calls, run)
      : diagnosisOf(race, calls, run, [namesOfHarm]);
  const { name, happened, expiry, remarks: diagnosisRemarks = [], advice } = diagnosis;
  const title = titleOf(race, diagnosis);
  const remarks = withRemarksOnHeld(diagnosisRemarks, race, run);
  const queries = [...new Set([...bothCalls(calls), ...remarks.map(([query]) => query)])];
  const lines = [
    ...startLines(race, starts),
    ...queryLines(queries, remarks, diagnosis).map((line) => atTimeOfEffect(line, race, held)),
    ...linesOfFaults(race, calls, run),
    ...(expiry ? [changeLine(expiry, remarkOnExpiry(expiry, run))] : []),
  ];
  const wording = {
    label: labelOf(answer, race, calls, run, diagnosis),
    ...(title && { title }),
    ...(advice !== undefined && { advice }),
  };
  return withRoleNames(findingFor(name, answer, happened, lines, wording), run);
};

/**
 * The finding after a scenario of the lock. Its faults, and whether two holders overlapped, decide
 * the name of the bug. Undefined if the test made a server lose writes, which may explain the
 * failure.
 */
export const scenarioFinding = (
  answer: Answer,
  checks: readonly CheckResult[],
  run: RunState,
): Finding | undefined => {
  const overlap = checks.find(({ name }) => name === 'mutual-exclusion')?.findings[0];
  const effects = run.faults.all.map(({ kind }) => effectsOf(kind));
  const losesWrites = effects.some(
    ({ losesKeys, cutsReplication, movesNodeClock }) =>
      losesKeys || cutsReplication || movesNodeClock,
  );
  const isDataOutOfReach = run.subject.checkedData === 'on-own-server';
  if (losesWrites && !(overlap && isDataOutOfReach)) return undefined;
  const lines = faultLines(run, 0, answer.at);
  // A fault, or work that was made to outlast the lease, can end a lock while its holder works.
  const mayHaveLostLock = effects.length > 0 || run.begin.longWork;
  if (overlap && mayHaveLostLock) {
    const entry = {
      at: overlap.from ?? 0,
      line: overlap.lines.at(-1) ?? 0,
      actor: 'test',
      text: `${list(overlap.contenders)} work at the same time`,
    };
    return findingFor('data:stale-holder', answer, overlap.text, [...lines, entry]);
  }
  const interruptsWork = effects.some(
    ({ killsContender, losesQueries, closesConnections }) =>
      killsContender || losesQueries || closesConnections,
  );
  return interruptsWork
    ? findingFor(
        'data:half-done',
        answer,
        'A fault interrupted an instance in the middle of its work.',
        lines,
      )
    : findingFor(
        'data:race',
        answer,
        'Several instances worked at the same time, and none was interrupted.',
        lines,
      );
};
