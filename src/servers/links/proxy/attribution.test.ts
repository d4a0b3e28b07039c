/** A change gets an author only if nothing else can have made it. */
import { expect, it } from 'vitest';
import { Attribution, type Involvement, now, type ReportedChange } from './attribution.ts';

const removal = (mayBeExpiry: boolean): ReportedChange => ({
  subject: 'delete orders',
  after: 5n,
  mayBeExpiry: () => mayBeExpiry,
});

const suspect = (
  by: string,
  id: number,
  { isHeld = false, position = undefined as bigint | undefined } = {},
) => ({
  query: { by, id, passedAt: isHeld ? undefined : now() },
  position,
  verdict: 'may' as Involvement,
  involvement(): Involvement {
    return this.verdict;
  },
});

const attributionOf = (...suspects: ReturnType<typeof suspect>[]) => {
  const attribution = new Attribution<ReportedChange>();
  const found: unknown[] = [];
  for (const one of suspects) attribution.add(one);
  const report = (change: ReportedChange): void =>
    attribution.report(change, ({ author, isUnprompted }) =>
      found.push(isUnprompted ? 'unprompted' : author),
    );
  return { attribution, found, report };
};

it('names the only query that can have made a change, without waiting for its reply, and only once', () => {
  const { found, report } = attributionOf(suspect('c1', 1));
  report(removal(false));
  report(removal(true));
  expect(found).toEqual([{ by: 'c1', request: 1 }, 'unprompted']);
});

it('does not suspect a query that a trap holds, or that was answered before the change', () => {
  const { found, report } = attributionOf(
    suspect('c1', 1, { isHeld: true }),
    suspect('c2', 2, { position: 5n }),
  );
  report(removal(true));
  expect(found).toEqual(['unprompted']);
});

it('names no author if the reply is lost and the lease may have run out', async () => {
  const { found, report } = attributionOf(suspect('c1', 1));
  report(removal(true));
  await expect.poll(() => found, { timeout: 10_000 }).toEqual([{}]);
});

it('waits for the reply that decides between two contenders, and keeps later changes behind it', () => {
  const second = suspect('c2', 2);
  const { attribution, found, report } = attributionOf(suspect('c1', 1), second);
  report(removal(false));
  report({ ...removal(false), subject: 'create orders', after: 6n });
  expect(found).toEqual([]);
  Object.assign(second, { position: 6n, verdict: 'did' });
  attribution.review();
  expect(found).toEqual([
    { by: 'c2', request: 2 },
    { by: 'c1', request: 1 },
  ]);
});

it('names the contender, but no query, if several of its queries are possible', () => {
  const { attribution, found, report } = attributionOf(suspect('c1', 1), suspect('c1', 2));
  report(removal(false));
  attribution.flush();
  expect(found).toEqual([{ by: 'c1' }]);
});

it('concludes nothing by elimination once a connection is unreadable', () => {
  const only = suspect('c1', 1);
  const { attribution, found, report } = attributionOf(only);
  attribution.noteUnknownQueries();
  report(removal(false));
  attribution.flush();
  attribution.clear(only);
  report(removal(true));
  expect(found).toEqual([{}, {}]);
});
