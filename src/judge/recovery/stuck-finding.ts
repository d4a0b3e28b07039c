/** Makes the finding for a stuck instance, with the lines of the history that prove it. */

import { hasSessions } from '../../history/failover/commands.ts';
import { failingServerInWords } from '../../history/failover/failing-server.ts';
import { sightingOfKey } from '../../history/failover/sightings.ts';
import type { Laggard } from '../../history/failover/symptom.ts';
import type { RunState } from '../../history/run-state.ts';
import type { Moment } from '../../history/time-span.ts';
import { isInterruption } from '../../model/failovers.ts';
import { list, span } from '../../model/phrases.ts';
import type { ProofLine } from '../../model/stored/breach.ts';
import type { Finding } from '../../model/verdict.ts';
import { exchangeLine, faultLine, findingOf } from '../duties/proof.ts';
import { partInWords, stoppedPartsOf } from './parts-in-words.ts';
import { namesOf, type Stuck } from './stuck-instances.ts';
import { bugInWords } from './symptom-in-words.ts';

const lineAt = (moment: Moment | undefined, actor: string, text: string): ProofLine[] =>
  moment ? [{ at: moment.at, line: moment.line, actor, text }] : [];

const lastWordsOf = ({
  laggard: { name, record, to },
  lateRequest,
  hangingRequest,
}: Stuck): ProofLine[] => {
  const isOwn = ({ instance, at }: { instance: string; at: number }): boolean =>
    instance === name && record.faultAt < at && at <= to;
  const load = lateRequest ?? hangingRequest ?? record.failedLoads.findLast(isOwn);
  const printed = record.printed.findLast(isOwn);
  return [
    ...lineAt(load, name, `ends "${load?.request}" with ${load?.reply}`),
    ...lineAt(printed, name, `prints: ${printed?.text}`),
  ];
};

/** A frozen server answers when the run heals it, which is no part of the proof. */
const commandLineOf = ({ symptom: { command, kind }, laggard }: Stuck): ProofLine[] => {
  const [stopped] = kind === 'idle' ? stoppedPartsOf(laggard) : [];
  const lastOfPart = laggard.record
    .commandsOf(laggard.name, 0, laggard.to)
    .findLast((sent) => sightingOfKey(sent).id === stopped?.id);
  if (lastOfPart) return [exchangeLine(lastOfPart, 'for the last time')];
  if (!command) return [];
  const { reply, ...unanswered } = command;
  const isLastCommand = kind === 'never-reconnected' || kind === 'idle';
  const isAnsweredWhileStuck = reply && reply.at <= laggard.to;
  const showsReply = kind === 'keeps-failing' || isAnsweredWhileStuck;
  const exchange = reply && showsReply ? command : unanswered;
  return [exchangeLine(exchange, isLastCommand ? 'its last command' : undefined)];
};

const lostKeyLineOf = ({ symptom, laggard: { name, record, to } }: Stuck): ProofLine[] => {
  if (symptom.kind !== 'lost-key') return [];
  const loss = record.sessions.lossOf(name, symptom.part.key, to);
  return lineAt(loss, name, `loses ${partInWords(symptom.part)}`);
};

/** Shows that the server worked for the test itself while the instance was stuck. */
const serverCheckLinesOf = (
  { record: { begin, servers } }: Laggard,
  { rollCall }: RunState,
): ProofLine[] => {
  if (!isInterruption(begin.failover)) {
    const text = servers.servesOnAnyNode
      ? `writes to ${list(servers.workingNodes)}, which work`
      : 'writes to the new primary, which works';
    return lineAt(rollCall.step('overdue'), 'test', text);
  }
  const server = failingServerInWords(begin);
  const answers = hasSessions(begin) && begin.nodes.length > 1 ? 'answer' : 'answers';
  return [
    ...lineAt(rollCall.step('begin'), 'test', `lets new connections through to ${server}`),
    ...lineAt(rollCall.step('overdue'), 'test', `asks ${server}, which ${answers}`),
  ];
};

const restartLinesOf = ({ restart, laggard: { name, record } }: Stuck): ProofLine[] => {
  if (!restart) return [];
  return [
    ...lineAt(restart.step, 'test', `heals the servers, and restarts ${record.shownName(name)}`),
    ...lineAt(restart.firstWork, name, 'works again'),
  ];
};

const removalLinesOf = (key: string, { rollCall: { unlocks } }: RunState): ProofLine[] => {
  const step = unlocks.find(({ locks }) => locks?.some((lock) => lock.key === key));
  const effect = step === unlocks.at(-1) ? ', and the work goes on' : '';
  return lineAt(step, 'test', `deletes ${key}${effect}`);
};

const lockLinesOf = ({ locks = [] }: Stuck, run: RunState): ProofLine[] =>
  locks.flatMap(({ key, blockade: { grant, refusals } }) => [
    ...(grant ? [exchangeLine(grant, 'takes the lock')] : []),
    ...refusals.slice(-1).map((refusal) => exchangeLine(refusal, 'is refused')),
    ...removalLinesOf(key, run),
  ]);

const proofOf = (stuck: Stuck, run: RunState): ProofLine[] => {
  const { laggard } = stuck;
  const { record } = laggard;
  const title = record.servers.servesOnAnyNode ? 'leader of the servers' : 'primary';
  return [
    ...run.faults.all.map(faultLine),
    ...record.servers.promotions.flatMap((step) =>
      lineAt(step, step.node ?? '', `becomes the ${title}`),
    ),
    ...(stuck.locks && stuck.symptom.kind === 'idle' ? [] : commandLineOf(stuck)),
    ...lockLinesOf(stuck, run),
    ...lostKeyLineOf(stuck),
    ...lastWordsOf(stuck),
    ...serverCheckLinesOf(laggard, run),
    ...restartLinesOf(stuck),
  ].map((line) => ({ ...line, actor: record.shownName(line.actor) }));
};

const textOf = ({ restart, laggard: { name, record } }: Stuck, clause: string): string => {
  if (!restart) return `${clause}.`;
  const timeToWork = span(restart.step.at, restart.firstWork.at);
  return `${clause}. After a restart, ${record.shownName(name)} worked within ${timeToWork}.`;
};

/** Keeps the proof, but drops the claim that the program has a bug. */
const asOutage = ({ breach, class: _, ...outage }: Finding): Finding => ({
  ...outage,
  evidence: { proof: breach?.proof ?? [] },
});

/**
 * @param clause says who is stuck, and how
 * @param isOnlyLate nothing is proved but that it has missed the user's limit
 */
export const stuckFinding = (
  stuck: Stuck,
  clause: string,
  run: RunState,
  { isOnlyLate = false } = {},
): Finding => {
  const { laggard, symptom, precaution } = stuck;
  const { name } = laggard;
  const finding = findingOf(
    {
      name: 'liveness:hung-instance',
      contenders: [name, ...namesOf(stuck).filter((other) => other !== name)],
      key: run.begin.keys[0] ?? '',
      text: textOf(stuck, clause),
      ...bugInWords(symptom, laggard),
      proof: proofOf(stuck, run),
    },
    run,
  );
  return precaution || isOnlyLate ? asOutage(finding) : finding;
};
