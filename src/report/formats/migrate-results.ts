/**
 * Brings stored results of version 1 to the present version: a JSON report, `last.json`, or the
 * `result.json` of one run. Many releases wrote version 1, and they stored several facts only as
 * sentences. The patterns here must go on matching that wording, whatever the product writes today.
 */

import { harmOfWarning, reasonOfUncounted } from '../../history/migrate-history.ts';
import { FAILOVER_IDS, isInterruption } from '../../model/failovers.ts';
import { isRecord } from '../../model/is-record.ts';
import { builtInQuestionsOn } from '../answer/built-in-questions.ts';
import { DOCUMENT_VERSION } from '../report.ts';

/** The file has not been validated yet. If it is damaged, the schema says where. */
// biome-ignore lint/suspicious/noExplicitAny: each release of version 1 had other fields
type Stored = Record<string, any>;

const each = (items: unknown, migrate: (item: Stored) => Stored): unknown =>
  Array.isArray(items) ? items.map((item) => (isRecord(item) ? migrate(item) : item)) : items;

/** Leaves out the fields that are undefined, as the file does. */
const changed = (stored: Stored, changes: Stored): Stored =>
  Object.fromEntries(
    Object.entries({ ...stored, ...changes }).filter(([, value]) => value !== undefined),
  );

/** The code of the first pattern that matches. */
const codeOf = (text: unknown, patterns: Readonly<Record<string, RegExp>>): string | undefined =>
  Object.keys(patterns).find((code) => patterns[code]?.test(String(text)));

const withHarmOfWarning = (breach: Stored | undefined): Stored | undefined => {
  const harm = harmOfWarning(String(breach?.['label']?.title));
  return harm ? { ...breach, label: { ...breach?.['label'], harm } } : breach;
};

const harmOfCaveat = ({ caveat, losesWork, why }: Stored): string | undefined => {
  if (losesWork) return 'lost';
  if (why === 'the servers have lost their data') return 'blocked';
  if (!caveat) return undefined;
  return codeOf(why, {
    'not-done': /^only --delivery at-least/,
    repeated: /^only --delivery at-most/,
  });
};

const migratedFinding = (finding: Stored): Stored =>
  changed(finding, {
    losesWork: undefined,
    harm: harmOfCaveat(finding),
    notice: withHarmOfWarning(finding['notice']),
    isSeenOnce: finding['notice'] && !/^Warning/.test(finding['text']) ? true : undefined,
  });

const migratedInstance = (instance: Stored): Stored => {
  const [part] = instance['stoppedParts'] ?? [];
  const stoppedWork = instance['stoppedWork'] ?? (part && `${part} has stopped`);
  const harm = codeOf(stoppedWork, { hanging: / hang$/, 'partly-stuck': /^(?:some|its) requests/ });
  return changed(instance, { stoppedWork, harm });
};

const NAMES_AND_FIGURES = /^.*?(?= crashed)| with ".*"|\d+|s\b/g;

/** The lines of settings were stored although the project was too old for them. */
const migratedAdvice = (advice: Stored): Stored => {
  const { client, remedy, olderVersions } = advice;
  if (remedy?.kind !== 'settings' || !olderVersions || !client) return advice;
  const { since = { [client.name]: remedy.version } } = remedy;
  return { ...advice, remedy: { kind: 'unfit', reason: 'version', since } };
};

const migratedRecovery = (recovery: Stored): Stored => {
  const { outcome, text, clientAdvice, work } = recovery;
  // Before there were remarks, only a crash gave a recovered run its advice.
  const remarks =
    recovery['remarks'] ?? (clientAdvice && outcome === 'recovered' ? [text] : undefined);
  return changed(recovery, {
    instances: each(recovery['instances'], migratedInstance),
    clientAdvice: each(clientAdvice, migratedAdvice),
    remarks: remarks?.map((clause: string) => ({
      kind: clause.replaceAll(NAMES_AND_FIGURES, '').trim(),
      text: clause,
    })),
    work: work?.kind === 'uncounted' ? { ...work, reason: reasonOfUncounted(work.why) } : work,
  });
};

const guessedSubject = ({ checks, witness }: Stored): string => {
  const names: string[] = checks?.map?.(({ name }: Stored) => name) ?? [];
  if (names.join() === 'data') return 'service';
  if (names.includes('once-per')) return 'scheduler';
  if (names.includes('delivery')) return 'worker';
  return witness ? 'application-with-lock' : 'lock';
};

const migratedRun = (run: Stored): Stored => {
  const { question, mild } =
    builtInQuestionsOn([run['topology']]).find(({ scenario }) => scenario === run['scenario']) ??
    {};
  return changed(run, {
    subject: run['subject'] ?? guessedSubject(run),
    asked: run['asked'] ?? (question && changed({ question }, { mild })),
    checks: each(run['checks'], (check) => ({
      ...check,
      findings: each(check['findings'], migratedFinding),
    })),
    recovery: run['recovery'] && migratedRecovery(run['recovery']),
  });
};

