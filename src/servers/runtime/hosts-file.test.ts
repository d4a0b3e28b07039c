import { expect, it } from 'vitest';
import { hostsFileWith } from './hosts-file.ts';

it("replaces the machine's own entries for a name, and keeps the others", () => {
  const original = '127.0.0.1\tlocalhost Mongo-1 # for my stack\n::1 mongo-1\n';
  expect(hostsFileWith(original, new Map([['mongo-1', '127.9.9.1']]))).toBe(
    '127.9.9.1 mongo-1\n127.0.0.1 localhost',
  );
});
