/** Starts the etcd members of a run, and waits until each knows the leader and serves reads. */
import { toBase64 } from '../../../model/base64.ts';
import { until } from '../../../model/deadline.ts';
import type { Millis } from '../../../model/time.ts';
import type { Node } from '../../cluster.ts';
import { electedLeader } from '../../elected-leader.ts';
import type { ReadyServers, StartContext } from '../../kind.ts';
import type { EtcdServer } from './server.ts';

const READY_LIMIT: Millis = 30_000;

const serverOf = ({ server }: Node): EtcdServer => server as EtcdServer;

/**
 * When a member starts, it contacts the others, and waits a second for each that listens but does
 * not serve yet. So the links between members stay closed until each has created its write-ahead
 * log. All are then ready in 0.3 s instead of up to 2.2 s.
 */
export const startEtcd = async (context: StartContext): Promise<ReadyServers> => {
  const { plan, links, runtime, signal } = context;
  const planned = plan.nodes.filter(({ role }) => role === 'member' || role === 'lone-member');
  const nodes = context.withRole('member', 'lone-member');
  const names = planned.map(({ name }) => name);
  const peerLinks = links.filter(({ from, to }) => names.includes(from) && names.includes(to));
  await Promise.all(peerLinks.map((link) => link.disable()));
  const started = context.start(planned);
  const hasLog = async (name: string): Promise<true | undefined> =>
    // The process may not exist yet.
    (await runtime.has(name, `${name}.data/member/wal`).catch(() => false)) || undefined;
  await Promise.race([
    started, // rejects if a member does not start
    Promise.all(
      names.map((name) =>
        until(READY_LIMIT, `${name} beginning its log`, () => hasLog(name), signal),
      ),
    ),
  ]);
  await Promise.all(peerLinks.map((link) => link.enable()));
  await started;
  await Promise.all(nodes.map((node) => waitUntilReady(node, signal)));
  // Only a cluster can change its leader (`succession`). A `lone-member` is not in this map.
  const members = new Map(context.withRole('member').map((node) => [node.name, serverOf(node)]));
  const [first] = nodes;
  const { version = 'unknown' } = first ? await serverOf(first).call('maintenance/status') : {};
  const succession = electedLeader(members, (leader, next) =>
    leader.call('maintenance/transfer-leadership', { targetID: next }),
  );
  return { version: String(version), ...(members.size > 0 && { succession }) };
};

/** Resolves when the member knows the leader, and answers a linearizable read. */
const waitUntilReady = async (node: Node, signal: AbortSignal): Promise<void> => {
  const member = serverOf(node);
  const knowsLeader = async (): Promise<true | undefined> =>
    (await member.leaderView()).leader === undefined ? undefined : true;
  await until(READY_LIMIT, `${node.name} knowing a leader`, knowsLeader, signal);
  const servesReads = (): Promise<true | undefined> =>
    member.call('kv/range', { key: toBase64('\0'), count_only: true }).then(
      () => true,
      () => undefined,
    );
  await until(READY_LIMIT, `${node.name} reading with the others`, servesReads, signal);
};
