/**
 * Recognises the download of packages, which a command such as `npx` or `go run` needs before the
 * application can start.
 */

import { homedir } from 'node:os';
import { basename, join } from 'node:path';
import { procStat } from '../../servers/runtime/proc-stat.ts';
import { commandOf } from '../../servers/runtime/process-table.ts';
import { filesInFolder } from '../project-files.ts';
import { anyLeadsTo, type Destination, type HostAddress } from './address.ts';
import type { Opening } from './opening.ts';
import { mentionsInEnvFiles, urlHostsIn } from './variable-addresses.ts';

/**
 * These run the project's code only in processes of their own, so whatever they reach themselves
 * is a download. That covers private registries too.
 */
const PACKAGE_MANAGER =
  /^(go|pip[\d.]*|pipx|pipenv|poetry|uvx?|cargo|rustup|composer(\.phar)?|(p?np[mx]|yarn[\d.-]*|corepack)(\.[cm]?js)?)$/;
/** It fetches Gradle itself, and leaves the build to a daemon. */
const GRADLE_WRAPPER = /\bGradleWrapperMain\b|\bgradle-wrapper\.jar\b/;
const INTERPRETER = /^(node|python|php)[\d.]*$/;

/** Maven, Gradle, Bundler, Bun and others may run the project's code within their own process. */
const PUBLIC_REGISTRIES = [
  ...['registry.npmjs.org', 'registry.yarnpkg.com', 'nodejs.org', 'binaries.prisma.sh'],
  ...['jsr.io', 'npm.jsr.io', 'deno.land'],
  ...['pypi.org', 'files.pythonhosted.org'],
  ...['repo.maven.apache.org', 'repo1.maven.org', 'repo.spring.io', 'repo.clojars.org'],
  ...['plugins.gradle.org', 'plugins-artifacts.gradle.org'],
  ...['rubygems.org', 'index.rubygems.org', 'api.nuget.org', 'repo.hex.pm', 'builds.hex.pm'],
  // For an image build, Docker's client fetches the token itself.
  ...['auth.docker.io', 'registry-1.docker.io', 'ghcr.io', 'quay.io', 'mcr.microsoft.com'],
];

/** The parts of the settings of Maven, Gradle and Bundler that name a repository. */
const REPOSITORY =
  /<(mirror|repository|pluginRepository)>.*?<\/\1>|\bmaven\s*[({][^})]*|^(?:distributionUrl=|source )[^\n]*/gms;
const BUILD_FILES = [
  join(homedir(), '.m2/settings.xml'),
  ...['pom.xml', '.mvn/settings.xml', '.mvn/wrapper/maven-wrapper.properties', 'Gemfile'],
  ...['build.gradle', 'build.gradle.kts', 'settings.gradle', 'settings.gradle.kts'],
];

export const registriesOf = (project: string): HostAddress[] => [
  ...PUBLIC_REGISTRIES.map((host) => ({ host, port: 443 })),
  ...BUILD_FILES.flatMap((file) => filesInFolder(project).read(file).match(REPOSITORY) ?? [])
    .flatMap((text) => urlHostsIn(text.replaceAll('\\:', ':')))
    .map(({ address }) => address),
];

let registries: HostAddress[] | undefined;

/** A registry that an env file names may be an API for which the application has a key. */
export const isDownload = async (
  { protocol }: Opening,
  destination: Destination,
): Promise<boolean> => {
  registries ??= registriesOf('.');
  const isWeb = protocol === 'TLS' || protocol === 'HTTP read';
  if (!isWeb || !(await anyLeadsTo(registries, destination))) return false;
  return (await mentionsInEnvFiles(destination)).length === 0;
};

/** As in `go run .`, `node /usr/bin/pnpm dlx tsx` or `python -m pip install redis`. */
const programIn = (command: string): string => {
  const [first = '', ...rest] = command.split(' ').map((word) => basename(word));
  return INTERPRETER.test(first) ? (rest.find((word) => !word.startsWith('-')) ?? first) : first;
};

export const isCommandOfPackageManager = (command: string): boolean =>
  PACKAGE_MANAGER.test(programIn(command)) || GRADLE_WRAPPER.test(command);

export const isPackageManager = (pid: number): boolean => {
  const command = commandOf(pid);
  // A dependency may come from a repository, while the application's own `git push` is no download.
  const parent = /^(git(-.*)?|ssh)$/.test(programIn(command)) && procStat(pid)?.parent;
  return parent ? isPackageManager(parent) : isCommandOfPackageManager(command);
};
