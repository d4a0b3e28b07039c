/**
 * Finds the compose file of the project in the working folder, for `init`. That is the file that
 * `docker compose` would take. If there is none, it is a variant such as `docker-compose.local.yml`
 * or `docker/compose.yaml`.
 */
import { UsageError } from '../../model/errors.ts';
import { list } from '../../model/phrases.ts';
import { shellWords } from '../../model/shell-words.ts';
import { filesInFolder } from '../../testbed/project-files.ts';

/** In the order in which Compose prefers them. */
const USUAL_NAMES = ['compose.yaml', 'compose.yml', 'docker-compose.yml', 'docker-compose.yaml'];
const USUAL_FOLDERS = ['docker', '.docker', 'compose', 'deploy', 'deployment', 'infra'];
const VARIANT = /^(docker-)?compose[-._](?!override\.)[\w.-]+\.ya?ml$/;
const FOR_DEVELOPMENT = /[-._](local|dev|development)\.ya?ml$/;

const composeFileIn = (folder: string): string | undefined => {
  const names = filesInFolder(folder).list(0);
  const inFolder = (name: string): string => (folder === '.' ? name : `${folder}/${name}`);
  const usual = USUAL_NAMES.find((name) => names.includes(name));
  if (usual !== undefined) return inFolder(usual);
  const variants = names.filter((name) => VARIANT.test(name)).map(inFolder);
  const forDevelopment = variants.filter((name) => FOR_DEVELOPMENT.test(name));
  const [file, ...others] = forDevelopment.length === 1 ? forDevelopment : variants;
  if (others.length === 0) return file;
  throw new UsageError(`cannot tell which of ${list(variants)} starts your application`, {
    hint: `Name it yourself, as in: npx redlock-chaos test --stack ${shellWords([file ?? ''])} --request 'POST /orders'.`,
  });
};

/** @throws UsageError if there are only variants, and none stands out */
export const findComposeFile = (): string | undefined => {
  for (const folder of ['.', ...USUAL_FOLDERS]) {
    const file = composeFileIn(folder);
    if (file !== undefined) return file;
  }
  return undefined;
};
