/**
 * Makes the self-signed certificate that the proxy presents where it terminates a client's TLS. Its
 * key exists only in this process's memory. Node.js can sign, but has no function that builds a
 * certificate, so the few fields that RFC 5280 requires are encoded here.
 */
import { generateKeyPair, sign, X509Certificate } from 'node:crypto';
import { promisify } from 'node:util';

// The tags of DER.
const INTEGER = 0x02;
const BIT_STRING = 0x03;
const TEXT = 0x0c;
const UTC_TIME = 0x17;
const SEQUENCE = 0x30;
const SET = 0x31;

const SHA256_WITH_RSA = Buffer.from('300d06092a864886f70d01010b0500', 'hex');
const COMMON_NAME = Buffer.from('0603550403', 'hex');
/** The widest range that this form of time can express, since a fault may move a client's clock. */
const VALIDITY = ['700101000000Z', '491231235959Z'];

const encoded = (tag: number, ...parts: Buffer[]): Buffer => {
  const body = Buffer.concat(parts);
  const size = body.length < 0x100 ? [body.length] : [body.length >> 8, body.length & 0xff];
  // From 128 bytes on, the size follows a byte that says how many bytes the size takes.
  const length = body.length < 0x80 ? size : [0x80 + size.length, ...size];
  return Buffer.concat([Buffer.from([tag, ...length]), body]);
};

export interface OwnCertificate {
  readonly certificate: X509Certificate;
  /** In PEM. */
  readonly key: string;
}

/** The key is RSA, which even the oldest clients accept. */
export const newCertificate = async (): Promise<OwnCertificate> => {
  const { publicKey, privateKey } = await promisify(generateKeyPair)('rsa', {
    modulusLength: 2048,
  });
  const name = encoded(
    SEQUENCE,
    encoded(SET, encoded(SEQUENCE, COMMON_NAME, encoded(TEXT, Buffer.from('redlock-chaos')))),
  );
  const fields = encoded(
    SEQUENCE,
    encoded(INTEGER, Buffer.from([1])), // the serial number
    SHA256_WITH_RSA,
    name, // the issuer
    encoded(SEQUENCE, ...VALIDITY.map((time) => encoded(UTC_TIME, Buffer.from(time)))),
    name, // the subject
    publicKey.export({ type: 'spki', format: 'der' }),
  );
  const signature = encoded(BIT_STRING, Buffer.from([0]), sign('sha256', fields, privateKey));
  return {
    certificate: new X509Certificate(encoded(SEQUENCE, fields, SHA256_WITH_RSA, signature)),
    key: String(privateKey.export({ type: 'pkcs8', format: 'pem' })),
  };
};
