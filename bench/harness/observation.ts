/** Reduces the output of `test` to what the tables need. */
import { z } from 'zod';

export interface Find {
  /** The name of a breach, of a precaution, or of another cause. */
  readonly cause: string;
  readonly scenario: string;
  /** Milliseconds from the start of `test` to its first report. */
  readonly after?: number | undefined;
}

export interface Observation {
  readonly finds: readonly Find[];
  /** The scenarios that show each bug, missing precaution and limit. */
  readonly problems?: Readonly<Record<string, readonly string[]>>;
  /** The hashes of the lock's Lua scripts. */
  readonly scripts?: readonly string[];
  /** The outcome of each question, by its id. */
  readonly answers?: Readonly<Record<string, string>>;
  /** The outcome of two requests at once. Only a test of the data has it. */
  readonly races?: 'bug' | 'survives' | 'not-tested';
  readonly sweep?: z.output<typeof sweepSchema>;
  /** The test has left a question open. Its exit code does not say so if a limit fails it too. */
  readonly isIncomplete?: true;
}

const sweepSchema = z.object({
  requests: z.number(),
  trials: z.number(),
  tried: z.number(),
  took: z.number().optional(),
});

const racesSchema = z.object({
  trials: z.number(),
  held: z.number(),
  isBroken: z.boolean().optional(),
});

const outcomeOfRaces = ({ trials, held, isBroken }: z.output<typeof racesSchema>) => {
  if (isBroken) return 'bug';
  return trials > 0 && held === trials ? 'survives' : 'not-tested';
};

const groupSchema = z.array(
  z.object({
    name: z.string().optional(),
    causeUnknown: z.boolean().optional(),
    scenarios: z.array(z.string()),
  }),
);

const answerSchema = z.object({ problems: z.array(z.object({ state: z.string() })) });

export const incompletenessOf = (
  answer: z.output<typeof answerSchema> | undefined,
): Pick<Observation, 'isIncomplete'> =>
  answer?.problems.some(({ state }) => state === 'open') ? { isIncomplete: true } : {};

export const testSchema = z.object({
  answer: answerSchema.optional(),
  failure: z.string().optional(),
  runs: z.array(z.object({ scripts: z.array(z.string()).default([]) })),
  groups: z.object({
    bugs: groupSchema,
    precautions: groupSchema,
    limits: groupSchema.optional(),
  }),
  questions: z.array(z.object({ id: z.string(), outcome: z.string() })).default([]),
  test: z.object({
    sweep: sweepSchema,
    data: z.object({ faults: z.object({ race: racesSchema.optional() }) }).optional(),
  }),
});

const ANNOUNCEMENT = /Bug after <?([\d.]+) (m?s): .* \(([\w:-]+)\)\.(?: Its proof|$)/gm;

/** The bugs that `test` has announced so far. */
export const announcedIn = (progress: string): Omit<Find, 'scenario'>[] =>
  [...progress.matchAll(ANNOUNCEMENT)].map(([, time, unit, cause = '']) => ({
    cause,
    after: Math.round(Number(time) * (unit === 's' ? 1000 : 1)),
  }));

/**
 * `wasStopped`: the benchmark has interrupted the command, which the report states as a failure.
 */
export const observeTest = (
  document: unknown,
  progress: string,
  wasStopped: boolean,
): Observation => {
  const { answer, failure, runs, groups, questions, test } = testSchema.parse(document);
  if (failure !== undefined && !wasStopped) throw new Error(failure);
  if (runs.length === 0) throw new Error('the test finished no run');
  const announced = announcedIn(progress);
  const finds = [...groups.bugs, ...groups.precautions].map(
    ({ name, causeUnknown, scenarios: [scenario = ''] }) => {
      const cause = name === undefined || causeUnknown ? 'cause unknown' : name;
      return { cause, scenario, after: announced.find((bug) => bug.cause === cause)?.after };
    },
  );
  const races = test.data?.faults.race;
  return {
    finds,
    problems: Object.fromEntries(
      [...groups.bugs, ...groups.precautions, ...(groups.limits ?? [])].map(
        ({ name, scenarios }) => [name, scenarios],
      ),
    ),
    scripts: [...new Set(runs.flatMap(({ scripts }) => scripts))].sort(),
    answers: Object.fromEntries(questions.map(({ id, outcome }) => [id, outcome])),
    ...(races && { races: outcomeOfRaces(races) }),
    sweep: test.sweep,
    ...incompletenessOf(answer),
  };
};
