/**
 * Finds mistakes in the placeholders of the user's command and options before anything starts. For
 * example, this warns that `{lisen}` is probably `{listen}`, and refuses a program that is never
 * told the address of its server.
 */

import { distance } from 'fastest-levenshtein';
import {
  type CustomLock,
  type Source,
  serviceOptionsOf,
  type Templates,
} from '../model/custom-lock.ts';
import { DATA_NODE } from '../model/data.ts';
import { UsageError } from '../model/errors.ts';
import { list } from '../model/phrases.ts';
import { placeholderNamesIn } from '../model/placeholder.ts';
import { appRequestsOf, type ServiceOptions } from '../model/service.ts';
import {
  isFreePort,
  requestScriptsOf,
  scriptsOf,
  serverPlaceholders,
  templatesOf,
  templateTextsOf,
} from './drivers/placeholders.ts';

/** The placeholders of these servers by name, such as `{db}`, `{db.host}` and `{db.port}`. */
const namedPlaceholdersOf = (servers: readonly string[]): string[] =>
  serverPlaceholders(servers, false);

/** The servers whose address, host or port is among the placeholders. */
export const serversNamedIn = (
  placeholders: readonly string[],
  servers: readonly string[],
): string[] =>
  servers.filter((name) => namedPlaceholdersOf([name]).some((one) => placeholders.includes(one)));

/**
 * The servers of `--server` and `--stack` have no standard variables, so only a placeholder can
 * pass on their address.
 * @throws UsageError if the program would never hear of a server
 */
export const checkNamesServer = (
  placeholders: readonly string[],
  servers: readonly string[],
): void => {
  // A single server is also the default one, for which `{server}`, `{host}` and `{port}` stand.
  const hasDefaultServer = servers.length === 1;
  const known = [...new Set(serverPlaceholders(servers, hasDefaultServer))];
  if (known.some((name) => placeholders.includes(name))) return;
  const [first = 'server'] = servers;
  throw new UsageError('the program is not told where its server is, and no fault would reach it', {
    hint: `Write {${first}} in the place of the address: --env 'URL=http://{${first}}', or in a file that --env names: --env 'CONFIG=@config.yml'. There are ${list(known.map((name) => `{${name}}`))}.`,
  });
};

/** What an error calls the option that has this shell command. */
const optionNameOf = (script: string, options: ServiceOptions): string => {
  if (script === options.load) return '--load';
  if (script === options.client) return '--client';
  if (script === options.prepare) return '--prepare';
  if (script === options.state) return '--state';
  const request = appRequestsOf(options).find(
    (candidate) =>
      candidate.prepare === script || ('command' in candidate && candidate.command === script),
  );
  return `the request "${request?.name}"`;
};

/**
 * @throws UsageError if a request, a preparation or `--state` uses a free port, such as
 *   `{listen2}`, that the program does not get
 */
export const checkFreePorts = (source: Source, templates: Templates): void => {
  const passed = placeholderNamesIn(templateTextsOf(source, templates));
  const options = serviceOptionsOf(source);
  for (const script of requestScriptsOf(options)) {
    const missing = placeholderNamesIn([script]).find(
      (name) => isFreePort(name) && !passed.includes(name),
    );
    if (missing === undefined) continue;
    throw new UsageError(
      `${optionNameOf(script, options)} uses {${missing}}, and the service does not get that port`,
      {
        hint: `Pass it as an argument (--port {${missing}}), or as a variable (--env PORT={${missing}}).`,
      },
    );
  }
};

/** Whether the two differ only in case, in one letter, or by two swapped letters. */
const isLikelyTypo = (typed: string, known: string): boolean => {
  const one = typed.toLowerCase();
  const other = known.toLowerCase();
  const letters = (word: string): string => [...word].sort().join('');
  return distance(one, other) <= (letters(one) === letters(other) ? 2 : 1);
};

/** A value such as `@config.yml`. */
const SETTINGS_FILE = /^@.+\.(ya?ml|json|toml|ini|conf|cfg|properties|xml|env)$/;

/** Warnings about what looks like a placeholder or a file, and is passed on as it is. */
export const nearMisses = (
  {
    source,
    on,
    environment,
  }: Pick<CustomLock, 'source' | 'on'> & { readonly environment: Templates['variables'] },
  servers: readonly string[],
): string[] => {
  const hasUsersServers = on === 'other';
  const hasDefaultServer = !hasUsersServers || servers.length === 1;
  const templates = templatesOf(environment, hasUsersServers);
  const known = [
    'listen',
    'listen2',
    'folder',
    'work',
    'job',
    ...namedPlaceholdersOf(source.data ? [DATA_NODE] : []), // the server of `--data`
    ...serverPlaceholders(servers, hasDefaultServer),
  ];
  // A run may have only one server of a cluster. `{etcd-2}` then stands for `{etcd-1}`.
  const isAbsentServer = (name: string): boolean =>
    !hasUsersServers && servers.length === 1 && known.includes(name.replace(/-\d+\b/, '-1'));
  const unknown = placeholderNamesIn([
    ...templateTextsOf(source, templates),
    ...scriptsOf(source),
  ]).filter((name) => !known.includes(name) && !isAbsentServer(name) && !isFreePort(name));
  const misspelt = unknown.flatMap((name) => {
    // Almost any short name would pass for a typo of a name of one or two letters.
    const meant = known.find((one) => one.length > 2 && isLikelyTypo(name, one));
    return meant === undefined
      ? []
      : [`{${name}} is no placeholder, and is passed on as it is. Did you mean {${meant}}?`];
  });
  // These values look like files, but `templatesOf` has left them as text, since the file is
  // missing or has no placeholder.
  const unreadFiles = Object.entries(templates.variables).filter(([, value]) =>
    SETTINGS_FILE.test(value),
  );
  return [
    ...misspelt,
    ...unreadFiles.map(
      ([name]) =>
        `--env ${name} names no file with a placeholder, so its value is passed on with the @.`,
    ),
  ];
};
