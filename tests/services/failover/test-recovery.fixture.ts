import { join } from 'node:path';
import { redlockChaos } from '../../../src/cli/command.fixture.ts';
import { failuresIn } from '../../../src/cli/problems.fixture.ts';
import { type FailoverName, failoverNameOf } from '../../../src/model/failovers.ts';
import type { JsonDocument } from '../../../src/report/formats/json.ts';

export const ORDER = ['--request', 'POST /orders'];

/** @param kinds the failovers to play. Default: all of these servers, except the long outage. */
export const testRecovery = async (
  on: string,
  options: readonly string[],
  program: string,
  kinds?: readonly FailoverName[],
) => {
  const only = kinds?.map((kind) => `recovery/${kind}`).join() ?? 'recovery';
  const [file = '', ...form] = program.split(' ');
  const { stdout, stderr, code } = await redlockChaos(
    ...['test', '--json', '--retries', '0', '--infra', 'local', '--on', on, '--only', only],
    ...(kinds ? [] : ['--skip', 'recovery/long-outage']),
    ...[...options, '--', 'node', join(import.meta.dirname, file), ...form],
  );
  const document: JsonDocument = JSON.parse(stdout);
  const { runs } = document;
  const outcomes = runs.map(({ recovery }) => [
    recovery && failoverNameOf(recovery),
    recovery?.outcome,
  ]);
  const texts = runs.map(
    ({ scenario, outcome, failure = '' }) => `${scenario}: ${outcome} ${failure}`,
  );
  return {
    code,
    outcomes: Object.fromEntries(outcomes),
    failures: failuresIn(document),
    story: texts.join('\n'),
    runs,
    stderr,
  };
};
