/** Looks for a report's symptom in the JSON document of `test`. */
import { z } from 'zod';
import { incompletenessOf, type Observation, testSchema } from '../../harness/observation.ts';
import type { Report } from './reports.ts';

const recoverySchema = z.object({
  failover: z.string(),
  outcome: z.enum(['recovered', 'stuck', 'unprepared', 'open']),
  text: z.string(),
});

type Recovery = z.output<typeof recoverySchema>;

const documentSchema = z.object({
  answer: testSchema.shape.answer,
  groups: testSchema.shape.groups,
  runs: z.array(z.object({ recovery: recoverySchema.optional() })),
});

type Groups = z.output<typeof documentSchema>['groups'];

export interface Findings extends Readonly<Groups>, Pick<Observation, 'isIncomplete'> {
  readonly hasSymptom: boolean;
  /** How the report's kind of failover ended. Absent if the symptom was the name of a failure. */
  readonly recovery?: Recovery;
}

const EMPTY_DOCUMENT = { groups: { bugs: [], precautions: [] }, runs: [] };

const hasFailed = ({ outcome }: Recovery): boolean =>
  outcome === 'stuck' || outcome === 'unprepared';

/** `stdout` is empty if the test has ended before it could report. */
export const findingsOf = (symptom: Report['symptom'], stdout: string): Findings => {
  const { answer, groups, runs } = documentSchema.parse(
    stdout === '' ? EMPTY_DOCUMENT : JSON.parse(stdout),
  );
  if ('names' in symptom) {
    const hasSymptom = groups.bugs.some(
      ({ name, scenarios }) =>
        symptom.names.some((prefix) => name?.startsWith(prefix)) &&
        (!symptom.scenario || scenarios.includes(symptom.scenario)),
    );
    return { hasSymptom, ...groups, ...incompletenessOf(answer) };
  }
  const { failover } = symptom;
  const tries = runs.flatMap(({ recovery }) => (recovery?.failover === failover ? recovery : []));
  const notTried: Recovery = { failover, outcome: 'open', text: 'not tried' };
  const recovery = tries.find(hasFailed) ?? tries.at(-1) ?? notTried;
  return { hasSymptom: hasFailed(recovery), ...groups, recovery };
};

/** A control whose failover got no answer lacks the symptom too, but proves nothing. */
export const isFreeOfSymptom = ({ hasSymptom, recovery }: Findings): boolean =>
  recovery ? recovery.outcome === 'recovered' : !hasSymptom;
