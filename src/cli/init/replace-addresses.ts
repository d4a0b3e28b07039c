/**
 * Rewrites a command that `init` copies from the project, so that it leads to the test's servers.
 * The variables and the options of a command get the same values as the variables of a `.env`.
 */

import { parse } from 'unbash';
import { placeholderNamesIn } from '../../model/placeholder.ts';
import { LISTEN } from '../../model/service.ts';
import { commandsIn } from '../../model/shell-script.ts';
import { isOnMongo, type Servers } from './dependencies.ts';
import { mongoValues } from './variables/mongo-variables.ts';
import {
  ADDRESS_WORD,
  isBareScheme,
  type ProjectVariable,
  siblingName,
} from './variables/project-variables.ts';
import { redisAddressesIn, redisValues } from './variables/redis-variables.ts';
import { sqlValues } from './variables/sql-variables.ts';

/** `NAME=value`, `--some-name value`, or `-h value`. The groups are that label, and the value. */
const SETTING = /^([A-Z][A-Z\d_]*=|--[a-z][\w-]*[= ]|-[hHp] )([^-].*)/s;
/** A URL ends at a sign of the shell, or at the brace of a default such as `${URL:-redis://a}`. */
const URL =
  /\b(?:jdbc:|r2dbc:)?[a-z][\w+]*:\/\/(?:[^\s/"']*@)?(?:\$?\{[^}]*\}|&(?=\w+=)|[^\s"'`;&|)}<>\\])+/g;
/** Only Redis needs no user and no name of a database beside its `host:port`. */
const REDIS_ADDRESS =
  /(?<=(?:^|[\s"'=]|:-))[\w.-]+:6379\b|(?<=(?:redis|valkey)[\w-]*[= ]["']?)[\w.-]+:\d{4,5}\b/gi;
const LISTEN_PORT =
  /(?<=\s(?:-b|-S|--bind|--listen|--http|runserver)[= ]["']?(?:tcp:\/\/)?(?:0\.0\.0\.0|127\.0\.0\.1|localhost|\[::\])?:)\d+/;

interface Setting extends ProjectVariable {
  readonly isOption: boolean;
  /** The value with its quotes. */
  readonly written: string;
  /** Where the value ends in the script. */
  readonly end: number;
}

/** The settings of each command in a script, and in quoted scripts such as that of `sh -c`. */
const settingsByCommand = (script: string, offset = 0): Setting[][] =>
  commandsIn(parse(script)).flatMap((command) => {
    const words = [...command.prefix.filter(({ type }) => type === 'Assignment'), ...command.args];
    const textOf = ({ pos, end }: { pos: number; end: number }) => script.slice(pos, end);
    // In other commands, the short options may mean anything.
    const isRedisClient = /\b(redis|valkey)-cli\s|\s-p +6379\b/.test(textOf(command));
    const nameOf = (label: string): string => {
      const name = label.replace(/^-+|[= ]$/g, '').replaceAll('-', '_');
      if (!/^-\w /.test(label)) return name.toUpperCase();
      return isRedisClient ? `REDIS_${name === 'p' ? 'PORT' : 'HOST'}` : '';
    };
    const settings = words.flatMap((word, index) => {
      const parts = words.slice(index, index + (/^-[\w-]+$/.test(textOf(word)) ? 2 : 1));
      const [, label, written] = SETTING.exec(parts.map(textOf).join(' ')) ?? [];
      if (label === undefined || written === undefined) return [];
      const value = written.replace(/^["']|["']$/g, '').replace(/^\$\{\w+:?-(.*)\}$/, '$1');
      const end = offset + (parts.at(-1) ?? word).end;
      return { name: nameOf(label), value, file: '', isOption: label[0] === '-', written, end };
    });
    const inner = words
      .filter((word) => /^(["']).*\s.*\1$/s.test(textOf(word)))
      .filter((word) => !settings.some(({ end }) => end === offset + word.end))
      .flatMap((word) => settingsByCommand(textOf(word).slice(1, -1), offset + word.pos + 1));
    return [settings, ...inner];
  });

const urlVariable = (value: string): ProjectVariable => ({ name: 'ADDRESS', value, file: '' });

/** What a command says about its servers, in the form of variables. */
export const variablesInCommand = (command: string): ProjectVariable[] => [
  ...settingsByCommand(command).flat(),
  ...(command.match(URL) ?? []).map(urlVariable),
];

const valuesInTest = (
  variables: readonly ProjectVariable[],
  servers: Servers,
): Record<string, string> => ({
  // A command's own assignment would replace even the variables that the test sets.
  ...sqlValues(variables, servers, () => false).env,
  ...(isOnMongo(servers) && mongoValues(variables, servers)),
  ...(servers.hasRedis && redisValues(redisAddressesIn(variables), variables)),
});

/** The settings of one command that need another value, each with the text for that. */
const replacementsAmong = (allSettings: readonly Setting[], servers: Servers) => {
  // An address that comes from another variable leads wherever that one does.
  const settings = allSettings.filter(
    (one) =>
      !isBareScheme(one) && !(ADDRESS_WORD.test(one.name) && /^\$\{?\w+\}?$|\$\(/.test(one.value)),
  );
  const values = valuesInTest(settings, servers);
  return settings.flatMap((setting) => {
    const value = values[setting.name];
    if (value === undefined) return [];
    const quote = /^["']/.exec(setting.written)?.[0] ?? (/^$|[\s&(]/.test(value) ? '"' : '');
    const text = `${quote}${value}${quote}`;
    const portName = siblingName(setting.name, 'PORT');
    const lacksPort = portName in values && !settings.some(({ name }) => name === portName);
    if (!lacksPort) return { ...setting, text };
    // With the usual port, the test's host would lead to the user's own server.
    return setting.isOption ? [] : { ...setting, text: `${text} ${portName}=${values[portName]}` };
  });
};

const withSettingsReplaced = (script: string, servers: Servers): string =>
  settingsByCommand(script)
    .flatMap((settings) => replacementsAmong(settings, servers))
    .toSorted((one, other) => other.end - one.end)
    .reduce(
      (result, { written, end, text }) =>
        result.slice(0, end - written.length) + text + result.slice(end),
      script,
    );

const withUrlsReplaced = (command: string, servers: Servers): string =>
  command.replace(URL, (url) => {
    if (placeholderNamesIn([url]).length > 0) return url;
    const { ADDRESS: value = url } = valuesInTest([urlVariable(url)], servers);
    // Only a URL that had an `&` is sure to stand in quotes.
    return value.includes('&') && !url.includes('&') ? url : value;
  });

/** An address for which the test has no placeholder stays as it is. */
export const withTestServers = (command: string, servers: Servers): string => {
  const replaced = withUrlsReplaced(withSettingsReplaced(command, servers), servers);
  return servers.hasRedis ? replaced.replace(REDIS_ADDRESS, '{server}') : replaced;
};

/** Two instances cannot share the fixed port of an option such as `--bind 0.0.0.0:8000`. */
export const withOwnPort = (command: string): string =>
  /\$\{?PORT\b/.test(command) ? command : command.replace(LISTEN_PORT, LISTEN);
