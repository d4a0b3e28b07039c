/**
 * Keeps MariaDB's check of the certificate working when the tap has ended TLS. Since 11.4, the
 * server ends a login with a proof: a hash of the stored password, the greeting's random bytes and
 * its certificate. MariaDB's clients compare that by default with the certificate that they see,
 * which is the tap's. So the tap asks the new session for its own stored password, and computes the
 * proof again. The client sees neither that query nor its response, and nothing of it is recorded.
 */
import { createHash, type X509Certificate } from 'node:crypto';
import { type Dialect, ERROR, HEADER, OK, queryPacket, Response } from './tap-packets.ts';

/** It ends the OK packet of the login, after the number of its version. */
const PROOF_SIZE = 64;
const PROOF_VERSION = 1;
const STORED_PASSWORD = /(?<='\*)[\dA-F]{40}(?=')/g;

/** The random bytes come in two parts, at fixed distances from the server's version. */
const scrambleIn = (greeting: Buffer): Buffer => {
  const at = greeting.indexOf(0, HEADER) + 5;
  return Buffer.concat([greeting.subarray(at, at + 8), greeting.subarray(at + 27, at + 39)]);
};

type Certificate = Pick<X509Certificate, 'fingerprint256'>;

export interface ProofOptions {
  readonly greeting: Buffer;
  readonly dialect: Dialect;
  /** The server sends its certificate only after this object has been made. */
  readonly serversCertificate: () => Certificate | undefined;
  readonly ownCertificate: Certificate;
  readonly toServer: (bytes: Buffer) => void;
}

export class CertificateProof {
  readonly #options: ProofOptions;
  /** The login's OK packet, while it waits for the response to the tap's query. */
  #held: { readonly ok: Buffer; readonly response: Response; text: string } | undefined;
  #isOver = false;

  constructor(options: ProofOptions) {
    this.#options = options;
  }

  /** @returns what takes the place of this packet of the server, if anything does */
  filter(packet: Buffer): Buffer | undefined {
    if (this.#isOver) return packet;
    const held = this.#held;
    if (held) {
      held.response.read(packet);
      held.text += packet.toString('latin1');
      this.#isOver = held.response.isComplete;
      return this.#isOver ? this.#withOwnProof(held.ok, held.text) : undefined;
    }
    if (packet[HEADER] === OK && packet.at(-PROOF_SIZE - 1) === PROOF_VERSION) {
      const { dialect, toServer } = this.#options;
      this.#held = { ok: packet, response: new Response('results', dialect.hasEof), text: '' };
      toServer(queryPacket('show create user', dialect));
      return undefined;
    }
    this.#isOver = packet[HEADER] === OK || packet[HEADER] === ERROR;
    return packet;
  }

  /** The packet stays as it is if none of the account's stored passwords gives its proof. */
  #withOwnProof(ok: Buffer, account: string): Buffer {
    const { greeting, serversCertificate, ownCertificate } = this.#options;
    const proofOf = (password: string, certificate: Certificate | undefined): string =>
      createHash('sha256')
        .update(password, 'hex')
        .update(scrambleIn(greeting))
        .update(certificate?.fingerprint256.replaceAll(':', '') ?? '', 'hex')
        .digest('hex')
        .toUpperCase();
    const at = ok.length - PROOF_SIZE;
    const password = account
      .match(STORED_PASSWORD)
      ?.find((stored) => proofOf(stored, serversCertificate()) === ok.toString('latin1', at));
    if (password === undefined) return ok;
    return Buffer.concat([ok.subarray(0, at), Buffer.from(proofOf(password, ownCertificate))]);
  }
}
