/**
 * Edits the server's replies to `hello`, with which a driver learns about the server. A member of a
 * replica set names its own address there, and a driver would then connect past the proxy. The reply
 * also offers compression, which would hide the commands.
 */

import type { Document } from 'bson';
import type { Address } from '../../../../model/topology.ts';
import { MessageBuffer } from '../../postgresql/proxy/wire.ts';
import { bodyOf, EXACTLY, messagesIn, replyWith } from './wire.ts';

const LONGEST_HELLO = 16_384;
/** Only the reply to a `hello` has this field at its top level. */
const SIGN = 'maxWireVersion';

/** Undefined if the message is another reply. */
const helloIn = (reply: Buffer): Document | undefined => {
  if (reply.length > LONGEST_HELLO || !reply.includes(`${SIGN}\0`)) return undefined;
  const body = bodyOf(reply, EXACTLY);
  return SIGN in body ? body : undefined;
};

/**
 * @param address where the client must connect. It replaces the address of a set's only member. A
 *   set of several members keeps its addresses, since the user leads those to the links.
 */
export const editedHello = (reply: Buffer, address: Address | undefined): Buffer => {
  const hello = helloIn(reply);
  if (!hello) return reply;
  const { compression: _, ...edited } = hello;
  if (address && hello['hosts']?.length === 1 && hello['hosts'][0] === hello['me']) {
    const me = `${address.host}:${address.port}`;
    Object.assign(edited, { me, hosts: [me] }, 'primary' in hello && { primary: me });
  }
  return replyWith(reply, edited);
};

/**
 * Returns a function that edits the chunks from the server on one connection. It keeps an incomplete
 * message back. If the data is unreadable, as it is with TLS, the rest passes as it is.
 */
export const helloEditor = (address: Address | undefined): ((chunk: Buffer) => Buffer) => {
  const input = new MessageBuffer();
  let isReadable = true;
  return (chunk) => {
    if (!isReadable) return chunk;
    input.add(chunk);
    const output: Buffer[] = [];
    try {
      for (const reply of messagesIn(input)) output.push(editedHello(reply, address));
    } catch {
      isReadable = false;
      output.push(...input.takeAll());
    }
    return Buffer.concat(output);
  };
};
