/** `captured.json` has a login to MariaDB 11.8, and the proof that its own client then accepted. */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { MessageBuffer } from '../postgresql/proxy/wire.ts';
import { CertificateProof } from './proxy-certificate-proof.ts';
import { packetsIn } from './proxy-packets.ts';

const captured = JSON.parse(readFileSync(new URL('captured.json', import.meta.url), 'utf8'));
const bytesOf = (name: string): Buffer => Buffer.from(captured[name], 'base64');

/** What the server and the client get, if the server answers the proxy's query with `response`. */
const logIn = (response: Buffer) => {
  const toServer: Buffer[] = [];
  const proof = new CertificateProof({
    greeting: bytesOf('greeting'),
    dialect: { hasEof: true, hasAttributes: false },
    serversCertificate: () => ({ fingerprint256: captured.serversFingerprint }),
    ownCertificate: { fingerprint256: captured.ownFingerprint },
    toServer: (bytes) => toServer.push(bytes),
  });
  const input = new MessageBuffer();
  input.add(Buffer.concat([bytesOf('ok'), response]));
  const toClient = [...packetsIn(input)].flatMap((packet) => proof.filter(packet) ?? []);
  return { toServer, toClient };
};

it("gives the client only the login's OK, with a proof of the proxy's certificate", () => {
  const { toServer, toClient } = logIn(bytesOf('account'));
  expect(toServer.join()).toContain('show create user');
  expect(toClient.map((packet) => packet.toString('latin1'))).toEqual([
    bytesOf('ok')
      .toString('latin1')
      .replace(/[\dA-F]{64}/, captured.acceptedProof),
  ]);
});

it('leaves the OK as it is if the server refuses the query', () =>
  expect(logIn(Buffer.from([3, 0, 0, 1, 0xff, 0x1c, 0x07])).toClient).toEqual([bytesOf('ok')]));
