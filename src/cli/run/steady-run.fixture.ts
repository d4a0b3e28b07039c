/** Runs that go on until their tests have done something to them, however slow the machine is. */
import type { Millis } from '../../model/time.ts';
import { RunningCommand } from '../command.fixture.ts';

/** `trouble` is the YAML that says until when the contenders take turns, with a time limit. */
const steady = (trouble: string): string => `
name: steady
sentence: Contenders take turns.
story: Nothing is done to them.
locks: [single]
stories:
  single:
    workload: { contenders: 3, ttl: 8000, hold: [10, 20], think: [5, 20], retry: [5, 20] }
    steps:
      - { name: trouble, ${trouble}, let: [] }
    recovery: { grants: 2, within: 10000 }
    coverage: { faultsMeetLiveLock: false }
    expect: { kind: any }
`;

const begun = async (
  trouble: string,
  infra: string,
  env: Readonly<Record<string, string>> = {},
  wrapper: readonly string[] = [],
): Promise<RunningCommand> => {
  const words = [
    'run',
    '-s',
    './steady.yaml',
    '-l',
    'single',
    '--infra',
    infra,
    '--retries',
    '0',
    '--json',
  ];
  const command = new RunningCommand(words, env, { 'steady.yaml': steady(trouble) }, wrapper);
  await command.says('(step trouble)');
  return command;
};

/** Starts a run that lasts until one of its contenders dies, and resolves once they are at work. */
export const steadyRun = (
  infra: string,
  env?: Readonly<Record<string, string>>,
  wrapper?: readonly string[],
): Promise<RunningCommand> =>
  begun('when: { on: event, type: death }, limit: 200000', infra, env, wrapper);

/** Starts a run of 150 turns, which take some seconds. `limit` is the time for all of them. */
export const runOfTurns = (
  infra: string,
  limit: Millis = 100_000,
  env?: Readonly<Record<string, string>>,
): Promise<RunningCommand> =>
  begun(`when: { on: event, type: exit, count: 150 }, limit: ${limit}`, infra, env);
