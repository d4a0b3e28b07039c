/**
 * Reads the client library from the connection attributes of a login. The other attributes may have
 * names that the user chose, and are left out.
 */

import type { ClientClue } from '../../../model/stored/conversation.ts';

const PLAIN_TEXT = /^[\w ./+-]{1,60}$/;

/**
 * Each name and each value follows a byte with its length. The attributes end the packet, so a
 * search from there needs no knowledge of the fields before them, which vary with the capabilities.
 */
const attributeIn = (login: Buffer, name: string): string | undefined => {
  const key = `${String.fromCharCode(name.length)}${name}`;
  const keyAt = login.lastIndexOf(key);
  if (keyAt < 0) return undefined;
  const start = keyAt + key.length + 1;
  const length = login[start - 1] ?? 0;
  const value = login.toString('latin1', start, start + length);
  return value.length === length && PLAIN_TEXT.test(value) ? value : undefined;
};

export const clientClueIn = (login: Buffer): ClientClue | undefined => {
  const library = attributeIn(login, '_client_name');
  const version = attributeIn(login, '_client_version');
  return library === undefined ? undefined : { library, ...(version && { version }) };
};
