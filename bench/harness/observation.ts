/** Reduces the JSON of `run` and `hunt` to what the tables need. */
import { z } from 'zod';

export interface Find {
  /** The name of a breach, of a precaution, or of another cause. */
  readonly cause: string;
  /** A built-in scenario, or the file that a hunt wrote. */
  readonly scenario: string;
  /** Milliseconds from the start of a hunt. */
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
  readonly sweep?: z.output<typeof huntSchema>['sweep'];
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

const huntSchema = z.object({
  runs: z.number(),
  judged: z.number(),
  finds: z.array(z.object({ cause: z.string(), breach: breachSchema, file: z.string(), after: z.number().optional() })),
  sweep: z.object({ requests: z.number(), trials: z.number(), tried: z.number(), took: z.number().optional() }).optional(),
});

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
