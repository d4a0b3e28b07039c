import { readFileSync } from 'node:fs';
import { expect } from 'vitest';
import { BLANK } from '../configuration/blanks.ts';
import { schemaMistakesIn } from '../configuration/schema.fixture.ts';
import { initProject } from './init-project.ts';
import { FILE } from './proposal.ts';

/** Runs `init`, and checks that its file fits the JSON schema. Returns its message. */
export const checkedInit = (lockFunction?: string): string => {
  const message = initProject(lockFunction);
  // An editor rightly marks a blank where the schema lists the choices.
  const yaml = readFileSync(FILE, 'utf8').replace(`on: ${BLANK}`, 'on: redis');
  expect(schemaMistakesIn(yaml)).toEqual([]);
  return message;
};
