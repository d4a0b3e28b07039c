/** Checks a configuration with the published schema, as an editor does. */
import { readFileSync } from 'node:fs';
import { Ajv } from 'ajv';
import { parse } from 'yaml';
import { configurationSchemaPath } from '../../servers/runtime/package-root.ts';

const validate = new Ajv({
  allErrors: true,
  strictTypes: false,
  keywords: ['errorMessage'],
}).compile(JSON.parse(readFileSync(configurationSchemaPath(), 'utf8')));

/** Each mistake with its place, such as `/jobs must be integer`. */
export const schemaMistakesIn = (yaml: string): string[] => {
  validate(parse(yaml, { logLevel: 'error' }));
  return (validate.errors ?? []).map(({ instancePath, message }) => `${instancePath} ${message}`);
};
