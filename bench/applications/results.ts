/** `results.jsonl`: a line for each scorecard, with what produced it. */
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { z } from 'zod';
import { QUESTION_IDS } from '../../src/model/question.ts';
import { OUTCOMES } from '../../src/report/scorecard/answers.ts';

const answersSchema = z.partialRecord(z.enum(QUESTION_IDS), z.enum(OUTCOMES));

const resultSchema = z.object({
  application: z.string(),
  hasMistake: z.boolean(),
  /** The commit of redlock-chaos. */
  build: z.string(),
  date: z.string(),
  cores: z.number(),
  /** How many commands may have run at once. */
  parallel: z.number(),
  /** The machine's load average in the command's last minute. */
  load: z.number(),
  /** Milliseconds. */
  took: z.number(),
  /** Empty if the command gave no scorecard. */
  answers: answersSchema,
});

export type Result = z.output<typeof resultSchema>;

const documentSchema = z.object({ questions: z.array(z.object({ id: z.string(), outcome: z.string() })) });

/** `stdout`: of `run --json`. */
export const answersIn = (stdout: string): Result['answers'] => {
  const { questions } = stdout === '' ? { questions: [] } : documentSchema.parse(JSON.parse(stdout));
  return answersSchema.parse(Object.fromEntries(questions.map(({ id, outcome }) => [id, outcome])));
};

export const readResults = (file: string): Result[] =>
  (existsSync(file) ? readFileSync(file, 'utf8').split('\n').filter(Boolean) : []).map((line) => resultSchema.parse(JSON.parse(line)));

export const storeResult = (file: string, result: Result): void => appendFileSync(file, `${JSON.stringify(result)}\n`);
