/**
 * Reads a text file that a user may have saved or edited, such as a configuration or a report, in
 * any common encoding. A failure becomes a short error that names the file.
 */
import { readFileSync } from 'node:fs';
import { UsageError } from '../../model/errors.ts';
import { decodeText } from '../../model/text-encoding.ts';

export const readSaved = (file: string): string => {
  try {
    return decodeText(readFileSync(file));
  } catch (cause) {
    const { code } = cause as NodeJS.ErrnoException;
    throw new UsageError(
      `${file}: ${code === 'ENOENT' ? 'there is no such file' : `cannot be read: ${code}`}`,
      { cause },
    );
  }
};
