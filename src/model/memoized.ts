/** Computes the result once for each object, which must not change. It does not keep that alive. */
export const memoized = <Argument extends object, Result>(
  compute: (argument: Argument) => Result,
): ((argument: Argument) => Result) => {
  const results = new WeakMap<Argument, Result>();
  return (argument) => results.getOrInsertComputed(argument, compute);
};
