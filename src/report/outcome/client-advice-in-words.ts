/** Words the advice on each client. Failovers with the same remedy share one paragraph. */

import { CLIENT_NEEDS } from '../../model/clients/client-needs.ts';
import type { Remedy, Settings } from '../../model/clients/remedy.ts';
import { releasesInWords } from '../../model/clients/versions.ts';
import { failoverInWords } from '../../model/failovers.ts';
import { grouped } from '../../model/grouped.ts';
import { anyOf, list } from '../../model/phrases.ts';
import type { RecognisedClient, RecoveryAdvice } from '../../model/recovery-advice.ts';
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

const misfitInWords = (
  { reason, since = {} }: Extract<Remedy, { kind: 'unfit' }>,
  { olderVersions = {} }: RecoveryAdvice,
): string => {
  switch (reason) {
    case 'version':
      return `We know no settings for your ${releasesInWords(olderVersions)}. Ours need at least ${releasesInWords(since)}, so test again after an upgrade.`;
    case 'client':
      return 'The test has not found that your own code sets up this client or its pool, so we name no setting.';
    case 'shared-url':
      return 'Our settings would go into a URL that a queue or a subscriber may read too, and they would break that. So we name none.';
  }
};

const OUTSIDE_CODE =
  "The test has found no source file of yours that uses this client, and we know no parameters of a URL that fit your project. If the application is somebody else's, ask its maintainers for these settings. Until then, restart an instance that is stuck.";

/** Ends with a colon, since the lines follow. */
const instructionOf = ({ form }: Settings, places: readonly string[]): string => {
  if (form === 'url') {
    return places.length > 0
      ? `Add them to the URL in ${list(places)}:`
      : "No variable of this test has the server's URL. If your application can take one, add them to it:";
  }
  if (form === 'django') return `Add them to the end of ${places[0] ?? "Django's settings"}:`;
  return 'Use them where the client is created, and keep your other options:';
};

const settingsParagraphOf = (
  alike: readonly [AdviceOnFailover, ...AdviceOnFailover[]],
  measured: string,
  settings: Settings,
): AdviceParagraph => {
  const { since = {} } = settings;
  const isCertain = alike.some(({ client }) => !client?.isUncertain);
  // The crash may come from the user's own code, which no setting mends. And a user who has set a
  // timeout must learn why that was not enough.
  const needs = needsInWords(
    alike.filter(({ need }) => !isCertain || need === 'stay-up' || need === 'renew-pool'),
  );
  const what = settings.form === 'url' ? 'parameters' : 'lines';
  const sentences = [
    needs,
    alike.every(({ isUntried }) => isUntried)
      ? 'It was still connected to the failed server, but had not used that connection again, so it may be the next to fail.'
      : '',
    `With these ${what}, ${measured} recovers in our benchmark if ${whenInWords(alike)}.`,
    Object.keys(since).length > 0 ? `They need at least ${releasesInWords(since)}.` : '',
    alike.every(({ isOutsideCode }) => isOutsideCode) ? OUTSIDE_CODE : '',
    isCertain ? '' : `If this is ${alike[0].client?.name}, they apply to you.`,
    instructionOf(settings, [...new Set(alike.flatMap(({ places = [] }) => places))]),
  ];
  return { text: sentences.filter(Boolean).join(' '), settings };
};

/** @param alike all have the same client and remedy */
const paragraphOf = (
  alike: readonly [AdviceOnFailover, ...AdviceOnFailover[]],
): AdviceParagraph => {
  const [{ client, remedy, olderVersions }] = alike;
  const needs = needsInWords(alike);
  if (!client) return { text: needs };
  if (remedy.kind === 'unmeasured') {
    return {
      text: `${needs} Our benchmark has not measured ${client.name} in this case, so we name no setting.`,
    };
  }
  if (remedy.kind === 'unfit') return { text: `${needs} ${misfitInWords(remedy, alike[0])}` };
  const measured = `${client.name} ${remedy.version}`;
  switch (remedy.kind) {
    case 'settings':
      if (olderVersions) {
        // An earlier report stored the lines although the project was too old for them.
        const { since = { [client.name]: remedy.version } } = remedy;
        const misfit = misfitInWords({ kind: 'unfit', reason: 'version', since }, alike[0]);
        return { text: `${needs} ${misfit}` };
      }
      return settingsParagraphOf(alike, measured, remedy);
    case 'defaults-recover': {
      // An upgrade of the wrong library could break the right one.
      const check =
        olderVersions && !client.isUncertain
          ? `. You have ${releasesInWords(olderVersions)}, so try an upgrade. Also check your own options,`
          : ', so check your version, your own options';
      return {
        text: `${needs} In our benchmark, ${measured} recovers from this with its defaults${check} and how your code handles errors.`,
      };
    }
    default:
      return {
        text: `${needs} No setting that our benchmark tried has mended this for ${measured}. Make sure that an instance is restarted if it exits, or if it can no longer write to the server.`,
      };
  }
};

const linesOf = ({ remedy }: RecoveryAdvice): readonly string[] =>
  remedy.kind === 'settings' ? remedy.lines : [];

/**
 * A client's lines for a frozen server may begin with those for a demoted one. A user who needs both
 * gets only the longer ones, and so pastes nothing twice.
 */
const withFullestSettings = (ofClient: readonly AdviceOnFailover[]): AdviceOnFailover[] =>
  ofClient.map((advice) => {
    const own = linesOf(advice);
    const extendsOwn = (lines: readonly string[]): boolean =>
      own.length > 0 && lines.length > own.length && own.every((line, at) => line === lines[at]);
    const fuller = ofClient.find((other) => extendsOwn(linesOf(other)));
    return fuller ? { ...advice, remedy: fuller.remedy } : advice;
  });

const clientParagraphsOf = (runs: readonly RunResult[]): AdviceParagraph[] => {
  const advice = recoveriesIn(runs).flatMap((recovery) =>
    (recovery.clientAdvice ?? []).map((entry) => ({ ...entry, when: failoverInWords(recovery) })),
  );
  return [...grouped(advice, ({ client }) => client?.name).values()].flatMap((ofClient) => {
    const { client } = ofClient.find((entry) => !entry.client?.isUncertain) ?? ofClient[0];
    const byRemedy = grouped(withFullestSettings(ofClient), ({ remedy }) => JSON.stringify(remedy));
    return [...byRemedy.values()]
      .map(paragraphOf)
      .map((paragraph, at) =>
        at === 0
          ? { ...paragraph, text: `${recognitionInWords(client)} ${paragraph.text}` }
          : paragraph,
      );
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
