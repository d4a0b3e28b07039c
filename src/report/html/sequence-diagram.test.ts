import { expect, it } from 'vitest';
import { FOREIGN_DELETE } from '../breach.fixture.ts';
import { sequenceDiagram } from './sequence-diagram.ts';

const textsOf = (svg: string, kind: string): string[] =>
  [...svg.matchAll(new RegExp(`<text class="${kind}"[^>]*>([^<]*)`, 'g'))].map(
    ([, text = '']) => text,
  );

it('puts the server between the contenders, and draws a query and a reply for each exchange', () => {
  const svg = sequenceDiagram(FOREIGN_DELETE);
  expect(textsOf(svg, 'title')).toEqual(['c1', 'redis-1', 'c2']);
  expect(textsOf(svg, 'moment')).toEqual(['0.41 s', '3.00 s', '3.05 s', '3.51 s']);
  expect([svg.match(/class="request"/g)?.length, svg.match(/class="reply"/g)?.length]).toEqual([
    3, 3,
  ]);
});

it('hides a lifeline behind the label of an arrow that passes it', () => {
  const proof = ['redis-1', 'redis-2'].map((node) => ({
    at: 0,
    line: 1,
    actor: 'c1',
    node,
    text: 'DEL orders',
  }));
  const svg = sequenceDiagram({ ...FOREIGN_DELETE, proof });
  const [, passed = 0] = [...svg.matchAll(/class="lifeline" d="M([\d.]+)/g)].map(([, x]) =>
    Number(x),
  );
  const [, left, width] =
    [...svg.matchAll(/class="backdrop" x="([\d.]+)" y="\d+" width="(\d+)"/g)].at(-1) ?? [];
  expect(Number(left) + Number(width) / 2).toBe(passed);
  expect(svg.lastIndexOf('lifeline')).toBeLessThan(svg.indexOf('backdrop'));
});

it('shows what a lock has sent as text', () => {
  const evil = '"><script>\u202e';
  const svg = sequenceDiagram({
    ...FOREIGN_DELETE,
    proof: [{ at: 0, line: 1, actor: evil, node: `${evil}2`, text: evil, outcome: evil }],
  });
  expect(svg).not.toMatch(/<script|\u202e/);
  expect(textsOf(svg, 'said')).toEqual(['&quot;&gt;&lt;script&gt;\\u{202e}']);
});
