/**
 * The JSON Schema of scenario files, with which editors check them and complete words.
 * docs/scenario.schema.json is generated from it.
 */
import { z } from 'zod';
import { LOCKS } from '../../../locks/built-in/catalogue.ts';
import { faultSchema, scenarioSchemaWith } from './schema.ts';

/** Draft 7 is the latest that all editors know. */
export const jsonSchema = (): object =>
  z.toJSONSchema(
    scenarioSchemaWith({
      fault: faultSchema.meta({ id: 'fault' }),
      lock: z.enum(LOCKS.map(({ name }) => name)).meta({ id: 'lock' }),
    }).meta({
      title: 'A scenario of redlock-chaos',
    }),
    { io: 'input', target: 'draft-7' },
  );
