/** Opens several resources one after the other, and closes them together. */

export type Open = <T extends AsyncDisposable>(one: T) => T;

/**
 * `make` registers each resource with `open`, and gets `close` for all of them. If it fails, they
 * are closed at once.
 */
export const openTogether = async <T>(
  make: (open: Open, close: () => Promise<void>) => Promise<T>,
): Promise<T> => {
  const opened: AsyncDisposable[] = [];
  const close = async (): Promise<void> =>
    void (await Promise.all(opened.map((one) => one[Symbol.asyncDispose]())));
  const open: Open = (one) => {
    opened.push(one);
    return one;
  };
  try {
    return await make(open, close);
  } catch (error) {
    await close();
    throw error;
  }
};
