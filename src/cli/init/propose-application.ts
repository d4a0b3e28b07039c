/**
 * Chooses how the test runs the application. It takes the containers of the compose file if it can
 * use them on this machine. Otherwise it says why not, and proposes local processes.
 */
import { existsSync } from 'node:fs';
import { InfrastructureError, UsageError } from '../../model/errors.ts';
import { shellWords } from '../../model/shell-words.ts';
import { findEndpoint } from '../../servers/runtime/docker/endpoint.ts';
import { filesToMerge } from '../../servers/runtime/stack/compose-files.ts';
import type { Project } from '../../servers/runtime/stack/project.ts';
import { MissingServiceError, NoApplicationError } from '../../servers/runtime/stack/roles.ts';
import type { ProjectFiles } from '../../testbed/project-files.ts';
import { findComposeFile } from './find-compose-file.ts';
import { FILE, type Proposal } from './proposal.ts';
import { proposeContainers } from './propose-containers.ts';
import { hasKnownCommands, proposeProcesses } from './propose-processes.ts';
import { withPublishedApplication } from './published-services.ts';
import {
  profilesNoteOf,
  readComposeProject,
  removeCopies,
  unsetNoteOf,
} from './read-compose-project.ts';

/** The text alone may show that the file has only servers, and that needs no Docker. */
const mayHaveApplication = (file: string, files: ProjectFiles): boolean =>
  filesToMerge([file]).some((path) =>
    /\b(build|include|extends|depends_on|redlock-chaos\.role)["']?\s*[:=]/.test(
      files.read(path).replace(/#.*/g, ''),
    ),
  );

/** `init` connects to nothing, so it trusts that a remote engine is there. */
const checkHasEngine = (file: string): void => {
  const endpoint = findEndpoint();
  if (endpoint.kind !== 'socket' || existsSync(endpoint.path)) return;
  throw new InfrastructureError(
    `${file} needs Docker, and there is no engine at ${endpoint.name}`,
    {
      hint: 'Install or start Docker, or set DOCKER_HOST.',
    },
  );
};

/** An application that the file builds comes before one in a published image. */
const proposeOwnOrPublished = (project: Project, hasSource: boolean): Proposal => {
  try {
    return proposeContainers(project);
  } catch (error) {
    const published =
      error instanceof NoApplicationError && withPublishedApplication(project, hasSource);
    if (!published) throw error;
    return proposeContainers(published);
  }
};

/**
 * Undefined if the file has no application.
 * @throws UsageError or InfrastructureError if the test cannot use the file
 */
const proposeForProject = (project: Project, hasSource: boolean): Proposal | undefined => {
  const profilesNote = profilesNoteOf(project);
  try {
    const proposal = proposeOwnOrPublished(project, hasSource);
    const notes = [profilesNote, unsetNoteOf(project)].filter((note) => note !== undefined);
    return { ...proposal, findings: [...proposal.findings, ...notes] };
  } catch (cause) {
    if (!(cause instanceof UsageError)) throw cause;
    // The missing service may only be hidden by an inactive Compose profile.
    if (profilesNote && cause instanceof MissingServiceError)
      throw new UsageError(cause.message, { hint: profilesNote, cause });
    if (cause instanceof NoApplicationError) return undefined;
    if (cause.suggests === undefined) throw cause;
    // The hint proposes an option, and `init` takes none.
    const hint = `${cause.hint} Options go to \`npx redlock-chaos test --stack ${shellWords(project.files.slice(0, 1))}\`.`;
    throw new UsageError(cause.message, { hint, cause });
  }
};

const withReason = (proposal: Proposal, ...sentences: string[]): Proposal => ({
  ...proposal,
  findings: [...sentences, ...proposal.findings],
});

/** The files that are made from their examples stay only if the test will use the containers. */
const proposeForCompose = (file: string, hasSource: boolean): Proposal | undefined => {
  checkHasEngine(file);
  const { project, copies } = readComposeProject(file);
  let proposal: Proposal | undefined;
  try {
    proposal = proposeForProject(project, hasSource);
  } finally {
    if (proposal === undefined) removeCopies(copies);
  }
  const notes = copies.map(
    ({ path, example }) =>
      `Copied ${example} to ${path}, since Compose refuses ${file} without it.`,
  );
  return proposal && withReason(proposal, ...notes);
};

/** @throws UsageError if the Procfile is needed, and cannot be read */
export const proposeApplication = (files: ProjectFiles): Proposal => {
  try {
    const file = findComposeFile();
    if (file === undefined) return proposeProcesses(files);
    // Without a command for this machine, a ready-made image may still be the application.
    const hasSource = hasKnownCommands(files);
    const isWorthReading = mayHaveApplication(file, files) || !hasSource;
    return (
      (isWorthReading ? proposeForCompose(file, hasSource) : undefined) ??
      withReason(
        proposeProcesses(files),
        `${file} does not build your application, so the test runs it on this machine.`,
      )
    );
  } catch (obstacle) {
    if (!(obstacle instanceof UsageError || obstacle instanceof InfrastructureError))
      throw obstacle;
    return withReason(
      proposeProcesses(files),
      `The test runs your application on this machine, because it cannot use your containers: ${obstacle.message}.`,
      `If you prefer the containers, delete ${FILE}, and run \`init\` again when that is solved. ${obstacle.hint ?? ''}`.trim(),
    );
  }
};
