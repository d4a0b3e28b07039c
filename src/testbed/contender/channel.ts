/** The IPC channel from a child process to the conductor. */

/**
 * Resolves when the message is written. Await that before this process ends, or a message in a full
 * channel is lost. Without a conductor, the message is dropped.
 */
export const tellConductor = <Message extends object>(message: Message): Promise<void> =>
  new Promise((written) => {
    if (process.connected) process.send?.(message, undefined, undefined, () => written());
    else written();
  });
