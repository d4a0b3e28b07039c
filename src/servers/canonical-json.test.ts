import { expect, it } from 'vitest';
import { canonicalJson } from './canonical-json.ts';

it.each([
  ['{"b":[1.50,"1.50",null],\n"a":true}', '{"a": true, "b": [1.50, "1.50", null]}'],
  ['{"id":9007199254740993}', '{"id": 9007199254740993}'],
  ['{"a":1,"a":2}', '{"a": 2}'],
  ['{"__proto__":{"rawJSON":true}}', '{"__proto__": {"rawJSON": true}}'],
  ['{"a":', '{"a":'],
])('writes %j as %j', (json, text) => expect(canonicalJson(json)).toBe(text));
