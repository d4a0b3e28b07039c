import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { extract, pack } from 'tar-stream';
import { expect, it } from 'vitest';
import { writableForAll } from './writable-archive.ts';

it('opens folders, files and programs to all users, and keeps their content and links', async () => {
  const long = `app/${'deep/'.repeat(60)}settings`;
  const large = 'x'.repeat(300_000);
  const archive = pack();
  archive.entry({ name: 'app', type: 'directory', mode: 0o755 });
  archive.entry({ name: long, mode: 0o600 }, large);
  archive.entry({ name: 'app/link', type: 'symlink', linkname: 'start', mode: 0o777 });
  archive.entry({ name: 'app/start', mode: 0o744 }, 'run');
  archive.finalize();
  const entries = [];
  for await (const entry of writableForAll(Readable.from(archive)).pipe(extract())) {
    const { name, mode, linkname } = entry.header;
    entries.push([name, mode, (await text(entry)) || linkname]);
  }
  expect(entries).toEqual([
    ['app', 0o777, null],
    [long, 0o666, large],
    ['app/link', 0o777, 'start'],
    ['app/start', 0o777, 'run'],
  ]);
});
