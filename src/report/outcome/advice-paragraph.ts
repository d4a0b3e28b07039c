/** What the paragraphs on a client's settings, and those on keepalives, have in common. */

import { placeInFramework } from '../../model/clients/frameworks.ts';
import type { Remedy, Settings } from '../../model/clients/remedy.ts';
import { releasesInWords } from '../../model/clients/versions.ts';
import { type FailoverCase, failoverInWords } from '../../model/failovers.ts';
import { anyOf, list } from '../../model/phrases.ts';
import type { FittedRemedy, RecoveryAdvice } from '../../model/stored/recovery-advice.ts';
import type { RecoveryResult } from '../../model/stored/recovery-result.ts';

export interface AdviceParagraph {
  readonly text: string;
  /** Its lines follow the text, and must not be wrapped. */
  readonly settings?: Settings;
  /** It follows the text, and must not be wrapped. */
  readonly command?: string;
  /** A `leading` paragraph comes before all other advice. An `aside` is about another failure. */
  readonly rank?: 'leading' | 'aside';
}

export const unwrappedLinesOf = ({ settings, command }: AdviceParagraph): readonly string[] =>
  settings?.lines ?? (command === undefined ? [] : [command]);

export const leadingFirst = (paragraphs: readonly AdviceParagraph[]): AdviceParagraph[] => [
  ...paragraphs.filter(({ rank }) => rank === 'leading'),
  ...paragraphs.filter(({ rank }) => rank !== 'leading'),
];

export interface AdviceOnFailover
  extends RecoveryAdvice,
    Pick<FailoverCase, 'failover' | 'server'> {
  /** Follows "if". */
  readonly when: string;
}

export type SomeAdvice = readonly [AdviceOnFailover, ...AdviceOnFailover[]];

export const adviceIn = (recovery: RecoveryResult): AdviceOnFailover[] => {
  const { failover, server, clientAdvice = [] } = recovery;
  const when = failoverInWords(recovery);
  return clientAdvice.map((advice) => ({ ...advice, failover, ...(server && { server }), when }));
};

export const whenInWords = (advice: readonly AdviceOnFailover[]): string =>
  anyOf([...new Set(advice.map(({ when }) => when))]);

export const misfitInWords = (
  { reason, since = {} }: Extract<Remedy, { kind: 'unfit' }>,
  { olderVersions = {} }: FittedRemedy,
): string => {
  switch (reason) {
    case 'version':
      return `We know no settings for your ${releasesInWords(olderVersions)}. Ours need at least ${releasesInWords(since)}, so test again after an upgrade to get them.`;
    case 'client':
      return 'Nothing shows that your project has the library for which we have settings, so we name none.';
    case 'shared-url':
      return 'Our settings would go into a URL that a queue or a subscriber may read too, and they would break that. So we name none.';
  }
};

const placeInWords = ({ form }: Settings, alike: SomeAdvice): string => {
  const places = [...new Set(alike.flatMap(({ places = [] }) => places))];
  if (form === 'url') {
    return places.length > 0
      ? `Add them to the URL in ${list(places)}:`
      : "No variable of this test has the server's URL. If your application can take one, add them to it:";
  }
  if (form === 'django') return `Add them to the end of ${places[0] ?? "Django's settings"}:`;
  if (alike.every(({ isOutsideCode }) => isOutsideCode)) {
    return `The test has found no source file of yours that sets up this client. ${placeInFramework(alike[0].client?.name)} Keep your other options:`;
  }
  return 'Use them where the client is created, and keep your other options:';
};

/** The sentences that say who can use the lines, and where. They end with a colon. */
export const instructionsOf = (alike: SomeAdvice, settings: Settings): string[] => {
  const { since = {} } = settings;
  const isCertain = alike.some(({ client }) => !client?.isUncertain);
  return [
    Object.keys(since).length > 0 ? `They need at least ${releasesInWords(since)}.` : '',
    isCertain ? '' : `If this is ${alike[0].client?.name}, they apply to you.`,
    placeInWords(settings, alike),
  ].filter(Boolean);
};
