// The work of an application: one call to the test's work address.
export const work = async (key, signal) => {
  const { ok, status } = await fetch(`${process.env.WORK_URL}/${key}`, { signal });
  if (!ok) throw new Error(`the work failed with ${status}`);
};

/** Submits a job each second. */
export const supply = (enqueue) =>
  setInterval(() => enqueue({ key: crypto.randomUUID() }).catch(console.error), 1_000);
