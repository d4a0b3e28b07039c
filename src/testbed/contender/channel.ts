/**
 * Sends a message to the conductor. Resolves when it is written: if this process ended earlier, a
 * message in a full channel would be lost.
 */
export const tellConductor = <Message extends object>(message: Message): Promise<void> =>
  new Promise((written) => {
    if (process.connected) process.send?.(message, undefined, undefined, () => written());
    else written();
  });
