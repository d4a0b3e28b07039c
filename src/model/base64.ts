/**
 * Converts text to and from base64. The JSON APIs of etcd and Consul need that, because their keys
 * and values may be any bytes.
 */

export const toBase64 = (text: string): string => Buffer.from(text).toString('base64');

export const fromBase64 = (encoded: string): string => Buffer.from(encoded, 'base64').toString();
