/**
 * Says which part of an instance's work a line of the history shows. A *part* is one thing that the
 * instance keeps doing, such as the request `POST /orders`, or `ZRANGEBYSCORE` on the keys
 * `schedule:*`. A *sighting* is one time that it has done so.
 */

import { ANY_LABEL } from '../../model/hidden-labels.ts';
import { ID_PLACEHOLDER, patternOfKey } from '../../model/key-pattern.ts';
import type { QueryLine } from '../../model/stored/conversation.ts';
import { WORK_NODE } from '../../model/work-route.ts';
import type { RunSettings } from '../run-description.ts';
import type { Exchange } from '../traffic.ts';
import { isDataCommand } from './commands.ts';

/**
 * - `hold`: it gets its lock, or begins a job.
 * - `call`: it calls the work address.
 * - `message`: a message of a subscription reaches it.
 * - `subscription`: it is subscribed. That is a state, and no event.
 * - `wait`: it waits in a blocking read, which is a state too.
 * - `ephemeral`: it has an ephemeral key, such as its registration. That is a state too.
 */
type PartKind =
  'request' | 'hold' | 'command' | 'call' | 'message' | 'subscription' | 'wait' | 'ephemeral';

export interface Sighting {
  readonly kind: PartKind;
  readonly id: string;
  /** What it has in common with the same command on other keys, or with other statements on its table. */
  readonly group: string;
  /** The number of the family of its key or channel. Only a command of Redis has one above 0. */
  readonly family?: number | undefined;
  /** The key or channel, if the history shows it. */
  readonly key?: string | undefined;
}

export const isState = ({ kind }: Sighting): boolean =>
  kind === 'subscription' || kind === 'wait' || kind === 'ephemeral';

export const HOLD: Sighting = { kind: 'hold', id: 'hold', group: 'hold' };
export const MESSAGE: Sighting = { kind: 'message', id: 'message', group: 'message' };

export const sightingOfRequest = (request: string): Sighting => ({
  kind: 'request',
  id: `request ${request}`,
  group: request,
});

type Command = Pick<QueryLine, 'shape' | 'text' | 'traits' | 'families' | 'keys'>;

/** The shape of an SQL statement has a digest, which tells the user nothing. */
const groupOf = ({ shape, text, traits }: Command): string => {
  if (traits?.target !== undefined) return `${traits.verb} ${traits.target}`;
  return /^LISTEN\b/.test(shape) ? text : shape;
};

/** @param index which of its keys or channels is meant */
export const sightingOfKey = (command: Command, index = 0): Sighting => {
  const { shape, families, keys, traits } = command;
  // The shape of an INSERT changes with the number of its rows, and a job inserts as many as are due.
  const isInsert = traits?.verb === 'INSERT' && traits.target !== undefined;
  return {
    kind: 'command',
    id: `${isInsert ? groupOf(command) : shape} #${families?.[index] ?? ''}`,
    group: groupOf(command),
    family: families?.[index],
    key: families?.[index] ? keys?.[index] : undefined,
  };
};

/** Undefined unless it has gone to the work address or to a failing server, and got no error. */
export const sightingOfCommand = (command: Exchange, begin: RunSettings): Sighting | undefined => {
  const { node, shape, reply } = command;
  if (node === WORK_NODE)
    return { kind: 'call', id: `call ${shape}`, group: WORK_NODE, key: shape };
  const hasWorked = isDataCommand(command, begin) && reply !== undefined && !reply.error;
  return hasWorked ? sightingOfKey(command) : undefined;
};

/** Whether the two may differ only in an id that looks like a word, as `presence:haftvf` does. */
export const mayBeRenamed = (one: Sighting, other: Sighting): boolean => {
  const startOf = ({ key }: Sighting) => key && patternOfKey(key).words[0];
  return one.family !== undefined && one.group === other.group && startOf(one) === startOf(other);
};

/** Whether its channel may belong to one job or one client. True if the history does not show it. */
export const mayHaveId = ({ group, key }: Sighting): boolean => {
  const channel = key ?? /^LISTEN (.+)/.exec(group)?.[1];
  return channel === undefined || /\d|[\da-f]{8}/.test(channel);
};

/** Such as `schedule:*`. */
export const keyInWords = (key: string): string =>
  patternOfKey(key.replaceAll(new RegExp(ANY_LABEL, 'g'), '0')).text.replaceAll(
    ID_PLACEHOLDER,
    '*',
  );

/** Such as `ZRANGEBYSCORE schedule:*`. */
export const commandInWords = ({ group, key }: Sighting): string =>
  key === undefined ? group : `${group} ${keyInWords(key)}`;
