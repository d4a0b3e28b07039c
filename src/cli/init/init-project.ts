/**
 * `redlock-chaos init` without an argument: looks at the project in the working folder, and writes
 * a `redlock-chaos.yaml` for it. What it cannot find out, it leaves as a blank to fill in.
 * Nothing of the project is run, and none of its files is changed.
 */
import { existsSync, writeFileSync } from 'node:fs';
import { InfrastructureError, messageOf, UsageError } from '../../model/errors.ts';
import { isRecord } from '../../model/is-record.ts';
import { readJson } from '../../model/user-file.ts';
import { filesInFolder } from '../../testbed/project-files.ts';
import { CONFIGURATION_FILES } from '../configuration/read-configuration.ts';
import { withClient } from './clients/choose-client.ts';
import { projectPaths } from './clients/client-files.ts';
import { configurationText, FILE, proposalInWords } from './proposal.ts';
import { proposeApplication } from './propose-application.ts';

const checkNotConfigured = (): void => {
  const hint =
    'Nothing was written. Run `npx redlock-chaos test`, or move that configuration away and run `init` again.';
  const existing = CONFIGURATION_FILES.find(existsSync);
  if (existing !== undefined) throw new UsageError(`${existing} exists already`, { hint });
  // `readJson` throws for a broken package.json. That is intended, because `test` would refuse the
  // file too.
  const manifest = existsSync('package.json') ? readJson('package.json') : undefined;
  if (isRecord(manifest) && 'redlock-chaos' in manifest) {
    throw new UsageError('package.json has the key redlock-chaos already', { hint });
  }
};

/**
 * Writes the configuration.
 * @returns the text for the user
 * @throws UsageError if there is one already, or the folder is empty
 */
export const initProject = (): string => {
  checkNotConfigured();
  // A file here would only stand in the way of a starter.
  if (projectPaths().length === 0) {
    throw new UsageError('this folder has no project', {
      hint: "Run `init` in your project's folder, or get an example with `init checkout`.",
    });
  }
  const proposal = withClient(proposeApplication(filesInFolder('.')));
  try {
    writeFileSync(FILE, configurationText(proposal), { flag: 'wx' });
  } catch (cause) {
    throw new InfrastructureError(`cannot write ${FILE}: ${messageOf(cause)}`, { cause });
  }
  return proposalInWords(proposal);
};
