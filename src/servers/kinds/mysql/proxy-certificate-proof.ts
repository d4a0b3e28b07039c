/**
 * Keeps MariaDB's check of the certificate working when the proxy terminates TLS. Since 11.4, the
 * server ends a login with a proof: a hash of the stored password, the greeting's random bytes and
 * its certificate. MariaDB's clients compare that by default with the certificate that they see,
 * which is the proxy's. So the proxy asks the new session for its own stored password, and computes
 * the proof again. The client sees neither that query nor its response, and nothing of it is
 * recorded.
 */
import { createHash, type X509Certificate } from 'node:crypto';
import {
  type Dialect,
  ERROR,
  HEADER,
  OK,
  queryPacket,
  Response,
  statusOffsetIn,
} from './proxy-packets.ts';

const PROOF_SIZE = 64;
/** The proof is the message of the login's OK packet. Its length and its version come first. */
const BEFORE_PROOF = Buffer.from([1 + PROOF_SIZE, 1]);
const STORED_PASSWORD = /(?<='\*)[\dA-F]{40}(?=')/g;

/** The random bytes come in two parts, at fixed distances from the server's version. */
const scrambleIn = (greeting: Buffer): Buffer => {
  const at = greeting.indexOf(0, HEADER) + 5;
  return Buffer.concat([greeting.subarray(at, at + 8), greeting.subarray(at + 27, at + 39)]);
};

/** Undefined if the packet has no proof. The status and the number of warnings come before it. */
const proofOffsetIn = (ok: Buffer): number | undefined => {
  const message = statusOffsetIn(ok) + 4;
  const at = message + BEFORE_PROOF.length;
  return ok.subarray(message, at).equals(BEFORE_PROOF) ? at : undefined;
};

type Certificate = Pick<X509Certificate, 'fingerprint256'>;

export interface ProofOptions {
  readonly greeting: Buffer;
  readonly dialect: Dialect;
  /** The server sends its certificate only after this object has been made. */
  readonly serversCertificate: () => Certificate;
  readonly ownCertificate: Certificate;
  readonly toServer: (bytes: Buffer) => void;
}

export class CertificateProof {
  readonly #options: ProofOptions;
  /** The login's OK packet, while it waits for the response to the proxy's query. */
  #held: { readonly ok: Buffer; readonly response: Response; text: string } | undefined;
  #isLoginOver = false;

  constructor(options: ProofOptions) {
    this.#options = options;
  }

  /**
   * Takes each packet from the server, and returns what the client gets in its place. That is
   * nothing from the login's OK packet until the response to the proxy's query is complete, and
   * then that OK packet with the new proof. All other packets pass unchanged.
   */
  filter(packet: Buffer): Buffer | undefined {
    if (this.#isLoginOver) return packet;
    const held = this.#held;
    if (held) {
      held.response.read(packet);
      held.text += packet.toString('latin1');
      this.#isLoginOver = held.response.isComplete;
      return this.#isLoginOver ? this.#withOwnProof(held.ok, held.text) : undefined;
    }
    if (packet[HEADER] === OK && proofOffsetIn(packet) !== undefined) {
      const { dialect, toServer } = this.#options;
      this.#held = { ok: packet, response: new Response('results', dialect.hasEof), text: '' };
      toServer(queryPacket('show create user', dialect));
      return undefined;
    }
    this.#isLoginOver = packet[HEADER] === OK || packet[HEADER] === ERROR;
    return packet;
  }

  /** The packet stays as it is if none of the account's stored passwords gives its proof. */
  #withOwnProof(ok: Buffer, accountDefinition: string): Buffer {
    const { greeting, serversCertificate, ownCertificate } = this.#options;
    const proofOf = (password: string, certificate: Certificate): string =>
      createHash('sha256')
        .update(password, 'hex')
        .update(scrambleIn(greeting))
        .update(certificate.fingerprint256.replaceAll(':', ''), 'hex')
        .digest('hex')
        .toUpperCase();
    const at = proofOffsetIn(ok) ?? 0;
    const proof = ok.toString('latin1', at, at + PROOF_SIZE);
    const password = accountDefinition
      .match(STORED_PASSWORD)
      ?.find((stored) => proofOf(stored, serversCertificate()) === proof);
    if (password === undefined) return ok;
    const copy = Buffer.from(ok);
    copy.write(proofOf(password, ownCertificate), at);
    return copy;
  }
}
