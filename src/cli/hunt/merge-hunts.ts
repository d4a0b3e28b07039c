/**
 * Joins the documents of `hunt --shard i/n --json` into one answer, for the command `merge`. Their
 * figures are added up, and a bug that several parts have found is listed once.
 */

import { z } from 'zod';
import { combineExitCodes } from '../../judge/verdict/exit-code.ts';
import { EXIT, UsageError } from '../../model/errors.ts';
import { firstIssue } from '../../model/first-issue.ts';
import { grouped } from '../../model/grouped.ts';
import { isRecord } from '../../model/is-record.ts';
import { list, plural } from '../../model/phrases.ts';
import { optionDifference } from '../../model/shard.ts';
import { styleOf, type TerminalOptions } from '../../report/text/style.ts';
import { wrap } from '../../report/text/wrap.ts';
import { noFindInWords, sweepInWords } from './hunt-report.ts';

const count = z.number().int().nonnegative();
// Of the planned `trials`, `tried` have an answer.
const stageSchema = z.object({ trials: count, tried: count });
const partSchema = z.object({
  huntPart: z.object({
    index: count,
    total: count,
    lock: z.string(),
    topology: z.string(),
    options: z.record(z.string(), z.string()).default({}),
    exitCode: count,
  }),
  // The number of runs with random faults.
  runs: count,
  // `requests` counts the lock's queries that got faults, and `leftOut` counts its other queries.
  sweep: stageSchema
    .extend({ requests: count, leftOut: count.optional(), further: stageSchema })
    .optional(),
  // `breach` names the exact bug, if it is known, and `cause` is broader.
  finds: z.array(
    z.object({
      cause: z.string(),
      breach: z.object({ name: z.string() }).optional(),
      sentence: z.string(),
      file: z.string(),
      command: z.string(),
    }),
  ),
});

type HuntPart = z.output<typeof partSchema>;

export const isHuntPart = (document: unknown): boolean =>
  isRecord(document) && 'huntPart' in document;

/** @throws UsageError naming a file that does not belong to the others */
const partsIn = (documents: ReadonlyMap<string, unknown>): HuntPart[] => {
  const parts = new Map<number, HuntPart>();
  for (const [file, document] of documents) {
    const { data, error } = partSchema.safeParse(document);
    if (error) {
      throw new UsageError(`${file}: ${firstIssue(error, 'the file')}`, {
        hint: 'Give what `hunt --shard 1/4 --json` prints.',
      });
    }
    const [first = data] = parts.values();
    const isOfAnotherHunt = (['total', 'lock', 'topology'] as const).some(
      (field) => first.huntPart[field] !== data.huntPart[field],
    );
    const difference = optionDifference(data.huntPart.options, first.huntPart.options);
    if (isOfAnotherHunt || difference) {
      throw new UsageError(
        `${file}: a part of another hunt${difference ? `: ${difference}` : ''}`,
        {
          hint: 'All parts need the same lock, servers, options and number of parts.',
        },
      );
    }
    if (parts.has(data.huntPart.index)) {
      throw new UsageError(`${file}: part ${data.huntPart.index} is there twice`);
    }
    parts.set(data.huntPart.index, data);
  }
  return [...parts.values()].toSorted(
    (first, second) => first.huntPart.index - second.huntPart.index,
  );
};

/** @param documents the parsed JSON of each part, by the name of its file */
export const mergeHunts = (
  documents: ReadonlyMap<string, unknown>,
  options: TerminalOptions,
): { text: string; exitCode: number } => {
  const parts = partsIn(documents);
  const style = styleOf(options);
  const sum = (figure: (part: HuntPart) => number | undefined): number =>
    parts.reduce((all, part) => all + (figure(part) ?? 0), 0);
  const partNumbers = Array.from(
    { length: parts[0]?.huntPart.total ?? 0 },
    (_, index) => index + 1,
  );
  const missing = partNumbers.filter(
    (number) => !parts.some(({ huntPart }) => huntPart.index === number),
  );
  const finds = grouped(
    parts.flatMap(({ finds, huntPart }) =>
      finds.map((find) => ({ ...find, part: huntPart.index })),
    ),
    ({ breach, cause }) => breach?.name ?? cause,
  );
  const exitCode = combineExitCodes([
    ...parts.map(({ huntPart }) => huntPart.exitCode),
    ...(missing.length > 0 ? [EXIT.infrastructure] : []),
  ]);
  // All parts see the same queries, and share out the trials. So only the trials are added up.
  const sweep = {
    requests: Math.max(...parts.map(({ sweep }) => sweep?.requests ?? 0)),
    leftOut: Math.max(...parts.map(({ sweep }) => sweep?.leftOut ?? 0)),
    single: { trials: sum(({ sweep }) => sweep?.trials), tried: sum(({ sweep }) => sweep?.tried) },
    further: {
      trials: sum(({ sweep }) => sweep?.further.trials),
      tried: sum(({ sweep }) => sweep?.further.tried),
    },
  };
  const outcomeWithoutFind = exitCode === EXIT.asExpected ? noFindInWords(sweep) : 'No answer';
  const outcome = finds.size > 0 ? plural(finds.size, 'find') : outcomeWithoutFind;
  const randomRuns = sum(({ runs }) => runs);
  const summary = [
    `${outcome} in ${plural(parts.length, 'part')}.`,
    missing.length > 0
      ? `Missing: part ${list(missing.map(String))} of ${partNumbers.length}.`
      : sweepInWords(sweep),
    `The parts made ${plural(randomRuns, 'random run')}.`,
  ];
  // If several parts have found a bug, the description comes from the first of them.
  const lines = [...finds].flatMap(([name, [{ sentence, file, command, part }]]) => [
    ` ${style.red(style.fail)} ${style.text(`${name}: ${sentence}`)}`,
    `   Scenario  ${style.text(file)}, written by part ${part}`,
    `   Again     ${style.text(command)}`,
    '',
  ]);
  return {
    text: `${[...lines, ...wrap(summary.join(' '), style.width, ' ')].join('\n')}\n`,
    exitCode,
  };
};
