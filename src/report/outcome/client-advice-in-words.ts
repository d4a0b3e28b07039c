/** Words the advice on each client. Failovers with the same remedy share one paragraph. */

import { CLIENT_NEEDS } from '../../model/clients/client-needs.ts';
import type { Settings } from '../../model/clients/remedy.ts';
import { releasesInWords } from '../../model/clients/versions.ts';
import { FAILOVERS } from '../../model/failovers.ts';
import { grouped } from '../../model/grouped.ts';
import type { RecognisedClient, RecoveryAdvice } from '../../model/stored/recovery-advice.ts';
import type { RunResult } from '../../model/verdict.ts';
import {
  type AdviceOnFailover,
  type AdviceParagraph,
  adviceIn,
  instructionsOf,
  leadingFirst,
  misfitInWords,
  type SomeAdvice,
  whenInWords,
} from './advice-paragraph.ts';
import {
  isMendedByKeepalives,
  keepaliveParagraphsOf,
  type Vanishing,
} from './keepalives-in-words.ts';
import { recoveriesIn } from './recovery-in-words.ts';

export const ADVICE_TITLE = 'What to change';

const needsInWords = (advice: readonly AdviceOnFailover[]): string =>
  [...grouped(advice, ({ need }) => need)]
    .map(([need, alike]) => `If ${whenInWords(alike)}, the client must ${CLIENT_NEEDS[need]}.`)
    .join(' ');

const recognitionInWords = (client: RecognisedClient | undefined): string => {
  if (!client) return 'The test has not recognised the client library, so it names no setting.';
  return `The client ${client.isUncertain ? 'may be' : 'is'} ${client.name}: ${client.evidence}.`;
};

const measuredWhenInWords = (alike: SomeAdvice): string => {
  const measured = alike.filter(({ measuredIn }) => !measuredIn);
  if (measured.length === alike.length) return whenInWords(alike);
  const when = measured.length > 0 ? whenInWords(measured) : FAILOVERS.frozen;
  return `${when}. We have not measured them on a host that vanishes, which is just as silent`;
};

const settingsParagraphOf = (
  alike: SomeAdvice,
  measured: string,
  settings: Settings,
): AdviceParagraph => {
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
    `With these ${what}, ${measured} recovers in our benchmark if ${measuredWhenInWords(alike)}.`,
    ...instructionsOf(alike, settings),
  ];
  return { text: sentences.filter(Boolean).join(' '), settings };
};

/** @param alike all have the same client and remedy */
const paragraphOf = (alike: SomeAdvice): AdviceParagraph => {
  const [{ client, remedy, olderVersions }] = alike;
  const needs = needsInWords(alike);
  if (!client) return { text: needs };
  const withoutLines = {
    text: `${needs} We have measured no settings of ${client.name} that fix this.`,
  };
  if (remedy.kind === 'unmeasured') {
    return alike.every(isMendedByKeepalives) ? { text: needs } : withoutLines;
  }
  if (remedy.kind === 'unfit') return { text: `${needs} ${misfitInWords(remedy, alike[0])}` };
  const measured = `${client.name} ${remedy.version}`;
  switch (remedy.kind) {
    case 'settings':
      return settingsParagraphOf(alike, measured, remedy);
    case 'defaults-recover':
      // An upgrade of the wrong library could break the right one.
      if (!olderVersions || client.isUncertain) return withoutLines;
      return {
        text: `${needs} In our benchmark, ${measured} recovers from this with its defaults. You have ${releasesInWords(olderVersions)}, so try an upgrade. Also check your own options, and how your code handles errors.`,
      };
    default:
      return {
        text: `${needs} No setting that our benchmark tried has fixed this for ${measured}. Make sure that an instance is restarted if it exits, or if it can no longer write to the server.`,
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

const clientParagraphsOf = (
  runs: readonly RunResult[],
  vanishing: Vanishing,
): AdviceParagraph[] => {
  const advice = recoveriesIn(runs).flatMap(adviceIn);
  return [...grouped(advice, ({ client }) => client?.name).values()].flatMap((ofClient) => {
    const { client } = ofClient.find((entry) => !entry.client?.isUncertain) ?? ofClient[0];
    const byRemedy = grouped(withFullestSettings(ofClient), ({ remedy }) => JSON.stringify(remedy));
    const paragraphs = [
      ...[...byRemedy.values()].map(paragraphOf),
      ...keepaliveParagraphsOf(ofClient, vanishing),
    ];
    return leadingFirst(paragraphs).map((paragraph, at) =>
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

export const adviceParagraphsOf = (
  runs: readonly RunResult[],
  vanishing?: Vanishing,
): AdviceParagraph[] => [...clientParagraphsOf(runs, vanishing), ...latenessParagraphsOf(runs)];
