/**
 * Chooses between the two tests that a configuration can have: that of the service, and that of its
 * lock under the key `lock-test`.
 */
import { UsageError } from '../../model/errors.ts';
import { SERVICE_FLAGS } from '../../model/options/table.ts';
import type { Scenario } from '../../model/scenario.ts';
import { readRecipe } from '../../run/conductor/recipe.ts';
import { say } from '../output/output.ts';
import { readLastCommand, storedRunFolder } from '../stored-runs/last-command.ts';
import { LOCK_TEST } from './configuration-keys.ts';
import {
  type Configuration,
  configuredKeys,
  readConfiguration,
  readLockTest,
} from './read-configuration.ts';

interface Typed extends Configuration {
  readonly isLastFailed?: true | undefined;
}

/** With any of these keys, the file says how to drive the service. */
const DRIVING_KEYS = ['request', 'requests', 'client', 'load'];

/** These options name another program, or apply only to a service. */
const NOT_OF_LOCK_TEST = [
  ...SERVICE_FLAGS,
  ...(['record', 'recheck', 'process', 'service', 'stack', 'lock'] as const),
];

const repeatedCommandOf = (
  replay: string | undefined,
  isLastFailed = false,
): readonly string[] | undefined => {
  if (replay !== undefined) {
    const source = readRecipe(storedRunFolder(replay)).customLock?.source;
    return source?.kind === 'program' ? source.command : [];
  }
  if (!isLastFailed) return undefined;
  const { command, options } = readLastCommand();
  return options.replay === undefined ? command : repeatedCommandOf(options.replay);
};

/**
 * The part of the configuration that applies to the typed options.
 * @throws UsageError for a mistake in that part, or if the file has no such part
 */
export const configurationFor = (
  { flags, command, isLastFailed }: Typed,
  scenarios: readonly Scenario[],
): Configuration => {
  const { subject } = flags;
  const lockTest = subject === 'service' ? undefined : readLockTest(scenarios);
  if (subject === 'lock') {
    if (lockTest) return lockTest;
    throw new UsageError(`--subject lock: the configuration has no key ${LOCK_TEST}`, {
      hint: 'Leave out --subject.',
    });
  }
  if (!lockTest) return readConfiguration(scenarios);
  const repeated = repeatedCommandOf(flags.replay, isLastFailed);
  if (repeated) {
    return repeated.join(' ') === lockTest.command.join(' ')
      ? lockTest
      : readConfiguration(scenarios);
  }
  const isForService =
    command.length > 0 ||
    NOT_OF_LOCK_TEST.some((name) => flags[name] !== undefined) ||
    configuredKeys().some((key) => DRIVING_KEYS.includes(key));
  if (isForService) return readConfiguration(scenarios);
  say(
    'Testing your lock, since your service has no request yet. To test the service, give it one, or add --subject service.',
  );
  return lockTest;
};
