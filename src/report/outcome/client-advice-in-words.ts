/** Words the advice on each client. Failovers with the same remedy share one paragraph. */

import type { Settings } from '../../model/clients/remedy.ts';
import { failoverInWords } from '../../model/failovers.ts';
import { grouped } from '../../model/grouped.ts';
import { anyOf } from '../../model/phrases.ts';
import {
  CLIENT_NEEDS,
  type RecognisedClient,
  type RecoveryAdvice,
} from '../../model/recovery-advice.ts';
import type { RunResult } from '../../model/verdict.ts';
import { recoveriesIn } from './recovery-in-words.ts';

export const ADVICE_TITLE = 'What to change';

export interface AdviceParagraph {
  readonly text: string;
  /** Its lines follow the text, and must not be wrapped. */
  readonly settings?: Settings;
}

interface AdviceOnFailover extends RecoveryAdvice {
  readonly when: string;
}

const whenInWords = (advice: readonly AdviceOnFailover[]): string =>
  anyOf([...new Set(advice.map(({ when }) => when))]);

const needsInWords = (advice: readonly AdviceOnFailover[]): string =>
  [...grouped(advice, ({ need }) => need)]
    .map(([need, alike]) => `If ${whenInWords(alike)}, the client must ${CLIENT_NEEDS[need]}.`)
    .join(' ');

const recognitionInWords = (client: RecognisedClient | undefined): string => {
  if (!client) return 'The test has not recognised the client library, so it names no setting.';
  return `The client ${client.isUncertain ? 'may be' : 'is'} ${client.name}: ${client.evidence}.`;
};

/** @param alike all have the same client and remedy */
const paragraphOf = (
  alike: readonly [AdviceOnFailover, ...AdviceOnFailover[]],
): AdviceParagraph => {
  const [{ client, remedy }] = alike;
  const needs = needsInWords(alike);
  if (!client) return { text: needs };
  if (remedy.kind === 'unmeasured') {
    return { text: `${needs} Our benchmark has not measured ${client.name} in this case.` };
  }
  const measured = `${client.name} ${remedy.version}`;
  switch (remedy.kind) {
    case 'settings': {
      const proof = `With these lines, ${measured} recovers in our benchmark if ${whenInWords(alike)}`;
      const isAlwaysCertain = alike.every((advice) => !advice.client?.isUncertain);
      // The crash may come from the user's own code, which no setting mends.
      const onCrashes = needsInWords(alike.filter(({ need }) => need === 'stay-up'));
      const text = isAlwaysCertain
        ? `${onCrashes} ${proof}:`.trimStart()
        : `${needs} ${proof}. If this is ${client.name}, use them:`;
      return { text, settings: remedy };
    }
    case 'defaults-recover':
      return {
        text: `${needs} In our benchmark, ${measured} recovers from this with its defaults, so check your version, your own options and how your code handles errors.`,
      };
    default:
      return {
        text: `${needs} No setting that our benchmark tried has mended this for ${measured}. Make sure that an instance is restarted if it exits, or if it can no longer write to the server.`,
      };
  }
};

const clientParagraphsOf = (runs: readonly RunResult[]): AdviceParagraph[] => {
  const advice = recoveriesIn(runs).flatMap((recovery) =>
    (recovery.clientAdvice ?? []).map((entry) => ({ ...entry, when: failoverInWords(recovery) })),
  );
  return [...grouped(advice, ({ client }) => client?.name).values()].flatMap((ofClient) => {
    const { client } = ofClient.find((entry) => !entry.client?.isUncertain) ?? ofClient[0];
    const byRemedy = grouped(ofClient, ({ remedy }) => JSON.stringify(remedy));
    return [{ text: recognitionInWords(client) }, ...[...byRemedy.values()].map(paragraphOf)];
  });
};

const KEEP_LIMIT =
  'A client that recovers may still miss your limit. Keep each timeout, and each pause between two attempts, well below it. Make sure that a timeout fails a write, because one that is sent again may run twice.';

/** A late run has no box of a mistake, so its own advice stands here unless its client is at fault. */
const latenessParagraphsOf = (runs: readonly RunResult[]): AdviceParagraph[] => {
  const texts = runs
    .filter(({ recovery }) => recovery?.outcome === 'late')
    .flatMap(({ recovery, advice }) => (recovery?.clientAdvice ? KEEP_LIMIT : (advice ?? [])));
  return [...new Set(texts)].map((text) => ({ text }));
};

export const adviceParagraphsOf = (runs: readonly RunResult[]): AdviceParagraph[] => [
  ...clientParagraphsOf(runs),
  ...latenessParagraphsOf(runs),
];

/** For the formats in which each run stands alone, as a test case of JUnit does. */
export const adviceLinesOf = (run: RunResult): string[] =>
  adviceParagraphsOf([run]).flatMap(({ text, settings }) => [
    text,
    ...(settings?.lines ?? []).map((line) => `  ${line}`),
    ...(settings?.note ? [settings.note] : []),
  ]);
