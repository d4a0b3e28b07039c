/**
 * `redlock-chaos init` without an argument: looks at the project in the working folder, and writes
 * a `redlock-chaos.yaml` for it, and a program for its lock. What it cannot find out, it leaves as
 * a blank to fill in. Nothing of the project is run, and none of its files is changed.
 */

import { existsSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { UsageError } from '../../model/errors.ts';
import { isRecord } from '../../model/is-record.ts';
import { readJson } from '../../model/user-file.ts';
import { filesInFolder, type ProjectFiles } from '../../testbed/project-files.ts';
import { CONFIGURATION_FILES } from '../configuration/read-configuration.ts';
import { withClient } from './clients/choose-client.ts';
import { projectPaths } from './clients/client-files.ts';
import { languageOf } from './locks/own/find-own-lock.ts';
import { proposeLockTest } from './locks/propose-lock-test.ts';
import { lockTestAlone, lockTestBeside, type Written } from './locks/with-lock-test.ts';
import { configurationText, FILE, proposalInWords } from './proposal.ts';
import { proposeApplication } from './propose-application.ts';
import { hasKnownCommands } from './propose-processes.ts';
import { mayBeService } from './unknown-framework.ts';
import { writeNewFiles } from './write-new-files.ts';

const checkNotConfigured = (): void => {
  const hint =
    'Nothing was written. Run `npx redlock-chaos run --scenario failover`, or move that configuration away and run `init` again.';
  const existing = CONFIGURATION_FILES.find(existsSync);
  if (existing !== undefined) throw new UsageError(`${existing} exists already`, { hint });
  // `readJson` throws for a broken package.json. That is intended, because `test` would refuse the
  // file too.
  const manifest = existsSync('package.json') ? readJson('package.json') : undefined;
  if (isRecord(manifest) && 'redlock-chaos' in manifest) {
    throw new UsageError('package.json has the key redlock-chaos already', { hint });
  }
};

const HOW_TO_NAME_LOCK =
  '\nIf your project has a function that takes a distributed lock, `init --function FILE:NAME` tests that too.\n';

const propose = (
  project: ProjectFiles,
  paths: readonly string[],
  named: string | undefined,
): Written => {
  const service = withClient(proposeApplication(project));
  const lockTest = proposeLockTest(project, paths, named);
  if (!lockTest) {
    const mayHaveLock = paths.some(
      (path) => languageOf(path) && /(?<![bc])lock|mutex/i.test(basename(path)),
    );
    const message = proposalInWords(service) + (mayHaveLock ? HOW_TO_NAME_LOCK : '');
    return { files: { [FILE]: configurationText(service) }, message };
  }
  const isService =
    service.settings.some(({ key }) => key === 'stack') ||
    hasKnownCommands(project) ||
    mayBeService(project.within(dirname(lockTest.folder)));
  return isService ? lockTestBeside(service, lockTest) : lockTestAlone(lockTest);
};

/**
 * Writes the configuration.
 * @param lockFunction the value of `--function`
 * @returns the text for the user
 * @throws UsageError if there is one already, or the folder is empty
 */
export const initProject = (lockFunction?: string): string => {
  checkNotConfigured();
  // A file here would only stand in the way of a starter.
  const paths = projectPaths();
  const project = filesInFolder('.');
  if (paths.length === 0 && !hasKnownCommands(project)) {
    throw new UsageError('this folder has no project', {
      hint: "Run `init` in your project's folder, or get an example with `npx redlock-chaos init checkout`.",
    });
  }
  const { files, message } = propose(project, paths, lockFunction);
  writeNewFiles(Object.entries(files).map(([path, content]) => ({ path, content })));
  return message;
};
