/** Reads a file of a service's container without starting it, if the project supplies that file. */

import { readFileSync } from 'node:fs';
import { posix, resolve } from 'node:path';
import { orUndefined } from '../../../model/or-undefined.ts';
import { readDockerfile } from './dockerfile.ts';
import { statOf, unescaped } from './host-paths.ts';
import { buildOf, type Project, type Service } from './project.ts';

/** If the file cannot be read, the server refuses our login, and that error is shown. */
const textOf = (hostPath: string | undefined): string | undefined =>
  hostPath !== undefined && statOf(hostPath)?.isFile()
    ? orUndefined(() => readFileSync(unescaped(hostPath), 'utf8'))
    : undefined;

const secretOrConfigAt = (project: Project, service: Service, path: string): string | undefined => {
  for (const [key, folder] of [
    ['secrets', '/run/secrets'],
    ['configs', '/'],
  ] as const) {
    const used = service[key]?.find(
      ({ source, target = source }) => posix.resolve(folder, target) === path,
    );
    const { file, content, environment } = project[key]?.[used?.source ?? ''] ?? {};
    const text = (content && unescaped(content)) ?? textOf(file) ?? process.env[environment ?? ''];
    if (text !== undefined) return text;
  }
  return undefined;
};

interface Origin {
  readonly source?: string | undefined;
  readonly target: string;
}

/** What the Dockerfile copies. A file that is copied into a folder keeps its name. */
const copiesOf = (project: Project, name: string): Origin[] => {
  const build = buildOf(project, name);
  const copies = (build && readDockerfile(build, project.folder)?.copies) ?? [];
  return copies.flatMap(({ source, target }) => {
    const path = resolve(project.folder, build?.context ?? '.', source);
    const targets = [target, posix.join(target, posix.basename(source))];
    return targets.map((one) => ({ source: path, target: one }));
  });
};

/** It comes from a secret, a config, a mount or the Dockerfile, and lacks its last newline. */
export const fileInContainer = (
  project: Project,
  name: string,
  path: string,
): string | undefined => {
  if (!posix.isAbsolute(path)) return undefined;
  const service = project.services[name] as Service;
  const mounts = service.volumes.filter(({ type }) => type === 'bind');
  // A mount hides what the image has, and a later COPY hides an earlier one.
  const texts = [...copiesOf(project, name), ...mounts]
    .filter(({ target }) => `${path}/`.startsWith(posix.join(target, '/')))
    .map(({ source = '', target }) => textOf(posix.join(source, posix.relative(target, path))));
  const text =
    secretOrConfigAt(project, service, path) ?? texts.findLast((one) => one !== undefined);
  return text?.replace(/\n+$/, '');
};
