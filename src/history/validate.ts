/**
 * Checks that a parsed line of a history is a valid event, since the file may be damaged or come
 * from another tool. The line is only checked and not copied, so it keeps its unknown fields.
 */

import { z } from 'zod';
import type { HistoryEvent } from '../model/event.ts';
import { isRecord } from '../model/is-record.ts';
import { begin } from '../model/stored/begin-line.ts';
import { conductorLines } from '../model/stored/conductor-lines.ts';
import { contenderLines } from '../model/stored/contender-lines.ts';
import { conversationLines } from '../model/stored/conversation.ts';
import { dataLines } from '../model/stored/data-lines.ts';
import { recoveryLines } from '../model/stored/recovery-lines.ts';
import { stamp } from '../model/stored/stamp.ts';

const BODIES = new Map<unknown, z.ZodObject>(
  [
    begin,
    ...contenderLines,
    ...conductorLines,
    ...recoveryLines,
    ...conversationLines,
    ...dataLines,
  ].map((body) => [body.shape.type.value, body]),
);

/**
 * Without compiled schemas, a long history takes half as long again to read. Compiling all of them
 * would cost more than that saves, so each is compiled when its first line comes.
 */
const compiled = new Map<z.ZodObject, z.ZodObject>();
const compile = (body: z.ZodObject): z.ZodObject => z.compile(body.extend(stamp.shape));

export const isHistoryEvent = (value: unknown): value is HistoryEvent => {
  const body = isRecord(value) ? BODIES.get(value['type']) : undefined;
  return body !== undefined && z.validate(compiled.getOrInsertComputed(body, compile), value);
};
