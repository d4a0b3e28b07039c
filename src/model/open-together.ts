/**
 * Opens several resources one after the other, and closes all of them if one fails to open. Unlike
 * with `await using`, they stay open when the function succeeds:
 *
 *     const servers = await openTogether(async (open, close) => {
 *       const first = open(await startFirst());
 *       const second = open(await startSecond(first));
 *       return { first, second, [Symbol.asyncDispose]: close };
 *     });
 */

/** Registers a resource to be closed with the others, and returns it. */
export type Open = <T extends AsyncDisposable>(resource: T) => T;

/**
 * Calls `make`, which registers each resource with `open`. Its `close` disposes of all of them in
 * parallel. If `make` fails, that happens at once.
 */
export const openTogether = async <T>(
  make: (open: Open, close: () => Promise<void>) => Promise<T>,
): Promise<T> => {
  const opened: AsyncDisposable[] = [];
  const close = async (): Promise<void> => {
    await Promise.all(opened.map((resource) => resource[Symbol.asyncDispose]()));
  };
  const open: Open = (resource) => {
    opened.push(resource);
    return resource;
  };
  try {
    return await make(open, close);
  } catch (error) {
    await close();
    throw error;
  }
};
