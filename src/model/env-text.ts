/** Reads the variables in the text of an env file, such as `.env`. */
import { parseEnv } from 'node:util';

export const variablesInEnvText = (text: string): Readonly<Record<string, string>> =>
  // `parseEnv` drops a lone `\r`, which would join two lines.
  parseEnv(text.replace(/\r\n?/g, '\n')) as Record<string, string>;
