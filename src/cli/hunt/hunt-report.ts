/** What a hunt says: its progress, each find, and a summary. */
import type { Find } from '../../hunt/investigate.ts';
import type { NearestCall } from '../../hunt/nearest-call.ts';
import type { Tally } from '../../hunt/tally.ts';
import { duration, plural } from '../../model/phrases.ts';
import { styleOf, type TerminalOptions } from '../../report/text/style.ts';
import { wrap } from '../../report/text/wrap.ts';

const nearestInWords = ({ apart, servers }: NearestCall): string =>
  [
    ...(apart === undefined ? [] : [`two holders ${duration(apart)} apart`]),
    ...(servers === undefined ? [] : [`a holder's key on only ${plural(servers, 'server')}`]),
  ].join('; ');

/** `known`: how many combinations a hunt can draw here. */
export const progressInWords = ({ runs, tried, nearest }: Tally, known: number): string =>
  [plural(runs, 'run'), `${tried.length} of ${known} combinations tried`, nearestInWords(nearest)].filter(Boolean).join(', ');

export const rateInWords = ({ count, runs, survivor }: Find): string =>
  `It happened in ${count} of ${plural(runs, 'run')}${survivor === undefined ? '' : `, and not with the built-in lock ${survivor}`}.`;

/** A find, and where it was written. */
export interface WrittenFind extends Find {
  readonly file: string;
  /** The command that runs the file. */
  readonly command: string;
  /** The folder of its run, from the working folder. */
  readonly folder: string;
}

export const findInWords = (find: WrittenFind, options: TerminalOptions): string => {
  const { cause, story, file, command, folder, isRepeatable, isShrunk } = find;
  const style = styleOf(options);
  const size = `${plural(story.steps.length, 'step')}, ${plural(story.workload.contenders, 'contender')}`;
  return [
    ` ${style.red(style.fail)} ${cause.name}: ${cause.sentence}`,
    `   ${rateInWords(find)}${isShrunk ? '' : isRepeatable ? ' Shrinking was cut short.' : ' It is not shrunk.'}`,
    ...(cause.name === 'standstill'
      ? [`   The lease was ${duration(story.workload.ttl)}. If the lock's timeouts are that long, hunt with a longer --ttl.`]
      : []),
    `   Scenario  ${style.text(file)}   ${size}`,
    `   Again     ${style.text(command)}`,
    `   ${isShrunk ? 'Report    npx redlock-chaos report' : 'Shrink    npx redlock-chaos shrink'} ${style.text(folder)}`,
    '\n',
  ].join('\n');
};

export interface HuntSummary {
  readonly seed: string;
  readonly tally: Tally;
  readonly known: number;
  readonly finds: readonly WrittenFind[];
}

export const summaryInWords = ({ seed, tally, known, finds }: HuntSummary, options: TerminalOptions): string => {
  const { runs, judged, shared, unconfirmed, tried, nearest, doubt } = tally;
  const style = styleOf(options);
  const outcome = finds.length > 0 ? plural(finds.length, 'find') : judged > 0 ? 'Nothing found' : 'No answer';
  const sentences = [
    `${outcome} in ${plural(runs, 'run')} with seed ${seed}. They tried ${tried.length} of ${known} combinations of moment, fault and duration.`,
    finds.length === 0 && nearestInWords(nearest) && `Nearest call in a safe run: ${nearestInWords(nearest)}.`,
    shared > 0 &&
      `In ${plural(shared, 'run')} the lock failed as the built-in lock of its kind does, such as with a holder that is stopped past its lease. --any-failure shows such a run.`,
    unconfirmed > 0 && `${plural(unconfirmed, 'failure')} that a busy machine can cause could not be repeated.`,
    judged < runs && `${plural(runs - judged, 'run')} proved nothing. The last reason: ${doubt}`,
    runs === 0 && 'It ended before its first run did.',
    finds.length === 0 &&
      judged > 0 &&
      'A hunt cannot prove that a lock is safe, and leaves Redis failovers and lost disks to `run`. To go on, add --resume.',
  ];
  return `${sentences.flatMap((sentence) => (sentence ? wrap(style.text(sentence), style.width, ' ') : [])).join('\n')}\n`;
};

/** For `--json`. */
export const findAsData = ({ cause, file, command, folder, story, count, runs, isShrunk }: WrittenFind): object => ({
  cause: cause.name,
  file,
  command,
  folder,
  steps: story.steps.length,
  contenders: story.workload.contenders,
  count,
  runs,
  shrunk: isShrunk,
});

export const summaryAsData = ({
  seed,
  tally: { runs, judged, shared, unconfirmed, tried, nearest },
  known,
  finds,
}: HuntSummary): object => ({
  seed,
  runs,
  judged,
  shared,
  unconfirmed,
  tried: tried.length,
  known,
  nearest,
  finds: finds.map(findAsData),
});
