import { createReadStream } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { bytesOf, HistoryBuilder } from '../../history/history-builder.fixture.ts';
import { checkHistory } from '../../judge/check-history.ts';
import { RECORDED } from '../recorded.fixture.ts';
import { HOSTILE, reported } from '../reported.fixture.ts';
import { result } from '../result.fixture.ts';
import { renderMermaid } from './mermaid.ts';

const draw = async (bytes: () => AsyncIterable<Uint8Array>) => {
  const { checks } = await checkHistory(bytes());
  return renderMermaid(reported({ runs: [result({ checks })], historyOf: bytes }));
};

it('draws how two came to be inside at once, from the grant of the first to the end of one stay', async () => {
  expect(
    await draw(() => createReadStream(join(RECORDED, 'history.jsonl'))),
  ).toMatchInlineSnapshot(`
    "%% failover on sentinel
    %% c1 and c2 were both inside lock:orders for 91 ms: both leases were running.
    sequenceDiagram
      participant p1 as c1
      participant p2 as c2
      participant p5 as redis-1
      participant p6 as redis-2
      participant p7 as redis-3
      participant p3 as redis-4
      participant p4 as redis-5
      participant p8 as ledger
      Note over p3,p4: #60;1 ms: refuse c1 #62; redis-4 and redis-5
      p1->>p5: gets lock:orders
      p1->>p6: gets lock:orders
      p1->>p7: gets lock:orders
      activate p1
      Note over p1: 168 ms: c1 is inside lock:orders
      Note over p7: 175 ms: step the clock of redis-3 by +60 s
      p2->>p7: gets lock:orders
      p2->>p3: gets lock:orders
      p2->>p4: gets lock:orders
      activate p2
      Note over p2: 180 ms: c2 is inside lock:orders
      Note over p1,p2: 180 ms: BOTH ARE INSIDE
      p2->>p8: writes for lock:orders
      Note over p2: 271 ms: c2 leaves
      deactivate p2
      p1->>p8: writes for lock:orders
    "
  `);
});

it('begins with faults that were still acting, and leaves out what was over', async () => {
  const story = new HistoryBuilder()
    .turn('c1')
    .fault('old', 'inject', { detail: 'an old one' })
    .fault('old', 'healed', { detail: 'an old one' });
  story
    .fault('cut', 'inject', { fault: 'cut', detail: 'cut it' })
    .turn('c2')
    .acquireAndEnter('c1', { nodes: ['redis-1'] })
    .wait(100);
  const lines = story
    .acquireAndEnter('c2', { nodes: ['redis-2'] })
    .exitAndRelease('c1')
    .exitAndRelease('c2')
    .finish();
  const diagram = await draw(() => bytesOf(lines));
  expect(diagram).toMatch(
    /cut it[\s\S]*gets lock:orders[\s\S]*gets lock:orders[\s\S]*BOTH ARE INSIDE/,
  );
  expect(diagram).not.toContain('an old one');
});

it('says so where there is nothing to draw', async () => {
  expect(await draw(() => bytesOf(new HistoryBuilder().turn('c1').finish()))).toContain(
    'no violation was seen',
  );
});

describe('whatever things are called', () => {
  it('every line is one of its own, and names are numbers where they could be heeded', async () => {
    const key = HOSTILE;
    const story = new HistoryBuilder()
      .acquireAndEnter('c1', { key, nodes: [HOSTILE] })
      .acquireAndEnter('c2', { key, nodes: ['end'] })
      .exitAndRelease('c1', key)
      .exitAndRelease('c2', key);
    const diagram = await draw(() => bytesOf(story.finish()));
    for (const line of diagram.trimEnd().split('\n').slice(2)) {
      expect(line).toMatch(
        /^(sequenceDiagram| {2}(participant p\d+ as|(de)?activate p\d+$|Note over p\d+(,p\d+)?:|p\d+->>p\d+:)( ([\p{L}\p{N} .,'()/+%:-]|#\d+;)+)?)$/u,
      );
    }
  });
});
