/**
 * What the keys of the configuration file mean that are no options, for its JSON schema and for
 * docs/reference/commands.md. Each table is typed by the keys that the reader takes.
 */
import { type MessageKind, SOURCE_KINDS } from '../../logs/sources/log-source.ts';
import type { REQUEST_FIELDS } from '../requests/read-requests.ts';
import { COMMAND, LOCK_TEST, SOURCES } from './configuration-keys.ts';
import { sourceKeyOf } from './log-sources.ts';

export const OTHER_KEYS = {
  [COMMAND]:
    'The command that starts your program. If an argument needs quotes, write a list of words.',
  [SOURCES]: 'The log messages of your programs, by their names, for `check`.',
  [LOCK_TEST]: 'The options that test your lock, if the rest of the file tests a service.',
} as const;

export const KEYS_OF_REQUEST: Readonly<Record<(typeof REQUEST_FIELDS)[number], string>> = {
  send: 'The method and the path, as in `--request`.',
  command: 'A shell command to run in place of `send`, such as a gRPC client.',
  name: 'What reports call the request.',
  headers: 'Further headers for this request.',
  body: 'A text, a file such as `"@order.json"`, or a map or list that is sent as JSON.',
  prepare:
    'A shell command, such as a login, that runs before this request for each of the two clients.',
  'refused-if': 'Like `--refused-if`, but only for this request.',
};

const MESSAGES: Readonly<Record<MessageKind, string>> = {
  enter: 'The worker has got the lock.',
  exit: 'The worker has released the lock.',
  holds: 'The worker still has the lock.',
  outside: 'The worker does not have the lock.',
  exitIfHeld: 'The worker has released the lock, if it had it.',
  failed: 'The job has failed, so its next start is a retry.',
  refused: 'The worker did not get the lock.',
  ignore: 'The message says nothing about the lock.',
};

export const KEYS_OF_SOURCE: Readonly<Record<string, string>> = {
  kind: `What the program has: ${SOURCE_KINDS.map((kind) => `\`${kind}\``).join(', ')}. Default: \`lock\`.`,
  ...Object.fromEntries(Object.entries(MESSAGES).map(([kind, text]) => [sourceKeyOf(kind), text])),
};
