import { expect, it } from 'vitest';
import type { Proof } from '../../model/stored/breach.ts';
import { styleOf } from '../text/style.ts';
import { drawShortProof } from './short-proof.ts';

const query = (actor: string, text: string, decides?: string) => ({
  actor,
  node: 'db',
  text,
  decides,
});
const otherQueries = () => Array.from({ length: 10 }, () => query('c2', 'SELECT name FROM users'));

it('keeps the overwritten write of a long proof, however far it is from the marks', () => {
  const proof = [
    query('c1', 'SELECT units FROM stock', 'request'),
    ...otherQueries(),
    query('c2', 'UPDATE stock SET units = $1'),
    ...otherQueries(),
    query('c1', 'UPDATE stock SET units = $1', 'request'),
  ];
  const lines = drawShortProof(
    { proof } as unknown as Proof,
    styleOf({ width: 80, color: false, unicode: true }),
  );
  expect(lines).toHaveLength(10);
  expect(lines.filter((line) => line.includes('stock'))).toEqual([
    '   > c1  SELECT units FROM stock',
    '     c2  UPDATE stock SET units = $1',
    '   > c1  UPDATE stock SET units = $1',
  ]);
});
