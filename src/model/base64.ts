/**
 * In the JSON that etcd and Consul speak, keys and values may be any bytes, and so are in base64.
 */

export const toBase64 = (text: string): string => Buffer.from(text).toString('base64');

export const fromBase64 = (encoded: string): string => Buffer.from(encoded, 'base64').toString();
