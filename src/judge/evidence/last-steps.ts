/**
 * Lists what led up to a failure whose cause no rule has named: the faults, and what each instance
 * did last. A reader who knows the program can often see the cause there.
 */

import type { RunState } from '../../history/run-state.ts';
import type { TimeSpan } from '../../history/time-span.ts';
import type { ProofLine } from '../../model/stored/breach.ts';
import type { Nanos } from '../../model/time.ts';
import { exchangeLine, faultLine, healLine } from '../duties/proof.ts';

const FAULTS_SHOWN = 3;
const COMMANDS_SHOWN = 3;

export const lastFaults = (until: Nanos, { faults }: RunState): ProofLine[] =>
  faults.all
    .filter(({ injectAt }) => injectAt <= until)
    .slice(-FAULTS_SHOWN)
    .flatMap((fault) => [faultLine(fault), ...healLine(fault, until)]);

/** A command that the instance kept repeating is shown once, so that it hides no other. */
export const lastCommands = (
  instance: string,
  { from, to }: TimeSpan,
  { traffic, rollCall, servers }: RunState,
): ProofLine[] => {
  const sent = [traffic, rollCall.traffic]
    .flatMap((record) => record.sentBy(instance, 0, to))
    .filter(({ topic }) => topic !== 'heartbeat');
  const lockQueries = sent.filter(({ topic }) => topic === 'lock');
  const relevant = lockQueries.length > 0 ? lockQueries : sent;
  const duringFailure = relevant.filter(({ at }) => at >= from);
  // If the instance sent only a few commands during the failure, earlier ones fill the list.
  const candidates = duringFailure.length > COMMANDS_SHOWN ? duringFailure : relevant;
  const lastOfEachKind = new Map(
    candidates.map((query) => [`${query.node} ${query.shape}`, query]),
  );
  // One attempt of a Redlock is a command to each of its servers.
  const count = servers.areIndependent ? servers.nodes.length : COMMANDS_SHOWN;
  return [...lastOfEachKind.values()]
    .toSorted((one, other) => one.line - other.line)
    .slice(-count)
    .map((exchange) => exchangeLine(exchange));
};

export const enterLinesAt = (lines: readonly number[], { holds }: RunState): ProofLine[] =>
  holds.all
    .filter(({ enterLine }) => lines.includes(enterLine))
    .map(({ contender, enterAt, enterLine }) => ({
      at: enterAt,
      line: enterLine,
      actor: contender,
      text: 'enters the critical section',
    }));
