/**
 * Has Compose read a project for `init`, and explains what keeps a fresh checkout from being read
 * in full: a missing `.env`, or services that need a profile.
 */
import { dirname, join } from 'node:path';
import { parseDocument } from 'yaml';
import { InfrastructureError, UsageError } from '../../model/errors.ts';
import { isRecord } from '../../model/is-record.ts';
import { list } from '../../model/phrases.ts';
import { lookForCompose } from '../../servers/runtime/stack/compose-program.ts';
import { commandToCopyExample } from '../../servers/runtime/stack/env-files.ts';
import { type Project, readProject } from '../../servers/runtime/stack/project.ts';
import { filesInFolder } from '../../testbed/project-files.ts';

/** The services of a file as they are written, since Compose omits those of inactive profiles. */
const writtenServicesIn = (file: string): [string, Readonly<Record<string, unknown>>][] => {
  try {
    const { services } = parseDocument(filesInFolder('.').read(file), { merge: true }).toJS();
    return Object.entries(services).flatMap(([name, service]) =>
      isRecord(service) ? [[name, service]] : [],
    );
  } catch {
    return []; // Only Compose decides whether the file is valid.
  }
};

/** A sentence about the services that are missing because of their profiles, if there are any. */
export const profilesNoteOf = (project: Project): string | undefined => {
  const inactive = project.files
    .flatMap(writtenServicesIn)
    .filter(([name, { profiles }]) => Array.isArray(profiles) && !(name in project.services));
  if (inactive.length === 0) return undefined;
  const names = [...new Set(inactive.map(([name]) => name))];
  const profiles = new Set(inactive.map(([, service]) => [service['profiles']].flat()[0]));
  return `Compose leaves out ${list(names)}, because of \`profiles\`. To change that, add ${[...profiles].join(',')} to COMPOSE_PROFILES in .env.`;
};

/** A sentence about the variables that Compose has left empty, if there are any. */
export const unsetNoteOf = ({ unsetVariables = [] }: Project): string | undefined =>
  unsetVariables.length === 0
    ? undefined
    : `Compose has no value for ${list(unsetVariables)}. If the test needs one, put it into .env.`;

/** The errors of `readProject` begin with `--stack`, which a user of `init` has not typed. */
const readNamedFile = (file: string): Project => {
  try {
    return readProject([file]);
  } catch (cause) {
    if (!(cause instanceof UsageError)) throw cause;
    const { message, hint } = cause;
    throw new UsageError(message.replace(/^--stack /, ''), { ...(hint && { hint }), cause });
  }
};

/** @throws UsageError, or InfrastructureError if Compose is not installed */
export const readComposeProject = (file: string): Project => {
  if (!lookForCompose()) {
    throw new InfrastructureError(`${file} needs Docker Compose 2 or later`, {
      hint: 'Install it (https://docs.docker.com/compose/install/).',
    });
  }
  const project = readNamedFile(file);
  const copyCommand = commandToCopyExample(join(dirname(file), '.env'));
  const { unsetVariables: [unsetVariable] = [] } = project;
  if (copyCommand !== undefined && unsetVariable !== undefined) {
    throw new UsageError(
      `${file} uses variables such as ${unsetVariable}, and its .env does not exist`,
      {
        hint: `Make it with ${copyCommand}.`,
      },
    );
  }
  return project;
};
