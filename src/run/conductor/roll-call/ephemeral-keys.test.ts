import { expect, it } from 'vitest';
import { familyOfKey } from './ephemeral-keys.ts';

it.each([
  ['/microservices/prices/*', '/microservices/prices/c1', '/microservices/prices/host-a:8080'],
  ['election/report/*', 'election/report/694d7a1b2c3d4e05', 'election/report/7587869'],
  ['/latch/*', '/latch/_c_36af91de-cdba-410a-866d-3d903fcf20d3-latch-0000000007'],
  ['/members/*/*', '/members/36af91de-cdba-410a-866d-3d903fcf20d3/address'],
  ['/leader', '/leader'],
  ['/worker-*', '/worker-0000000001', '/worker-0000000012'],
])('gives the family %s to the keys of every session', (family, ...keys) => {
  expect(new Set(keys.map(familyOfKey))).toEqual(new Set([family]));
});
