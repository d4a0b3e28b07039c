/** Reads the variables in the text of an env file, such as `.env`. */
import { parseEnv } from 'node:util';

export const variablesInEnvText = (text: string): Readonly<Record<string, string>> =>
  // Node 20 drops a lone `\r`, and makes a line of spaces a part of the next variable's name.
  parseEnv(text.replace(/[\r\n]\s*/g, '\n')) as Record<string, string>;
