/**
 * `redlock-chaos init` without an argument: looks at the project in the working folder, and writes
 * a `redlock-chaos.yaml` for it. A compose file that builds the application comes first, then a
 * Procfile, then the usual files of a framework. Nothing of the project is run or changed.
 */
import { existsSync, writeFileSync } from 'node:fs';
import { InfrastructureError, messageOf, UsageError } from '../../model/errors.ts';
import { isRecord } from '../../model/is-record.ts';
import { shellWords } from '../../model/shell-words.ts';
import { readJson } from '../../model/user-file.ts';
import { filesToMerge } from '../../servers/runtime/stack/compose-files.ts';
import { MissingServiceError, NoApplicationError } from '../../servers/runtime/stack/roles.ts';
import { filesInFolder, type ProjectFiles } from '../../testbed/project-files.ts';
import { CONFIGURATION_FILES } from '../configuration/read-configuration.ts';
import { withClient } from './clients/choose-client.ts';
import { findComposeFile } from './find-compose-file.ts';
import { configurationText, type Proposal, proposalInWords } from './proposal.ts';
import { proposeContainers } from './propose-containers.ts';
import { proposeProcesses } from './propose-processes.ts';
import { profilesNoteOf, readComposeProject, unsetNoteOf } from './read-compose-project.ts';

const FILE = 'redlock-chaos.yaml';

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

/** Many teams have only their servers in the compose file, and run the application beside it. */
const proposeBesideCompose = (file: string, files: ProjectFiles): Proposal | undefined => {
  const proposal = proposeProcesses(files);
  const finding = `${file} does not build your application, so the test runs it on this machine.`;
  return proposal && { ...proposal, findings: [finding, ...proposal.findings] };
};

const proposeForCompose = (file: string, files: ProjectFiles): Proposal => {
  // Reading the file in full needs Docker Compose, which we can do without if the text shows that
  // it has only servers.
  const mayHaveApplication = filesToMerge([file]).some((path) =>
    /\b(build|include|extends|redlock-chaos\.role)["']?\s*[:=]/.test(
      files.read(path).replace(/#.*/g, ''),
    ),
  );
  const proposalWithoutCompose = mayHaveApplication ? undefined : proposeBesideCompose(file, files);
  if (proposalWithoutCompose) return proposalWithoutCompose;
  const project = readComposeProject(file);
  const profilesNote = profilesNoteOf(project);
  try {
    const proposal = proposeContainers(project);
    const notes = [profilesNote, unsetNoteOf(project)].filter((note) => note !== undefined);
    return { ...proposal, findings: [...proposal.findings, ...notes] };
  } catch (cause) {
    if (!(cause instanceof UsageError)) throw cause;
    const lacksService = cause instanceof MissingServiceError;
    // The missing service may only be hidden by an inactive Compose profile.
    if (profilesNote && lacksService)
      throw new UsageError(cause.message, { hint: profilesNote, cause });
    const localProposal = cause instanceof NoApplicationError && proposeBesideCompose(file, files);
    if (localProposal) return localProposal;
    if (cause.suggests === undefined) throw cause;
    // The hint proposes an option, and `init` takes none.
    const hint = `${cause.hint} Options go to \`npx redlock-chaos test --stack ${shellWords([file])}\`.`;
    throw new UsageError(cause.message, { hint, cause });
  }
};

/**
 * Writes the configuration.
 * @returns the text for the user
 * @throws UsageError if there is one already, or nothing to test
 */
export const initProject = (): string => {
  const files = filesInFolder('.');
  checkNotConfigured();
  const composeFile = findComposeFile();
  const application = composeFile ? proposeForCompose(composeFile, files) : proposeProcesses(files);
  if (application === undefined) {
    throw new UsageError(
      'found no compose file, no Procfile, and no application in Django, Rails, Spring Boot or Node.js here',
      {
        hint: "Run `init` in your project's folder, or get an example with `init compose`. Any other application can be tested without `init`, as the examples of `test --help` show.",
      },
    );
  }
  const proposal = withClient(application);
  try {
    writeFileSync(FILE, configurationText(proposal), { flag: 'wx' });
  } catch (cause) {
    throw new InfrastructureError(`cannot write ${FILE}: ${messageOf(cause)}`, { cause });
  }
  return proposalInWords(proposal, FILE);
};
