import { expect, it } from 'vitest';
import { FOREIGN_DELETE } from '../breach.fixture.ts';
import { styleOf } from '../text/style.ts';
import { drawProof } from './proof.ts';

it('aligns queries and outcomes, and counts time from the start of the workload', () => {
  expect(drawProof(FOREIGN_DELETE, styleOf({ width: 100, color: false, unicode: true }))).toEqual([
    '     0.41 s  c1 → redis-1  GET orders                     "c1-7f3a", held back by the test for 3.1 s',
    '     3.00 s  redis-1       orders expires',
    '     3.05 s  c2 → redis-1  SET orders c2-91be NX PX 3000  OK',
    "     3.51 s  c1 → redis-1  DEL orders                     1, and the key was c2's",
  ]);
});

it('fits a narrow ASCII terminal, and escapes what a lock has sent', () => {
  const request = {
    at: 5e9,
    line: 20,
    actor: 'c1',
    node: 'redis-1',
    text: `SET \u001b[2J ${'é'.repeat(20)}`,
    outcome: 'OK',
  };
  const lines = drawProof(
    { ...FOREIGN_DELETE, proof: [...FOREIGN_DELETE.proof, request] },
    styleOf({ width: 60, color: false, unicode: false }),
  );
  for (const line of lines) expect(line).toMatch(/^[ -~]{1,60}$/);
  expect(lines.join(' ').replace(/\s+/g, ' ')).toContain(
    "c1 -> redis-1 DEL orders 1, and the key was c2's",
  );
});
