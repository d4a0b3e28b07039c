/**
 * Joins the failovers in which an instance is stuck or slow by their cause. One client that keeps
 * its connection to one server is one problem, in however many kinds and instances that shows.
 */

import type { FailoverHarm } from '../../judge/recovery/failover-harms.ts';
import { mistakesOf } from '../../judge/verdict/mistakes.ts';
import type { ClientNeed } from '../../model/clients/client-needs.ts';
import { isInterruption } from '../../model/failovers.ts';
import { grouped } from '../../model/grouped.ts';
import { anyOf, asSentence, duration, list, longDuration } from '../../model/phrases.ts';
import type { RecoveryAdvice } from '../../model/stored/recovery-advice.ts';
import type { InstanceRecovery, RecoveryResult } from '../../model/stored/recovery-result.ts';
import { wordsOfRuns } from '../../model/subject.ts';
import { nanosToMillis } from '../../model/time.ts';
import { TIME_TO_FOLLOW } from '../../model/tolerances.ts';
import type { Product } from '../../model/topology.ts';
import type { RunResult } from '../../model/verdict.ts';
import { adviceIn } from '../outcome/advice-paragraph.ts';
import { adviceParagraphsOf } from '../outcome/client-advice-in-words.ts';
import { keepaliveParagraphsOf, type Vanishing } from '../outcome/keepalives-in-words.ts';
import { serverNameOf } from '../outcome/server-names.ts';
import { widthOf } from '../text/columns.ts';
import { shortLockName } from '../text/lock-name.ts';
import { idFrom, problemOfHarms, rolesOf, type SomeHarms } from './failover-problem.ts';
import { healthAdviceOf, healthInWords } from './health-in-words.ts';
import type { ExplainedProblem } from './problem.ts';

/** A client that lacks any of the first four needs the same change: it must drop the connection. */
const LACKS = {
  'leave-read-only': 'old-connection',
  'time-out': 'old-connection',
  'renew-pool': 'old-connection',
  'watch-subscription': 'old-connection',
  reconnect: 'no-reconnect',
  'stay-up': 'exit',
} as const satisfies Record<ClientNeed, string>;

const LACKS_OF_PRECAUTIONS: Readonly<Record<string, 'old-connection'>> = {
  'no-readonly-reconnect': 'old-connection',
  'no-reply-timeout': 'old-connection',
};

