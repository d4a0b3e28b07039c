/**
 * Works around a deadlock in Toxiproxy 2.12, which a machine may still have. Toxiproxy passes a
 * connection's data through a chain of toxics. We add a toxic that only buffers behind all toxics
 * that are ever updated.
 *
 * An update holds Toxiproxy's mutex for the link until the toxic has passed its current chunk on.
 * If the receiver has left, the connection's writer takes no more chunks, and waits for that mutex
 * (`UpdateToxic` and `write` in its link.go). The buffer is a `latency`, which has an input queue
 * of 1,024 chunks, even when it is off, so it takes the chunk in the writer's place. The buffer
 * itself must never be updated or removed.
 */
import { randomUUID } from 'node:crypto';
import type { ICreateToxicBody, Proxy as ToxiproxyProxy } from 'toxiproxy-node-client';
import { answerTo } from './toxiproxy.ts';

const PREFIX = 'buffer-';

/**
 * Appends a buffer to one direction of a link. Adding it releases the data that the last toxic
 * holds, so that toxic must still be off.
 */
export const addBuffer = async (
  toxiproxyLink: ToxiproxyProxy,
  stream: ICreateToxicBody<unknown>['stream'],
): Promise<void> => {
  const added = toxiproxyLink.addToxic({
    name: `${PREFIX}${randomUUID()}`,
    type: 'latency',
    stream,
    toxicity: 0, // the share of connections that it delays
    attributes: {},
  });
  await answerTo(`adding a buffer to ${toxiproxyLink.name}`, added);
};

export const isBuffer = ({ name }: { readonly name: string }): boolean => name.startsWith(PREFIX);
