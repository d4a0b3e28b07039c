/**
 * Words the advice on TCP keepalives. After a vanished host they are the remedy that does the least
 * harm. After any other silence they are an aside, since a user who fears a lost host needs no more.
 */

import { FAILOVERS, type FailoverName, failoverNameOf } from '../../model/failovers.ts';
import { grouped } from '../../model/grouped.ts';
import type { RecoveryFacts } from '../../model/stored/recovery-facts.ts';
import {
  type AdviceOnFailover,
  type AdviceParagraph,
  instructionsOf,
  misfitInWords,
  type SomeAdvice,
} from './advice-paragraph.ts';

/** Undefined if the report does not know which hosts can vanish. */
export type Vanishing = RecoveryFacts['vanishing'];

const hasVanished = ({ failover }: AdviceOnFailover): boolean => failover === 'vanished';

export const isMendedByKeepalives = (advice: AdviceOnFailover): boolean =>
  hasVanished(advice) && advice.keepalives?.remedy.kind === 'settings';

const AS_REMEDY =
  'Try TCP keepalives first, which do the least harm. They close a connection whose host answers no packet, and they cut no slow query short. They do not help with a frozen server, whose host still answers them.';

const AS_ASIDE =
  'If you only need to survive a host that vanishes and answers no packet, TCP keepalives do less harm than a timeout, since they cut no slow query short. They do not help with a frozen server, or with any other silence in which the host still answers them.';

const USER_TIMEOUT =
  'Set TCP_USER_TIMEOUT too, if your client can, because no keepalive is sent while a query waits to be acknowledged.';

/** The advice as it would be if keepalives were its only remedy. */
const withKeepalivesAsRemedy = (advice: AdviceOnFailover): AdviceOnFailover[] => {
  const { need, client, failover, server, when, keepalives, isUntried } = advice;
  if (!keepalives || isUntried) return [];
  return [
    { ...keepalives, ...(client && { client }), ...(server && { server }), need, failover, when },
  ];
};

const offerOf = (alike: SomeAdvice): AdviceParagraph => {
  const [{ client, remedy }] = alike;
  if (remedy.kind === 'settings') {
    const result = `With these lines, ${client?.name} ${remedy.version} recovers in our benchmark if ${FAILOVERS.vanished}.`;
    return { text: [result, ...instructionsOf(alike, remedy)].join(' '), settings: remedy };
  }
  const whyNoLines =
    remedy.kind === 'unfit' && remedy.reason === 'version'
      ? misfitInWords(remedy, alike[0])
      : `We have measured no keepalive settings that fit ${client ? `your use of ${client.name}` : 'your client'}.`;
  return { text: `${USER_TIMEOUT} ${whyNoLines}` };
};

const checkOf = (alike: SomeAdvice, vanishing: readonly FailoverName[]): AdviceParagraph => {
  const names = alike.map((advice) => failoverNameOf({ ...advice, failover: 'vanished' }));
  const kinds = [...new Set(names)].filter((name) => vanishing.includes(name));
  if (kinds.length === 0) {
    return { text: 'This test cannot check them, since it cannot let this host vanish.' };
  }
  return {
    text: 'To check the keepalives, run this with the other options of your test:',
    command: `npx redlock-chaos test --only ${kinds.map((name) => `recovery/${name}`).join()}`,
  };
};

/** @param ofClient the advice on one client */
export const keepaliveParagraphsOf = (
  ofClient: readonly AdviceOnFailover[],
  vanishing: Vanishing,
): AdviceParagraph[] => {
  const advice = ofClient.flatMap(withKeepalivesAsRemedy);
  const byRemedy = grouped(advice, ({ remedy }) => JSON.stringify(remedy));
  return [...byRemedy.values()].flatMap((alike): AdviceParagraph[] => {
    const offer = offerOf(alike);
    // The replay of that run checks them, and a report has its command already.
    if (alike.some(hasVanished)) {
      return [{ ...offer, text: `${AS_REMEDY} ${offer.text}`, rank: 'leading' }];
    }
    const aside: AdviceParagraph = { ...offer, text: `${AS_ASIDE} ${offer.text}`, rank: 'aside' };
    return vanishing ? [aside, { ...checkOf(alike, vanishing), rank: 'aside' }] : [aside];
  });
};
