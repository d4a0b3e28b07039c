/**
 * Makes the self-signed certificate that the proxy presents where it terminates a client's TLS. Its
 * key exists only in this process's memory.
 */
import { X509Certificate } from 'node:crypto';

/** The key is RSA, which even the oldest clients accept. It is returned in PEM. */
export const newCertificate = async (): Promise<{ certificate: X509Certificate; key: string }> => {
  // The library is large, and few runs need it.
  const { generate } = await import('selfsigned');
  const pems = await generate([{ name: 'commonName', value: 'redlock-chaos' }], {
    algorithm: 'sha256',
    // A fault may move a client's clock.
    notBeforeDate: new Date(0),
    notAfterDate: new Date('2049-12-31'),
  });
  return { certificate: new X509Certificate(pems.cert), key: pems.private };
};
