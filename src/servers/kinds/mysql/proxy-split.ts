/**
 * Separates a MySQL statement from its autocommit, so that the proxy can hold the commit back. The
 * statement is put between a BEGIN and a COMMIT. Their responses are removed, and so are the status
 * flags that would show the transaction. Sequence numbers start again with each command, so those
 * of the statement's response stay right.
 */
import type { SplitStatement } from '../../links/proxy/protocol.ts';
import { MessageBuffer } from '../postgresql/proxy/wire.ts';
import {
  type Dialect,
  ERROR,
  HEADER,
  IN_READ_ONLY_TRANSACTION,
  IN_TRANSACTION,
  packetsIn,
  queryPacket,
  Response,
  statusIn,
  statusOffsetIn,
} from './proxy-packets.ts';

const withoutTransaction = (packet: Buffer): Buffer => {
  const copy = Buffer.from(packet);
  const status = statusIn(packet) & ~(IN_TRANSACTION | IN_READ_ONLY_TRANSACTION);
  copy.writeUInt16LE(status, statusOffsetIn(packet));
  return copy;
};

/** `command` is a COM_QUERY with one statement, or a COM_STMT_EXECUTE. */
export const splitCommand = (command: Buffer, dialect: Dialect): SplitStatement => {
  const input = new MessageBuffer();
  const newCollector = () => ({
    response: new Response('results', dialect.hasEof),
    packets: [] as Buffer[],
  });
  const begin = newCollector();
  const statement = newCollector();
  const commit = newCollector();
  const packetsAfterCommit: Buffer[] = [];
  return {
    statement: Buffer.concat([queryPacket('begin', dialect), command]),
    // A plain COMMIT would obey the session's `completion_type`.
    commit: queryPacket('commit and no chain no release', dialect),
    fromServer(chunk) {
      input.add(chunk);
      for (const packet of packetsIn(input)) {
        const collector = [begin, statement, commit].find(({ response }) => !response.isComplete);
        const hasStatus = collector?.response.read(packet) === 'status';
        (collector?.packets ?? packetsAfterCommit).push(
          hasStatus ? withoutTransaction(packet) : packet,
        );
      }
    },
    get hasRun() {
      return statement.response.isComplete;
    },
    get hasEnded() {
      return commit.response.isComplete;
    },
    takeReply() {
      const commitOutcome = commit.packets.at(-1);
      const last = statement.packets.at(-1);
      // The statement's response stands if the commit has succeeded, or if it is an error itself.
      if (commitOutcome?.[HEADER] !== ERROR || !last || last[HEADER] === ERROR) {
        return Buffer.concat([...statement.packets, ...packetsAfterCommit, ...input.takeAll()]);
      }
      // The commit's error takes the place of the statement's last packet, and its sequence number.
      const error = [
        commitOutcome.subarray(0, 3),
        last.subarray(3, HEADER),
        commitOutcome.subarray(HEADER),
      ];
      return Buffer.concat([
        ...statement.packets.slice(0, -1),
        ...error,
        ...packetsAfterCommit,
        ...input.takeAll(),
      ]);
    },
    takeFatalError: () => Buffer.alloc(0),
  };
};
