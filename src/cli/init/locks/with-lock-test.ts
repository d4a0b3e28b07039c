/** Joins the test of a lock with that of the service, in the file and in the message. */
import { posix } from 'node:path';
import { LOCK_TEST } from '../../configuration/configuration-keys.ts';
import {
  configurationText,
  FILE,
  hasClient,
  heading,
  type Proposal,
  proposalInWords,
  settingText,
  stepsInWords,
} from '../proposal.ts';
import type { LockTest } from './lock-test.ts';

export interface Written {
  /** The text of each new file, by its path. */
  readonly files: Readonly<Record<string, string>>;
  readonly message: string;
}

const SECTION_HEADING = `# The test of your lock, which takes none of the options above. It runs until your service
# has a request or a client. \`--subject lock\` and \`--subject service\` choose a test at any time.
${LOCK_TEST}:
`;

const filesOf = ({ folder, files }: LockTest) =>
  Object.fromEntries(Object.entries(files).map(([name, text]) => [posix.join(folder, name), text]));

const nextStepOf = ({ canFailOver }: LockTest, options: string): string => {
  const test = `pauses, restarts and other faults, which takes some minutes:\n\n  npx redlock-chaos test${options}\n`;
  if (!canFailOver) return `test the lock under ${test}`;
  return `test the lock in a failover:\n\n  npx redlock-chaos run --scenario failover${options}\n\nOr test it under ${test}`;
};

export const lockTestAlone = (lockTest: LockTest): Written => {
  const { settings, findings, todo } = lockTest;
  return {
    files: { ...filesOf(lockTest), [FILE]: [heading(), ...settings.map(settingText)].join('\n') },
    message: `${findings.join('\n')}\n\nWrote ${FILE}. ${stepsInWords(todo, nextStepOf(lockTest, ''))}`,
  };
};

export const lockTestBeside = (service: Proposal, lockTest: LockTest): Written => {
  const { settings, findings, todo } = lockTest;
  const section = settings
    .map(settingText)
    .join('')
    .replace(/^(?=.)/gm, '  ');
  const lockSteps = stepsInWords(
    todo,
    nextStepOf(lockTest, hasClient(service) ? ' --subject lock' : ''),
  );
  const serviceOptions = service.isOnlyWorker ? ' --subject service' : '';
  const note =
    hasClient(service) || service.isOnlyWorker
      ? ''
      : '\nOnce your service has a request, the commands test the service. Add --subject lock to test the lock again.\n';
  return {
    files: {
      ...filesOf(lockTest),
      [FILE]: `${configurationText(service)}\n${SECTION_HEADING}${section}`,
    },
    message: [
      'Your project gets two tests: one of its lock, and one of its service.\n',
      `1. The lock\n\n${findings.join('\n')}\n\n${lockSteps}`,
      `2. The service\n\n${proposalInWords(service, serviceOptions)}${note}`,
    ].join('\n'),
  };
};