const UNTRIED_REASONS = {
  'left-out': /^--(?:only|skip) leaves|add --only recovery/,
  'out-of-time': /raise --for$/,
  failed: /^the test (?:cannot give .* a replica|did not follow the work)/,
};

/** Its parts of `--shard` list no `ofAllParts`, and always shared these kinds. */
const FORMER_FAILOVERS = FAILOVER_IDS.filter((id) => !isInterruption(id) && id !== 'vanished');

const migratedFailovers = (facts: Stored, isPart: boolean): Stored =>
  changed(facts, {
    ofAllParts: facts['ofAllParts'] ?? (isPart ? FORMER_FAILOVERS : undefined),
    untried: each(facts['untried'], ({ cannotOccur, ...untried }) => ({
      ...untried,
      reason:
        codeOf(untried['why'], UNTRIED_REASONS) ?? (cannotOccur ? 'impossible' : 'unsupported'),
    })),
    unconfirmed: each(facts['unconfirmed'], (one) =>
      /^the test ended before/.test(one['why']) ? { ...one, isOutOfTime: true } : one,
    ),
    troubleInChains: each(facts['troubleInChains'], (one) =>
      /had not recovered within/.test(one['text']) ? { ...one, isOnlySlow: true } : one,
    ),
  });

const MOOT = /^no request stores anything on|^the failover does the same harm/;

const NO_LOCK = /^the test saw no lock in the service/;

const migratedData = (data: Stored, scenariosWithBug: readonly string[]): Stored => {
  const hasUnjudged = Object.values(data['faults'] ?? {}).some(
    (fault) => (fault as Stored)['unjudged'],
  );
  // Without a count of them, one unjudged pair of requests made all trials unjudged.
  const areAllUnjudged = !hasUnjudged && data['serial']?.unjudged?.length > 0;
  const migratedFaults = (faults: Record<string, Stored> = {}): Stored =>
    Object.fromEntries(
      Object.entries(faults).map(([name, fault]) => [
        name,
        changed(fault, {
          isMoot: MOOT.test(fault['skipped']) || undefined,
          provedBy: fault['provedBy'] ?? (fault['isBroken'] && scenariosWithBug),
          unjudged: areAllUnjudged ? fault['held'] : fault['unjudged'],
        }),
      ]),
    );
  // `warnings` repeated the notes of each finding.
  const notes = [data['occurrences'] ?? []].flat().flatMap((one) => one?.notes ?? []);
  return changed(data, {
    warnings: data['warnings']?.filter?.((text: string) => !notes.includes(text)),
    showsNoLock: data['showsNoLock'] ?? (NO_LOCK.test(data['withoutLock']) || undefined),
    faults: migratedFaults(data['faults']),
    roles: each(data['roles'], (role) => ({ ...role, faults: migratedFaults(role['faults']) })),
    occurrences: each(data['occurrences'], (one) =>
      one['level'] === 'warning' ? { ...one, breach: withHarmOfWarning(one['breach']) } : one,
    ),
  });
};

const migratedEntry = ({ finding, routes, level, ...entry }: Stored): Stored => ({
  ...entry,
  problem: finding,
  in: routes,
  harm: level ? 'lost' : 'wrong-data',
});

const isOfVersion1 = (content: unknown): content is Stored =>
  isRecord(content) && (content['schema'] ?? 1) === 1;

/** For `result.json`. */
export const migratedResult = (content: unknown): unknown =>
  isOfVersion1(content) ? { ...migratedRun(content), schema: DOCUMENT_VERSION } : content;

/** @param hasWholeRuns false for `last.json`, which only lists the folders of its runs */
export const migratedResults = (content: unknown, hasWholeRuns = true): unknown => {
  if (!isOfVersion1(content)) return content;
  const { runs, skipped, shard, test: { baseline, occasional, ...test } = {} } = content;
  const { data, recovery } = test;
  const withBug = (Array.isArray(runs) ? runs : [])
    .map((run) => String(run?.scenario))
    .filter((scenario) => scenario.startsWith('data/'));
  return changed(content, {
    schema: DOCUMENT_VERSION,
    runs: hasWholeRuns ? each(runs, migratedRun) : runs,
    skipped: each(skipped, (skip) =>
      /^the test did not wait again for the stall/.test(skip['reason'])
        ? { ...skip, hasStalled: true }
        : skip,
    ),
    baseline: baseline && { ...baseline, entries: each(baseline.entries, migratedEntry) },
    occasional,
    test:
      content['test'] &&
      changed(test, {
        data: data && migratedData(data, withBug),
        recovery: recovery && migratedFailovers(recovery, shard !== undefined),
      }),
  });
};
