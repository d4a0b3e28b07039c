import { expect, it } from 'vitest';
import { ProxyLines } from './proxy-lines.fixture.ts';
import { QueryWitness } from './query-witness.ts';
import { ServiceHolds } from './service-holds.ts';

const KEY = 'order:7';

const holdsIn = ({ events }: ProxyLines, quorum = 1): string[] => {
  const written: string[] = [];
  const holds = new ServiceHolds({
    note() {},
    record: ({ who, type }, { left } = {}) => written.push(`${who} ${left ? 'left' : type}`) > 0,
  });
  const witness = new QueryWitness(
    { pattern: 'order:*', releases: ['script abc123'] },
    quorum,
    holds,
  );
  for (const event of events) witness.see(event);
  return written;
};

it('ends a hold with its release query, also after its key has expired', () => {
  const lines = new ProxyLines()
    .takes('c1', KEY)
    .wait(1_000)
    .expires(KEY)
    .takes('c2', KEY)
    .sends('c1', 'script abc123', KEY);
  expect(holdsIn(lines)).toEqual(['c1/1 enter', 'c2/1 enter', 'c1/1 exit']);
});

it('sees no hold before the reply, nor after a reply that comes too late', () => {
  const lines = new ProxyLines().sends('c1', 'SET NX', KEY, { what: 'created', ttl: 1_000 });
  expect(holdsIn(lines)).toEqual([]);
  expect(holdsIn(lines.wait(1_100).answers('c1'))).toEqual([]);
});

it('ends a hold whose grant is reported after its release', () => {
  const lines = new ProxyLines().calls('c1', 'SET NX', KEY).calls('c1', 'script abc123', KEY);
  lines.line({ type: 'change', node: 'redis-1', key: KEY, what: 'created', by: 'c1', request: 1 });
  expect(holdsIn(lines)).toEqual(['c1/1 enter', 'c1/1 exit']);
});

it('does not take the clean-up of a failed attempt for a release that was lost with its connection', () => {
  const lines = new ProxyLines()
    .takes('c1', KEY)
    .line({ type: 'connection', by: 'c1', node: 'redis-1', connection: 1, state: 'closed' });
  lines.wait(500).takes('c2', KEY).calls('c1', 'SET NX', KEY).calls('c1', 'script abc123', KEY);
  expect(holdsIn(lines)).toEqual(['c1/1 enter', 'c2/1 enter', 'c1/1 left']);
});

it('needs the grants of a majority', () => {
  const lines = new ProxyLines().takes('c1', KEY);
  expect(holdsIn(lines, 2)).toEqual([]);
  expect(holdsIn(lines.on('redis-2').takes('c1', KEY).on('redis-3').takes('c1', KEY), 2)).toEqual([
    'c1/1 enter',
  ]);
});

it('does not add up the votes of failed attempts', () => {
  const lines = new ProxyLines()
    .takes('c1', KEY)
    .releases('c1', KEY)
    .takes('c1', KEY)
    .releases('c1', KEY);
  expect(holdsIn(lines.on('redis-2').takes('c1', KEY), 2)).toEqual([]);
});

it('begins no hold with a write of another kind, or of a longer key', () => {
  const written: string[] = [];
  const holds = new ServiceHolds({ note() {}, record: ({ key }) => written.push(key) > 0 });
  const witness = new QueryWitness(
    { pattern: 'order:*', parts: [2], acquires: ['SET NX'], releases: ['script abc123'] },
    1,
    holds,
  );
  const lines = new ProxyLines()
    .calls('c1', 'SET', 'order:list', { what: 'created' })
    .takes('c1', 'order:7:customer')
    .takes('c1', KEY);
  for (const event of lines.events) witness.see(event);
  expect(written).toEqual([KEY]);
});
