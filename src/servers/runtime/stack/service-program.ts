/**
 * Says what a service of the user's compose file runs: its image, its command and its variables.
 * What the compose file leaves open is taken from the service's Dockerfile.
 */
import { readDockerfile } from './dockerfile.ts';
import { unescaped } from './host-paths.ts';
import { buildOf, type Project, type Service } from './project.ts';

export type Variables = Readonly<Record<string, string>>;

export interface Program {
  /**
   * The name of the image without registry, owner and tag, such as `postgresql` for
   * `docker.io/bitnami/postgresql:16`. If the project builds the image, it is that of the base
   * image, or empty if the Dockerfile cannot be read.
   */
  readonly image: string;
  /** What precedes that name, such as `docker.io/bitnami`. */
  readonly owner: string;
  /** The tag of that image, such as `8.3-fpm`. */
  readonly tag: string;
  /** The entrypoint and the command on one line. Empty if both are those of the base image. */
  readonly command: string;
  readonly hasEntrypoint: boolean;
  /** The ports that the Dockerfile exposes. */
  readonly exposed: readonly string[];
}

/** The variables as the container gets them. They may be secrets, and must not be shown. */
export const variablesOf = ({ environment = {} }: Service): Variables =>
  Object.fromEntries(
    Object.entries(environment).flatMap(([name, value]) =>
      value === null || value === undefined ? [] : [[name, unescaped(String(value))]],
    ),
  );

const lineOf = (words: Service['command']): string | undefined =>
  words === null || words === undefined ? undefined : unescaped([words].flat().join(' '));

export const programOf = (project: Project, name: string): Program => {
  const service = project.services[name] as Service;
  const build = buildOf(project, name);
  const built = build && readDockerfile(build, project.folder);
  const reference = (build ? built?.base : service.image) ?? '';
  const [image = '', tag = ''] = reference.replace(/@.*/, '').replace(/.*\//, '').split(':');
  const entrypoint = lineOf(service.entrypoint);
  // An entrypoint in the compose file also discards the image's command.
  const command = lineOf(service.command) ?? (entrypoint === undefined ? built?.command : '');
  return {
    image: image.toLowerCase(),
    owner: reference.replace(/\/?[^/]*$/, ''),
    tag,
    command: [entrypoint ?? built?.entrypoint, command].flat().filter(Boolean).join(' ').trim(),
    hasEntrypoint: Boolean((entrypoint ?? built?.entrypoint)?.length),
    exposed: built?.exposed ?? [],
  };
};

/** The words of a name or an image: `celery_worker-2` has `celery`, `worker` and `2`. */
export const wordsOf = (name: string): string[] => name.toLowerCase().split(/[-_.]+/);

export const hasWord = (name: string, word: RegExp): boolean =>
  wordsOf(name).some((part) => word.test(part));
