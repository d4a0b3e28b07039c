/**
 * The two comparisons with a fresh instance, which show whether an idle instance had work to do.
 */

import type { Millis } from '../../../model/time.ts';
import type { Roster } from './roster.ts';

/** A fresh instance may take this long to start, on a busy machine. */
const START_LIMIT: Millis = 30_000;

/**
 * Restarts a killed peer for one piece of work, which shows that no lock is in the way. That also
 * restores what instances set up at their start, such as a schedule that a server has lost. The
 * survivor then gets a second chance.
 * @returns whether the fresh instance has worked, and the survivor still has not
 */
export const missesSecondChance = async (survivor: string, roster: Roster): Promise<boolean> => {
  const { takeoverTime } = roster;
  const peer = roster.killedPeerOf(survivor);
  if (peer === undefined) return false;
  roster.progress(`comparing ${roster.inWords([survivor])} with a fresh instance`);
  const hasAnswered = (): boolean => !roster.idle.includes(survivor);
  const workOfPeer = await roster.startFresh(peer);
  await roster.until(() => hasAnswered() || workOfPeer().length > 0, takeoverTime + START_LIMIT);
  if (hasAnswered() || workOfPeer().length === 0) return false;
  return !(await roster.leaveAlone([survivor], takeoverTime));
};

/**
 * Starts the killed survivor again. This successor must do more work than the survivor ever did,
 * since jobs that each instance submits at its start would prove nothing.
 */
export const watchSuccessor = async (survivor: string, roster: Roster): Promise<void> => {
  const { run, takeoverTime } = roster;
  roster.progress(`waiting for ${roster.inWords([survivor])} to work after a restart`);
  const work = await roster.startFresh(survivor);
  if (!(await roster.until(() => work().length > 0, takeoverTime + START_LIMIT))) return;
  // A leader's log shows nothing after the election, so there is no further work to wait for.
  if (run.subject.leadership.showsOnlyElections) return;
  while (!run.rollCall.outworks(survivor, work())) {
    const count = work().length;
    if (!(await roster.until(() => work().length > count, takeoverTime))) return;
  }
};
