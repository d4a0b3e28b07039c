/** Reads what a command reveals about the client library, without recording any name of the user. */

import type { LayerId } from '../../../../model/clients/layers.ts';
import type { ClientClue } from '../../../../model/stored/conversation.ts';
import { parseCommand } from './describe-command.ts';

/** Celery has a list for each priority of a queue, and puts this between the two. */
const CELERY_PRIORITY = '\x06\x16';

/** The first that matches any key or channel of a command counts. */
const NAMES: readonly (readonly [LayerId, RegExp])[] = [
  // The prefix `bull` can be changed, but the endings of a queue's own keys cannot.
  ['bull', /:meta-paused$/],
  ['bullmq', /:marker$|^\{?bull\}?:[^:]+:meta$/],
  ['bull-or-bullmq', /^\{?bull\}?:|:stalled-check$/],
  ['celery-results', /celery-task(set)?-meta-/],
  ['celery', /_kombu\.binding\.|celery\.pidbox|celeryev|^(celery|unacked_(index|mutex))$/],
  ['celery', new RegExp(CELERY_PRIORITY)],
  ['rq', /^rq:(job|queues?|workers?|pubsub|wip)(:|$)/],
  ['dramatiq', /^dramatiq(:|$)/],
  ['asynq', /^asynq:/],
  // Django puts its KEY_PREFIX, which is empty by default, and a version before each key.
  ['django', /^:\d+:|^[^:]*:\d+:(django\.contrib\.|views\.decorators\.cache\.|template\.cache\.)/],
  ['flask-caching', /^flask_cache_/],
];

/** A key such as `user:1:name` looks alike, so this counts only if its value is pickled. */
const PREFIXED_DJANGO_KEY = /^[^:]+:1:/;
const PICKLE = '\x80';
const ON_CHANNELS = /^(P?SUBSCRIBE|PUBLISH)$/;

export const clientClueIn = (words: readonly string[]): ClientClue | undefined => {
  const { name, keys = [] } = parseCommand(words);
  if (name === 'CLIENT SETINFO') {
    // An application may append its own tag, as in `ioredis(billing)`.
    const [value] = /^[\w.-]{1,40}/.exec(words[3] ?? '') ?? [];
    if (value === undefined) return undefined;
    return words[2]?.toUpperCase() === 'LIB-NAME' ? { library: value } : { version: value };
  }
  const names = ON_CHANNELS.test(name) ? words.slice(1, 2) : keys;
  const [layer] = NAMES.find(([, pattern]) => names.some((key) => pattern.test(key))) ?? [];
  if (layer) return { layer };
  const isOfDjango =
    name === 'SET' && PREFIXED_DJANGO_KEY.test(words[1] ?? '') && words[2]?.startsWith(PICKLE);
  return isOfDjango ? { layer: 'django' } : undefined;
};
