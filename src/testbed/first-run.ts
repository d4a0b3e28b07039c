/** Fits Redis to the commands that the user's program sends in its first run. */

import { InfrastructureError } from '../model/errors.ts';
import type { CommandSupport } from '../servers/kinds/redis/command-support.ts';

export interface FirstRunSettings {
  readonly signal: AbortSignal;
  /** The program sends WAITAOF, so its servers need an append-only file. */
  readonly waitsForDisk?: true;
}

interface Context {
  /** The test beds of the run must report to it. */
  readonly commandSupport: CommandSupport;
  readonly signal: AbortSignal;
  readonly say: (line: string) => void;
}

/**
 * Makes the run, and begins it again if the program turns out to send WAITAOF.
 * @throws the run's error, or a UsageError if Redis has refused a command before that
 */
export const makeFirstRun = async <T>(
  { commandSupport, signal, say }: Context,
  run: (settings: FirstRunSettings) => Promise<T>,
): Promise<T> => {
  const restart = new AbortController();
  commandSupport.onWaitForDisk = () =>
    restart.abort(new InfrastructureError('the servers need an append-only file'));
  try {
    return await run({ signal: AbortSignal.any([signal, restart.signal]) }).catch(
      (error: unknown) => {
        if (!restart.signal.aborted || signal.aborted) throw error;
        say('Your program sends WAITAOF, so its servers get an append-only file.');
        commandSupport.forgetRefusals();
        return run({ signal, waitsForDisk: true });
      },
    );
  } catch (error) {
    throw signal.aborted ? error : commandSupport.explain(error);
  } finally {
    commandSupport.onWaitForDisk = undefined;
  }
};
