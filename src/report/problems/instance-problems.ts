/**
 * Joins the failovers in which an instance is stuck or slow by their cause. One client that keeps
 * its connection to one server is one problem, in however many kinds and instances that shows.
 */

import type { ClientNeed } from '../../model/clients/client-needs.ts';
import { isInterruption } from '../../model/failovers.ts';
import { grouped } from '../../model/grouped.ts';
import { anyOf, asSentence, duration, list, longDuration } from '../../model/phrases.ts';
import type { InstanceRecovery, RecoveryResult } from '../../model/recovery.ts';
import type { RecoveryAdvice } from '../../model/recovery-advice.ts';
import { nanosToMillis } from '../../model/time.ts';
import { TIME_TO_FOLLOW } from '../../model/tolerances.ts';
import { adviceIn } from '../outcome/advice-paragraph.ts';
import { adviceParagraphsOf } from '../outcome/client-advice-in-words.ts';
import { keepaliveParagraphsOf, type Vanishing } from '../outcome/keepalives-in-words.ts';
import type { Trouble, TroubleKind } from '../scorecard/troubles.ts';
import type { UnnumberedProblem } from './problem.ts';
import { type Names, problemOfTroubles } from './trouble-problem.ts';

export const KINDS_OF_INSTANCES: readonly TroubleKind[] = ['stuck', 'late', 'slow'];

/** A client that lacks any of the first four needs the same change: it must drop the connection. */
const LACKS = {
  'leave-read-only': 'connection',
  'time-out': 'connection',
  'renew-pool': 'connection',
  'watch-subscription': 'connection',
  reconnect: 'reconnect',
  'stay-up': 'stay-up',
} as const satisfies Record<ClientNeed, string>;

const LACKS_OF_PRECAUTIONS: Readonly<Record<string, 'connection'>> = {
  'no-readonly-reconnect': 'connection',
  'no-reply-timeout': 'connection',
};

/** One cause in one failover. */
interface Sighting extends Trouble {
  readonly lack: (typeof LACKS)[ClientNeed] | undefined;
  /** Several if the test cannot tell which of them is at fault. */
  readonly clients: readonly RecoveryAdvice[];
  readonly instances: readonly InstanceRecovery[];
}

const harmedIn = ({ instances, limitMillis }: RecoveryResult): readonly InstanceRecovery[] => {
  const limit = limitMillis ?? nanosToMillis(TIME_TO_FOLLOW);
  const gone = instances.filter(({ afterMillis }) => afterMillis === undefined);
  const slow = instances.filter((one) => !one.isStandby && (one.afterMillis ?? 0) > limit);
  return [gone, slow].find(({ length }) => length > 0) ?? instances;
};

const sightingsOf = (trouble: Trouble): Sighting[] => {
  const { recovery, run } = trouble;
  const culprits = (recovery.clientAdvice ?? []).filter(({ isUntried }) => !isUntried);
  const harmed = harmedIn(recovery);
  const byCause = grouped(culprits, ({ need, client }) =>
    JSON.stringify([LACKS[need], client?.isUncertain ?? client?.name]),
  );
  const ofClients = [...byCause.values()].map((clients): Sighting => {
    const names = clients.flatMap(({ instances = [] }) => instances);
    const own = recovery.instances.filter(({ name }) => names.includes(name));
    const lack = LACKS[clients[0].need];
    return { ...trouble, lack, clients, instances: own.length > 0 ? own : harmed };
  });
  if (ofClients.length > 0) return ofClients;
  const lack = LACKS_OF_PRECAUTIONS[run.result.precaution ?? ''];
  return [{ ...trouble, lack, clients: [], instances: harmed }];
};

const clientNamesOf = (sightings: readonly Sighting[]): string[] => [
  ...new Set(
    sightings.flatMap(({ clients }) => clients.flatMap(({ client }) => client?.name ?? [])),
  ),
];

const hungInstanceIn = ({ run }: Trouble) =>
  run.mistakes.find(({ name }) => name === 'liveness:hung-instance');

const causeOf = (sighting: Sighting, names: Names): string => {
  const { lack, kind, recovery, instances } = sighting;
  const processes = names.processesOf(instances);
  const cause = lack
    ? [lack, clientNamesOf([sighting]).sort()]
    : [kind, hungInstanceIn(sighting)?.title, processes];
  return JSON.stringify([recovery.server, cause]);
};

const SUBJECT_OF_BUG = /^An instance /;

/** Follows the name of one process. */
const faultInWords = (alike: readonly [Sighting, ...Sighting[]], server: string): string => {
  const [first] = alike;
  const hasFailedOver = alike.some(({ recovery }) => !isInterruption(recovery.failover));
  switch (first.lack) {
    case 'connection':
      return hasFailedOver
        ? `keeps its connection to the former ${server} primary`
        : `keeps a silent connection to ${server}`;
    case 'reconnect':
      return `${first.kind === 'stuck' ? 'does not connect' : 'is slow to connect'} to ${server} again`;
    case 'stay-up':
      return `exits when ${server} fails`;
    default: {
      // The test stops waiting at the user's limit, and so cannot tell slow from stuck.
      if (first.kind === 'late') return `does not work again in time after ${server} has failed`;
      if (first.kind !== 'stuck') return `is slow to work again after ${server} has failed`;
      const title = hungInstanceIn(first)?.title ?? '';
      return SUBJECT_OF_BUG.test(title) && !title.includes('in time')
        ? `${title.replace(SUBJECT_OF_BUG, '')} (${server})`
        : `does not resume its work after ${server} has failed`;
    }
  }
};

