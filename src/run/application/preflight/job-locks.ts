/** Finds out what a self-driven program locks on Redis: the key that is named after each job, and whether a queue hands the jobs out. */
import type { LockTraits } from '../../../model/custom-lock.ts';
import { pause } from '../../../model/deadline.ts';
import type { EventOf } from '../../../model/event.ts';
import { type JobLine, type JobLock, namesOfJob, namingsIn, serverKeyOf } from '../../../model/job-lock.ts';
import type { Millis, Nanos } from '../../../model/time.ts';
import type { KeyEvent } from '../../../servers/server.ts';
import { expires } from '../../preflight/observed-keys.ts';
import type { PreflightBed } from '../../preflight/preflight-bed.ts';
import type { EventsByNode, Keys } from '../../preflight/server-inspector.ts';
import type { LockEntries } from '../../preflight/shared-lock.ts';

/** The next job confirms how keys are named, if it begins this soon. */
const NEXT_JOB_LIMIT: Millis = 2_000;
/** A line of a program stands in the history after this time at the latest. */
const LOG_DELAY: Millis = 200;
/** How often, and how long, the release of a job's keys is waited for. */
const [RELEASE_LOOKS, RELEASE_INTERVAL] = [20, 25];

/** One job, and what the servers stored during it. */
export interface SeenJob {
  readonly enter: EventOf<'enter'>;
  readonly exitAt: Nanos;
  readonly held: Keys;
  readonly entries: readonly LockEntries[];
  /** The key events up to that moment. */
  readonly events: EventsByNode;
}

/** The namings whose key went with the job. A lock outlasts the job's inner locks and markers, so the key that was deleted last comes first. */
const releasedLast = async (bed: PreflightBed, { enter, events }: SeenJob, namings: readonly JobLock[]): Promise<readonly JobLock[]> => {
  for (let looks = 1; ; looks += 1) {
    const since = [...(await bed.servers.keyEvents())].flatMap(([node, all]) => all.slice(events.get(node)?.length ?? 0));
    const removals = namings.flatMap((lock) => {
      const isRemoval = ({ key, what }: KeyEvent): boolean => key === serverKeyOf(lock, enter) && (what === 'del' || what === 'expired');
      const at = since.findIndex(isRemoval);
      return at < 0 ? [] : [{ lock, at, isDeleted: since[at]?.what === 'del' }];
    });
    if (removals.length === namings.length || looks === RELEASE_LOOKS)
      return removals
        .toSorted((one, other) => Number(other.isDeleted) - Number(one.isDeleted) || other.at - one.at)
        .map(({ lock }) => lock);
    await pause(RELEASE_INTERVAL);
  }
};

/** A number may stand in a job's name and in a key by chance. The next job refutes such a naming if it is at work without that key. */
const confirmedBy = async (bed: PreflightBed, next: EventOf<'enter'>, namings: readonly JobLock[]): Promise<readonly JobLock[]> => {
  const keys = await bed.servers.keys();
  const confirmed = namings.filter((lock) => keys.has(serverKeyOf(lock, next)));
  if (confirmed.length > 0 || namings.length === 0) return confirmed;
  const hasEnded = await bed.next('the `exit` of that job', (event) => event.type === 'exit' && event.op === next.op, LOG_DELAY);
  return hasEnded ? namings : [];
};

/** A queue stores its jobs: the job that `who` names is a member of a list, or the next job was waiting in the server's data during this one. */
const isFromQueue = ({ enter, entries }: SeenJob, next: JobLine | undefined): boolean => {
  const stored = entries.flatMap((ofNode) => [...ofNode]);
  const isMember = (name: string): boolean => stored.some(([place]) => place.endsWith(` ${name}`));
  const isStored = (name: string): boolean => isMember(name) || stored.some(([place, value]) => `${place} ${value}`.includes(`"${name}"`));
  return namesOfJob(enter).some(isMember) || (next !== undefined && next.key !== enter.key && isStored(next.key));
};

export const jobLocksOf = async (bed: PreflightBed, job: SeenJob): Promise<Pick<LockTraits, 'jobLock' | 'isQueue'>> => {
  const { enter, exitAt, held } = job;
  const expiringKeys = [...held.keys()].filter((key) => expires(held, key));
  const namings = namingsIn(expiringKeys, enter);
  const event = await bed.next('its next job', ({ type, at }) => type === 'enter' && at >= exitAt, NEXT_JOB_LIMIT);
  const next = event?.type === 'enter' ? event : undefined;
  const [jobLock = null] = await releasedLast(bed, job, next ? await confirmedBy(bed, next, namings) : namings);
  return { jobLock, ...(isFromQueue(job, next) && { isQueue: true }) };
};
