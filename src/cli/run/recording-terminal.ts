/** Talks to the user while a client is recorded. */

import type { RecordingTerminal } from '../../workloads/data/learn/recording/recorder.ts';
import { readLine } from '../ask-yes-or-no.ts';
import type { CommandContext } from './run-context.ts';

/** @param stopClock keeps the time that the user takes from counting, until it is disposed of */
export const recordingTerminalOf = (
  { say, progress }: CommandContext,
  stopClock?: () => Disposable,
): RecordingTerminal => ({
  say,
  awaitUser: (url, signal) =>
    progress.suspendedFor(async () => {
      using _ = stopClock?.();
      say(`Your application is at ${url}`);
      say('Open it in a browser, and do what your users do. Then press Enter here.');
      await readLine(signal);
    }),
});
