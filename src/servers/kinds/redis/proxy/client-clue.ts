/** Reads what a command reveals about the client library, without recording any name of the user. */

import type { ClientClue } from '../../../../model/recovery-advice.ts';
import { parseCommand } from './describe-command.ts';

/** The prefix `bull` can be changed, but the endings of a queue's own keys cannot. */
const BULLMQ_KEY = /^\{?bull\}?:|:(marker|stalled-check)$/;
const CELERY_KEY =
  /_kombu\.binding\.|celery-task-meta-|celery\.pidbox|celeryev|^(celery|unacked_(index|mutex))$/;
/** Celery has a list for each priority of a queue, and puts this between the two. */
const CELERY_PRIORITY = '\x06\x16';

export const clientClueIn = (words: readonly string[]): ClientClue | undefined => {
  const { name, keys = [] } = parseCommand(words);
  if (name === 'CLIENT SETINFO') {
    // An application may append its own tag, as in `ioredis(billing)`.
    const [value] = /^[\w.-]{1,40}/.exec(words[3] ?? '') ?? [];
    if (value === undefined) return undefined;
    return words[2]?.toUpperCase() === 'LIB-NAME' ? { library: value } : { version: value };
  }
  if (keys.some((key) => BULLMQ_KEY.test(key))) return { queue: 'bullmq' };
  const isOfCelery = keys.some((key) => CELERY_KEY.test(key) || key.includes(CELERY_PRIORITY));
  return isOfCelery ? { queue: 'celery' } : undefined;
};
