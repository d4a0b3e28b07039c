import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { SCENARIOS } from '../../../chaos/catalogue.ts';
import type { ServiceOptions } from '../../model/service.ts';
import { readRecipe } from './recipe.ts';

it('gives a replay the requests and the options of the serial check', () => {
  const service: ServiceOptions = {
    requests: [
      {
        name: 'pay',
        refusedIf: 'no',
        http: { method: 'PUT', path: '/pay', headers: { A: 'b' }, body: '1' },
      },
      { name: 'import', command: './import', prepare: './upload' },
    ],
    prepare: './login',
    refusedIf: 'errors',
    verifySerial: true,
    state: './dump',
    ignoredData: ['table:log'],
    showValues: true,
  };
  const source = { kind: 'program', command: ['shop'], service };
  // Version 1 has `brought` for the program, and `manners` for its traits.
  const traits = { word: '', key: '', extends: false, sameValue: false, fenced: false };
  const folder = mkdtempSync(join(tmpdir(), 'recipe-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const recipe = {
    recipe: 1,
    infra: 'local',
    seed: '1',
    lock: 'shop',
    lockOptions: {},
    scenario: SCENARIOS[0],
    brought: { source, on: 'single', manners: { ...traits, work: 50 } },
  };
  writeFileSync(join(folder, 'run.json'), JSON.stringify(recipe));
  expect(readRecipe(folder).customLock).toEqual({
    source,
    on: 'single',
    traits: { ...traits, jobDuration: 50 },
  });

  writeFileSync(join(folder, 'run.json'), JSON.stringify({ recipe: 3 }));
  expect(() => readRecipe(folder)).toThrow('run.json has version 3 of its format');
});
