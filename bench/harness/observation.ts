/** Reduces the output of `test`, `run` and `hunt` to what the tables need. */
import { z } from 'zod';

export interface Find {
  /** The name of a breach, of a precaution, or of another cause. */
  readonly cause: string;
  /** A built-in scenario, or the file that a hunt wrote. */
  readonly scenario: string;
  /** Milliseconds from the start of `test` or `hunt` to its first report. */
  readonly after?: number | undefined;
}

export interface ScenarioRun {
  readonly scenario: string;
  readonly verdict: string;
  /** It failed as the built-in lock on these servers does. */
  readonly isLimit: boolean;
}

export interface Observation {
  readonly finds: readonly Find[];
  /** Of `run`. */
  readonly scenarios?: readonly ScenarioRun[];
  /** Of `hunt`. */
  readonly runs?: number;
  /** Of `test` and `hunt`. */
  readonly sweep?: z.output<typeof sweepSchema> | undefined;
}

const breachSchema = z.object({ name: z.string() }).optional();

const runSchema = z.object({
  failure: z.string().optional(),
  runs: z.array(
    z.object({
      scenario: z.string(),
      verdict: z.string(),
      mistakes: z.array(z.string()).optional(),
      precaution: z.string().optional(),
      checks: z.array(z.object({ findings: z.array(z.object({ breach: breachSchema })).default([]) })),
    }),
  ),
});

const sweepSchema = z.object({ requests: z.number(), trials: z.number(), tried: z.number(), took: z.number().optional() });

const huntSchema = z.object({
  runs: z.number(),
  judged: z.number(),
  finds: z.array(z.object({ cause: z.string(), breach: breachSchema, file: z.string(), after: z.number().optional() })),
  sweep: sweepSchema.optional(),
});

const groupSchema = z.array(
  z.object({ name: z.string().optional(), causeUnknown: z.boolean().optional(), scenarios: z.array(z.string()) }),
);

const testSchema = z.object({
  failure: z.string().optional(),
  runs: z.array(z.unknown()),
  groups: z.object({ bugs: groupSchema, precautions: groupSchema }),
  test: z.object({ sweep: sweepSchema }),
});

const ANNOUNCEMENT = /Bug after <?([\d.]+) (m?s): .* \(([\w:-]+)\)\.$/gm;

/** The bugs that `test` has announced so far. */
export const announcedIn = (progress: string): Omit<Find, 'scenario'>[] =>
  [...progress.matchAll(ANNOUNCEMENT)].map(([, time, unit, cause = '']) => ({
    cause,
    after: Math.round(Number(time) * (unit === 's' ? 1000 : 1)),
  }));

/** `wasStopped`: the benchmark has interrupted the command, which the report states as a failure. */
export const observeTest = (document: unknown, progress: string, wasStopped: boolean): Observation => {
  const { failure, runs, groups, test } = testSchema.parse(document);
  if (failure !== undefined && !wasStopped) throw new Error(failure);
  if (runs.length === 0) throw new Error('the test finished no run');
  const announced = announcedIn(progress);
  const finds = [...groups.bugs, ...groups.precautions].map(({ name, causeUnknown, scenarios: [scenario = ''] }) => {
    const cause = name === undefined || causeUnknown ? 'cause unknown' : name;
    return { cause, scenario, after: announced.find((bug) => bug.cause === cause)?.after };
  });
  return { finds, sweep: test.sweep };
};

export const observeRun = (document: unknown): Observation => {
  const { runs, failure } = runSchema.parse(document);
  if (failure !== undefined) throw new Error(failure);
  return {
    finds: runs.flatMap(({ scenario, checks, precaution }) => {
      const breaches = checks.flatMap(({ findings }) => findings.flatMap(({ breach }) => breach?.name ?? []));
      return [...new Set([...breaches, ...(precaution === undefined ? [] : [precaution])])].map((cause) => ({ cause, scenario }));
    }),
    scenarios: runs.map(({ scenario, verdict, mistakes, precaution }) => ({
      scenario,
      verdict,
      isLimit: mistakes?.length === 0 && precaution === undefined,
    })),
  };
};

export const observeHunt = (document: unknown): Observation => {
  const { runs, judged, finds, sweep } = huntSchema.parse(document);
  if (judged === 0 && !sweep?.tried && finds.length === 0) throw new Error('the hunt judged no run');
  return { runs, sweep, finds: finds.map(({ cause, breach, file, after }) => ({ cause: breach?.name ?? cause, scenario: file, after })) };
};
