import { Readable } from 'node:stream';
import { buffer, text } from 'node:stream/consumers';
import { gzipSync } from 'node:zlib';
import { pack } from 'tar-stream';
import { expect, it } from 'vitest';
import { withArchivesOpened } from './archives.ts';
import { logFiles } from './log-files.ts';

const archiveOf = (files: Readonly<Record<string, string | Buffer>>): Promise<Buffer> => {
  const archive = pack();
  archive.entry({ name: 'logs', type: 'directory' });
  for (const [name, content] of Object.entries(files)) archive.entry({ name }, content);
  archive.finalize();
  return buffer(archive);
};

const read = async (bytes: Buffer): Promise<string[][]> => {
  const files = await withArchivesOpened(logFiles(['-'], Readable.from([bytes])));
  return Promise.all(files.map(async ({ name, open }) => [name, await text(open())]));
};

it('reads an archive as it reads a folder', async () => {
  const archive = await archiveOf({
    'logs/b/app.log': 'b\n',
    'logs/a/app.log': 'a\n',
    'logs/._old.log.gz': 'resource fork',
    'logs/old.log.gz': gzipSync('old\n'),
  });
  for (const bytes of [archive, gzipSync(archive)]) {
    expect(await read(bytes)).toEqual([
      ['standard input/logs/a/app.log', 'a\n'],
      ['standard input/logs/b/app.log', 'b\n'],
      ['old.log.gz', 'old\n'],
    ]);
  }
});

it('takes no text for an archive', async () => {
  const log = `${'.'.repeat(256)}mustard seeds\n`;
  expect(await read(Buffer.from(log))).toEqual([['standard input', log]]);
});

it('refuses an archive that is cut off or empty', async () => {
  const archive = await archiveOf({ 'app.log': 'line\n'.repeat(1_000) });
  await expect(read(archive.subarray(0, 2_000))).rejects.toThrow('the archive is damaged');
  await expect(read(await archiveOf({}))).rejects.toThrow('the archive has no files');
});
