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
const SETTING =
  /(?<![^\s"'(])([A-Z][A-Z\d_]*=|--[a-z][\w-]*(?:=| +)|-[hHp] +)("[^"]*"|'[^']*'|(?!-)[^\s;&|"')]+(?:\([^\s)]*\)[^\s;&|"']*)?)/g;
/** A URL ends at a sign of the shell, or at the brace of a default such as `${URL:-redis://a}`. */
const URL =
  /\b(?:jdbc:|r2dbc:)?[a-z][\w+]*:\/\/(?:[^\s/"']*@)?(?:\$?\{[^}]*\}|&(?=\w+=)|[^\s"'`;&|)}<>\\])+/g;
/** Only Redis needs no user and no name of a database beside its `host:port`. */
const REDIS_ADDRESS =
  /(?<=(?:^|[\s"'=]|:-))[\w.-]+:6379\b|(?<=(?:redis|valkey)[\w-]*[= ]["']?)[\w.-]+:\d{4,5}\b/gi;
const LISTEN_PORT =
  /(?<=\s(?:-b|-S|--bind|--listen|--http|runserver)[= ]["']?(?:tcp:\/\/)?(?:0\.0\.0\.0|127\.0\.0\.1|localhost|\[::\])?:)\d+/;

/** Where the commands of a script begin, including those in the quotes after `sh -c`. */
const commandStartsIn = (script: string): number[] =>
  commandsIn(parse(script)).flatMap(({ pos, args }) => {
    const inner = args.find(
      ({ text }, index) => /^["']/.test(text) && /^-\w*c$/.test(args[index - 1]?.text ?? ''),
    );
    if (!inner) return pos;
    return [pos, ...commandStartsIn(inner.text.slice(1, -1)).map((at) => inner.pos + 1 + at)];
  });

/** Cuts a script before each command. Together, the steps are the script again. */
const stepsOf = (script: string): string[] =>
  [0, ...commandStartsIn(script)].map((from, index, all) => script.slice(from, all[index + 1]));

const settingsIn = (step: string) => {
  // In other commands, these short options may mean anything.
  const isRedisClient = /\b(redis|valkey)-cli\s|\s-p +6379\b/.test(step);
  const nameOf = (label: string): string => {
    const name = label.replace(/^-+|[= ]+$/g, '').replaceAll('-', '_');
    if (!/^-\w /.test(label)) return name.toUpperCase();
    return isRedisClient ? `REDIS_${name === 'p' ? 'PORT' : 'HOST'}` : '';
  };
  return [...step.matchAll(SETTING)].map(([text, label = '', written = '']) => {
    const value = written.replace(/^["']|["']$/g, '').replace(/^\$\{\w+:?-(.*)\}$/, '$1');
    return { text, label, written, name: nameOf(label), value, file: '' };
  });
};

const urlVariable = (value: string): ProjectVariable => ({ name: 'ADDRESS', value, file: '' });

/** What a command says about its servers, in the form of variables. */
export const variablesInCommand = (command: string): ProjectVariable[] => [
  ...stepsOf(command).flatMap(settingsIn),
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

const withSettingsReplaced = (step: string, servers: Servers): string => {
  // An address that comes from another variable leads wherever that one does.
  const settings = settingsIn(step).filter(
    (one) =>
      !isBareScheme(one) && !(ADDRESS_WORD.test(one.name) && /^\$\{?\w+\}?$|\$\(/.test(one.value)),
  );
  const values = valuesInTest(settings, servers);
  return step.replace(SETTING, (text) => {
    const setting = settings.find((one) => one.text === text);
    const value = setting && values[setting.name];
    if (setting === undefined || value === undefined) return text;
    const { name, label, written } = setting;
    const quote = /^["']/.exec(written)?.[0] ?? (/^$|[\s&(]/.test(value) ? '"' : '');
    const replaced = `${label}${quote}${value}${quote}`;
    const portName = siblingName(name, 'PORT');
    const lacksPort = portName in values && !settings.some((one) => one.name === portName);
    if (!lacksPort) return replaced;
    // With the usual port, the test's host would lead to the user's own server.
    return label.startsWith('-') ? text : `${replaced} ${portName}=${values[portName]}`;
  });
};

const withUrlsReplaced = (command: string, servers: Servers): string =>
  command.replace(URL, (url) => {
    if (placeholderNamesIn([url]).length > 0) return url;
    const { ADDRESS: value = url } = valuesInTest([urlVariable(url)], servers);
    // Only a URL that had an `&` is sure to stand in quotes.
    return value.includes('&') && !url.includes('&') ? url : value;
  });

/** An address for which the test has no placeholder stays as it is. */
export const withTestServers = (command: string, servers: Servers): string => {
  const steps = stepsOf(command).map((step) => withSettingsReplaced(step, servers));
  const replaced = withUrlsReplaced(steps.join(''), servers);
  return servers.hasRedis ? replaced.replace(REDIS_ADDRESS, '{server}') : replaced;
};

/** Two instances cannot share the fixed port of an option such as `--bind 0.0.0.0:8000`. */
export const withOwnPort = (command: string): string =>
  /\$\{?PORT\b/.test(command) ? command : command.replace(LISTEN_PORT, LISTEN);
