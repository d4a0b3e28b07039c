import { join } from 'node:path';
import { expect, it } from 'vitest';
import { sourceInWords } from '../../../model/custom-lock.ts';
import { customLockDefinition } from './custom-lock-definition.ts';

it('two modules of one name are two locks', () => {
  const names = ['lock.mjs', 'orders/lock.mjs'].map((file) =>
    sourceInWords({ kind: 'module', file: join(process.cwd(), file) }),
  );
  expect(names).toEqual(['lock.mjs', 'orders/lock.mjs']);
});

it("an application's measured lease need not be whole seconds, although etcd's are", () => {
  const traits = {
    word: 'job',
    key: '',
    extends: false,
    sameValue: false,
    fenced: false,
    ownTtl: 7_415,
  };
  const definitions = [
    traits,
    { ...traits, service: { hasOwnWork: true, application: { interval: 100 } } },
  ].map((traits) =>
    customLockDefinition({ source: { kind: 'program', command: ['app'] }, on: 'etcd', traits }),
  );
  expect(definitions.map(({ wholeSeconds }) => wholeSeconds)).toEqual([true, undefined]);
});