/** One cause in one failover. */
interface Symptom extends FailoverHarm {
  readonly recovery: RecoveryResult;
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

const symptomsOf = (found: FailoverHarm): Symptom[] => {
  const { run } = found;
  const { recovery } = run;
  const culprits = (recovery.clientAdvice ?? []).filter(({ isUntried }) => !isUntried);
  const harmed = harmedIn(recovery);
  const byCause = grouped(culprits, ({ need, client }) =>
    JSON.stringify([LACKS[need], client?.isUncertain ?? client?.name]),
  );
  const ofClients = [...byCause.values()].map((clients): Symptom => {
    const names = clients.flatMap(({ instances = [] }) => instances);
    const own = recovery.instances.filter(({ name }) => names.includes(name));
    const lack = LACKS[clients[0].need];
    return { ...found, recovery, lack, clients, instances: own.length > 0 ? own : harmed };
  });
  if (ofClients.length > 0) return ofClients;
  const lack = LACKS_OF_PRECAUTIONS[run.precaution ?? ''];
  return [{ ...found, recovery, lack, clients: [], instances: harmed }];
};

const clientNamesOf = (symptoms: readonly Symptom[]): string[] => [
  ...new Set(
    symptoms.flatMap(({ clients }) => clients.flatMap(({ client }) => client?.name ?? [])),
  ),
];

/** A longer command would push the rest of a title onto a second line. */
const LONGEST_PROGRAM = 16;

const programOf = (run: RunResult): string => {
  const name = shortLockName(run.lock);
  return widthOf(name) <= LONGEST_PROGRAM ? name : `Your ${wordsOfRuns([run]).noun}`;
};

const isStuck = ({ harm }: FailoverHarm): boolean => harm !== 'slow' && harm !== 'too-slow';

const idOf = (symptom: Symptom, server: string): string => {
  const { lack, harm, instances } = symptom;
  if (lack) return idFrom(lack, server, clientNamesOf([symptom]).sort().join('+'));
  return idFrom(isStuck(symptom) ? 'stuck' : harm, server, rolesOf(instances).join('+'));
};

/** Follows the name of one process. */
const faultInWords = (alike: SomeHarms<Symptom>, server: string): string => {
  const [first] = alike;
  const hasFailedOver = alike.some(({ recovery }) => !isInterruption(recovery.failover));
  switch (first.lack) {
    case 'old-connection':
      return hasFailedOver
        ? `keeps its connection to the former ${server} primary`
        : `keeps a silent connection to ${server}`;
    case 'no-reconnect':
      return `${isStuck(first) ? 'does not connect' : 'is slow to connect'} to ${server} again`;
    case 'exit':
      return `exits when ${server} fails`;
    default:
      if (first.harm === 'too-slow')
        return `does not work again in time after ${server} has failed`;
      return `${isStuck(first) ? 'does not resume its work' : 'is slow to work again'} after ${server} has failed`;
  }
};

const PLURALS = {
  'keeps its connection': 'keep connections',
  keeps: 'keep',
  does: 'do',
  is: 'are',
  exits: 'exit',
};

const inPlural = (fault: string): string => {
  const [singular = '', plural = ''] =
    Object.entries(PLURALS).find(([start]) => fault.startsWith(start)) ?? [];
  return plural + fault.slice(singular.length);
};

/** To name more suspects would tell nothing. */
const MOST_CLIENTS = 2;

const titleOf = (alike: SomeHarms<Symptom>, server: string): string => {
  const processes = rolesOf(alike.flatMap(({ instances }) => instances));
  const fault = faultInWords(alike, server);
  const clients = clientNamesOf(alike);
  const isCertain = alike.some((one) => one.clients.some(({ client }) => !client?.isUncertain));
  const isWorthNaming = clients.length > 0 && clients.length <= MOST_CLIENTS;
  const client = isWorthNaming ? ` (${isCertain ? '' : 'maybe '}${anyOf(clients)})` : '';
  return `${list(processes) || programOf(alike[0].run)} ${processes.length > 1 ? inPlural(fault) : fault}${client}`;
};

const effectInWords = (instance: InstanceRecovery, { limitMillis }: RecoveryResult): string => {
  const { afterMillis, stoppedWork = 'it does not work' } = instance;
  const limit = limitMillis === undefined ? '' : ` (the limit is ${longDuration(limitMillis)})`;
  if (afterMillis !== undefined) return `it works again after ${duration(afterMillis)}${limit}`;
  return `${stoppedWork}${limit}`;
};

/** Each effect says where it shows, unless it is the only one. */
const effectsOf = (alike: readonly Symptom[]): string[] => {
  const seen = alike.flatMap(({ instances, recovery }) =>
    [...grouped(instances, (one) => rolesOf([one]).join())].map(([process, ofRole]) => ({
      process,
      kind: recovery.failover,
      text: effectInWords(
        ofRole.find(({ afterMillis }) => afterMillis === undefined) ?? ofRole[0],
        recovery,
      ),
    })),
  );
  const hasProcesses = new Set(seen.map(({ process }) => process)).size > 1;
  const byText = [...grouped(seen, ({ text }) => text)];
  // The first line of each process comes before any second one, since the answer may show only two.
  const firsts = byText.filter(
    ([, [one]]) => seen.find((it) => it.process === one.process) === one,
  );
  const placeOf = ({ process, kind, text }: (typeof seen)[number]): string => {
    if (!hasProcesses) return kind;
    const hasOtherEffect = seen.some((other) => other.process === process && other.text !== text);
    return hasOtherEffect ? `${process} (${kind})` : process;
  };
  return [...new Set([...firsts, ...byText])].map(([text, same]) => {
    const places = new Set(same.map(placeOf));
    return byText.length > 1 ? `${list([...places])}: ${text}.` : `${asSentence(text)}.`;
  });
};

const MAY_NEED_LONGER = 'If it only needs longer than the wait, allow that with --recover-within.';

/** Without a client, its advice only repeats that of the proof. A slow instance has no proof. */
const addsToProof = ({ client }: RecoveryAdvice, { outcome }: RecoveryResult): boolean =>
  client !== undefined || outcome === 'recovered';

/** A client that was not used again belongs to no cause, but its settings may be needed next. */
const adviceOf = (alike: readonly Symptom[], vanishing: Vanishing) => {
  const results = alike.map(({ run: result, recovery, clients }) => {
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

const newsOf = (alike: SomeHarms<Symptom>): string => {
  const [{ harm, run }] = alike;
  const subject = `Your ${wordsOfRuns([run]).noun}`;
  if (harm === 'too-slow') return `${subject} misses the limit`;
  // The test has waited only for so long.
  const waits = alike.flatMap(({ recovery }) => recovery.waitedMillis ?? []);
  const after = waits.length > 0 ? ` after ${duration(Math.min(...waits))}` : '';
  if (harm === 'hanging') return `${subject} works again, but some requests still hang${after}`;
  return `${subject} is still ${harm === 'partly-stuck' ? 'partly ' : ''}stuck${after}`;
};

/** The judge names what an instance keeps doing wrong, if no client is known to lack a setting. */
const bugInWords = ({ run, lack }: Symptom): string[] =>
  mistakesOf(run).flatMap(({ name, title }) =>
    !lack && name === 'liveness:hung-instance' ? `${title}.` : [],
  );

/** docs/reference/servers.md has the sources. */
const SQL_PROVIDERS =
  'After a demotion, Cloud SQL closes such a connection, but Aurora can leave you with one.';
const PROVIDERS: Readonly<Partial<Record<Product, string>>> = {
  redis:
    'After a demotion, ElastiCache (by default), Memorystore and Azure close such a connection.',
  postgresql: SQL_PROVIDERS,
  mysql: SQL_PROVIDERS,
};

/** A user whose provider closes the connection does not have the problem that a demotion shows. */
const providersInWords = (alike: readonly Symptom[]): string[] => {
  const { product } = alike.find(({ recovery }) => recovery.failover === 'demoted')?.recovery ?? {};
  const text = product && alike[0]?.lack === 'old-connection' && PROVIDERS[product];
  return text ? [text] : [];
};

const failsRequests = ({ instances }: Symptom): number =>
  Number(instances.some(({ failedRequests }) => failedRequests));

/** @param harms the worst first */
export const instanceProblemsOf = (
  harms: readonly FailoverHarm[],
  runs: readonly RunResult[],
  vanishing: Vanishing,
): ExplainedProblem[] => {
  const serverOf = ({ recovery }: Symptom): string => serverNameOf(recovery, runs);
  const symptoms = harms.flatMap(symptomsOf);
  const aliasOf = (one: Symptom) => one.lack && idFrom(one.lack, serverOf(one));
  // A client that one failover has not revealed is taken for the one that the others have.
  const causeOf = (one: Symptom): string => {
    const id = idOf(one, serverOf(one));
    const ofClients = symptoms
      .filter((other) => aliasOf(other) === id)
      .map((other) => idOf(other, serverOf(other)));
    const [only = id, ...others] = new Set(ofClients.filter((other) => other !== id));
    return others.length === 0 ? only : id;
  };
  return [...grouped(symptoms, causeOf)]
    .sort(([, [one]], [, [other]]) => failsRequests(other) - failsRequests(one))
    .map(([id, alike]) => {
      const [worst] = alike;
      const providers = providersInWords(alike);
      // If another kind shows it too, the problem remains with any provider.
      const dependsOnProvider = alike.every(({ recovery }) => recovery.failover === 'demoted');
      const asides = dependsOnProvider ? [] : providers;
      const mayNeedLonger = !worst.lack && isStuck(worst);
      return problemOfHarms(alike, {
        id,
        alias: aliasOf(worst) === id ? undefined : aliasOf(worst),
        title: titleOf(alike, serverOf(worst)),
        news: newsOf(alike),
        effects: [
          // A short answer has room for three lines.
          ...effectsOf(alike).toSpliced(2, 0, ...healthInWords(alike)),
          ...(dependsOnProvider ? providers : []),
          ...bugInWords(worst),
          ...(mayNeedLonger ? [MAY_NEED_LONGER] : []),
        ],
        advice: [
          ...adviceOf(alike, vanishing),
          ...asides.map((text) => ({ text, rank: 'aside' as const })),
          ...healthAdviceOf(alike),
        ],
      });
    });
};