const PLURALS = {
  'keeps its connection': 'keep connections',
  keeps: 'keep',
  does: 'do',
  is: 'are',
  exits: 'exit',
};

/** Only a client is shared by several processes, so this covers the clauses on clients. */
const inPlural = (fault: string): string => {
  const [singular = '', plural = ''] =
    Object.entries(PLURALS).find(([start]) => fault.startsWith(start)) ?? [];
  return plural + fault.slice(singular.length);
};

/** To name more suspects would tell nothing. */
const MOST_CLIENTS = 2;

const titleOf = (alike: readonly [Sighting, ...Sighting[]], names: Names): string => {
  const processes = names.processesOf(alike.flatMap(({ instances }) => instances)).sort();
  const fault = faultInWords(alike, names.serverOf(alike[0].recovery));
  const clients = clientNamesOf(alike);
  const isCertain = alike.some((one) => one.clients.some(({ client }) => !client?.isUncertain));
  const isWorthNaming = clients.length > 0 && clients.length <= MOST_CLIENTS;
  const client = isWorthNaming ? ` (${isCertain ? '' : 'maybe '}${anyOf(clients)})` : '';
  return `${list(processes)} ${processes.length > 1 ? inPlural(fault) : fault}${client}`;
};

/** The runs of earlier releases have only the list of all stopped parts. */
const effectInWords = (instance: InstanceRecovery, { limitMillis }: RecoveryResult): string => {
  const { afterMillis, stoppedWork, stoppedParts: [part] = [] } = instance;
  const limit = limitMillis === undefined ? '' : ` (the limit is ${longDuration(limitMillis)})`;
  if (afterMillis !== undefined) return `it works again after ${duration(afterMillis)}${limit}`;
  return `${stoppedWork ?? (part ? `${part} has stopped` : 'it does not work')}${limit}`;
};

/** Each effect says where it shows, unless it is the only one. */
const effectsOf = (alike: readonly Sighting[], names: Names): string[] => {
  const seen = alike.flatMap(({ instances, recovery }) =>
    [...grouped(instances, (one) => names.processesOf([one]).join())].map(([process, [first]]) => ({
      process,
      kind: recovery.failover,
      text: effectInWords(first, recovery),
    })),
  );
  const hasProcesses = new Set(seen.map(({ process }) => process)).size > 1;
  const byText = [...grouped(seen, ({ text }) => text)];
  // The first line of each process comes before any second one, since the answer may show only two.
  const firsts = byText.filter(
    ([, [one]]) => seen.find((it) => it.process === one.process) === one,
  );
  return [...new Set([...firsts, ...byText])].map(([text, same]) => {
    const places = new Set(same.map(({ process, kind }) => (hasProcesses ? process : kind)));
    return byText.length > 1 ? `${list([...places])}: ${text}.` : `${asSentence(text)}.`;
  });
};

const MAY_NEED_LONGER = 'If it only needs longer than the wait, allow that with --recover-within.';

/** Without a client, its advice only repeats that of the proof. A slow instance has no proof. */
const addsToProof = ({ client }: RecoveryAdvice, { outcome }: RecoveryResult): boolean =>
  client !== undefined || outcome === 'recovered';

/** A client that was not used again belongs to no cause, but its settings may be needed next. */
const adviceOf = (alike: readonly Sighting[], vanishing: Vanishing) => {
  const results = alike.map(({ run: { result }, recovery, clients }) => {
    const untried = (recovery.clientAdvice ?? []).filter(({ isUntried }) => isUntried);
    const { clientAdvice: _, ...rest } = recovery;
    const clientAdvice = [...clients, ...untried].filter((one) => addsToProof(one, recovery));
    return { ...result, recovery: { ...rest, ...(clientAdvice.length > 0 && { clientAdvice }) } };
  });
  const leftOut = alike.flatMap(({ recovery, clients }) =>
    adviceIn({ ...recovery, clientAdvice: clients.filter((one) => !addsToProof(one, recovery)) }),
  );
  return [...adviceParagraphsOf(results, vanishing), ...keepaliveParagraphsOf(leftOut, vanishing)];
};

export const instanceProblemsOf = (
  troubles: readonly Trouble[],
  names: Names,
  vanishing: Vanishing,
): UnnumberedProblem[] =>
  [...grouped(troubles.flatMap(sightingsOf), (one) => causeOf(one, names)).values()].map(
    (alike) => {
      const [{ lack, recovery }] = alike;
      const mayNeedLonger = !lack && recovery.text.includes('--recover-within');
      return problemOfTroubles(alike, {
        title: titleOf(alike, names),
        effects: [...effectsOf(alike, names), ...(mayNeedLonger ? [MAY_NEED_LONGER] : [])],
        advice: adviceOf(alike, vanishing),
      });
    },
  );
