/** Reads from a run of the data what each of its trials has shown. */

import { join } from 'node:path';
import { HistoryReader } from '../../history/read-history.ts';
import type { CallProfile, RaceLine } from '../../model/data.ts';
import type { Breach } from '../../model/duty.ts';
import type { RunResult } from '../../model/verdict.ts';

export interface CaseOutcome {
  /** `absent`: its request did not come. `open`: it has no answer. */
  readonly result: 'holds' | 'broken' | 'absent' | 'open';
  readonly race?: RaceLine | undefined;
  /** Absent if the invariant failed for another reason than the trial. */
  readonly breach?: Breach | undefined;
}

export interface RunOutcomes {
  /** By name. A trial that was not reached is missing. */
  readonly cases: ReadonlyMap<string, CaseOutcome>;
  readonly profile: CallProfile | undefined;
}

export const outcomesIn = async ({ folder, checks }: RunResult): Promise<RunOutcomes> => {
  const cases = new Map<string, CaseOutcome>();
  const findings = checks.flatMap((check) => check.findings);
  const failed = new Set<string>();
  let profile: CallProfile | undefined;
  const note = (step: string, more: Partial<CaseOutcome>) =>
    cases.set(step, { result: 'open', ...cases.get(step), ...more });
  await new HistoryReader(join(folder, 'history.jsonl')).read((event, line) => {
    if (event.type === 'call-profile') {
      profile = event.profile;
    } else if (event.type === 'race') {
      note(event.step, { race: event });
    } else if (event.type === 'verify' && event.result !== 'holds') {
      failed.add(event.step);
      if (event.result === 'broken') {
        note(event.step, {
          result: 'broken',
          breach: findings.find(({ lines }) => lines.at(-1) === line)?.breach,
        });
      }
    } else if (
      event.type === 'milestone' &&
      event.what !== 'triggered' &&
      !failed.has(event.step)
    ) {
      note(event.step, {
        result: event.what === 'settled' ? 'holds' : event.what === 'missed' ? 'absent' : 'open',
      });
    }
  });
  return { cases, profile };
};
