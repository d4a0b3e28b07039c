/**
 * Finds the leader among servers that elect one, as etcd and Consul do, by asking each member whom
 * it follows.
 */
import { until } from '../model/deadline.ts';
import { InfrastructureError } from '../model/errors.ts';
import type { Millis } from '../model/time.ts';
import type { Succession } from './server.ts';

/** How long the other members get to elect a new leader after the old one was cut off. */
const ELECTION_LIMIT: Millis = 5_000;

/** What one member believes about the leadership. */
export interface LeaderView {
  readonly id: string;
  /** The id of the leader that this member follows; undefined if it knows none. */
  readonly leader: string | undefined;
}

export interface ElectingMember {
  leaderView(): Promise<LeaderView>;
}

/**
 * `members` has the servers by name. `transferLeadership` asks the leader to hand over to the
 * member with the id `next`. It is omitted for servers that do not support that.
 */
export const electedLeader = <Member extends ElectingMember>(
  members: ReadonlyMap<string, Member>,
  transferLeadership?: (leader: Member, next: string) => Promise<unknown>,
): Succession => {
  /** The views of all members that answer. */
  const leaderViews = async (): Promise<ReadonlyMap<string, LeaderView>> => {
    const pendingViews = [...members].map(
      async ([name, member]) => [name, await member.leaderView().catch(() => undefined)] as const,
    );
    return new Map(
      (await Promise.all(pendingViews)).flatMap(([name, leaderView]) =>
        leaderView ? [[name, leaderView]] : [],
      ),
    );
  };
  /** The member that a majority follows, and that considers itself the leader. */
  const primary = async (): Promise<string | undefined> => {
    const views = await leaderViews();
    for (const [name, { id, leader }] of views) {
      if (id === leader && followerCountOf(id, views) * 2 > members.size) return name;
    }
    return undefined;
  };
  return {
    primary,
    proof: (name) => `a majority of members follow ${name}, and it says that it leads`,
    async follows(name) {
      const leaderView = (await leaderViews()).get(name);
      return leaderView?.leader !== undefined && leaderView.leader !== leaderView.id;
    },
    title: 'leader',
    followsProof: 'it follows another',
    whyNoPromotion: async () => '', // the members give no reason
    ...(transferLeadership && {
      async handOver() {
        const views = await leaderViews();
        const name = await primary();
        const leader = name === undefined ? undefined : members.get(name);
        const [, next] = [...views].find(([member]) => member !== name) ?? [];
        if (!leader || !next) {
          throw new InfrastructureError('there is no leader, or no member that could replace it');
        }
        await transferLeadership(leader, next.id);
      },
    }),
    /**
     * Members that hear nothing from their leader elect a new one. So the node counts as isolated
     * when each remaining member that answers follows a leader other than this node.
     */
    async isIsolated(name, signal) {
      const haveOthersMovedOn = async (): Promise<true | undefined> => {
        const views = await leaderViews();
        const leaders = [...views]
          .filter(([member]) => member !== name)
          .map(([, { leader }]) => leader);
        const followsAnother = (leader: string | undefined): boolean =>
          leader !== undefined && leader !== views.get(name)?.id;
        return leaders.length > 0 && leaders.every(followsAnother) ? true : undefined;
      };
      return until(ELECTION_LIMIT, `the others leaving ${name}`, haveOthersMovedOn, signal).catch(
        () => false,
      );
    },
  };
};

const followerCountOf = (id: string, views: ReadonlyMap<string, LeaderView>): number =>
  [...views.values()].filter(({ leader }) => leader === id).length;
