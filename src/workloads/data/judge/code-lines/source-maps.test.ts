/** Compiles a small project, and reads the stack trace that Node.js really prints for it. */

import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { transformWithOxc } from 'vite';
import { expect, it, onTestFinished } from 'vitest';
import { filesInFolder } from '../../../../testbed/project-files.ts';
import { ProjectCode } from './project-code.ts';
import { locationIn } from './read-location.ts';

const SOURCE = `interface Seat {
  row: number;
}
function book(): Seat {
  return JSON.parse('marker');
}
book();`;
const { code, map: sourceMap } = await transformWithOxc(SOURCE, 'app.ts', { sourcemap: true });
const outputText = `${code}//# sourceMappingURL=app.js.map`;
const mapWith = (fields: object = {}): string =>
  JSON.stringify({ ...sourceMap, sources: ['../src/app.ts'], ...fields });

interface Build {
  readonly script?: string;
  readonly map?: string;
  readonly flags?: string[];
}

const locate = ({ script = outputText, map, flags = [] }: Build) => {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'source maps-')));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const files = { 'src/app.ts': SOURCE, 'dist/app.js': script, 'dist/app.js.map': map };
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    if (text) writeFileSync(join(folder, path), text);
  }
  const { stderr } = spawnSync(process.execPath, [...flags, 'dist/app.js'], { cwd: folder });
  return locationIn(
    {
      marker: 'marker',
      texts: [String(stderr)],
      comments: [],
      failed: 'alone',
      isSwallowed: false,
      hasReadableTraces: true,
    },
    new ProjectCode(filesInFolder(folder), folder),
  );
};

const WEBPACK = mapWith({ sources: ['webpack://@acme/shop/./src/app.ts?1f2e'] });
const INLINE = `data:application/json;charset=utf-8;base64,${btoa(mapWith())}`;

it.each<[string, Build]>([
  ['in a file', { map: mapWith() }],
  ['that is inline', { script: outputText.replace('app.js.map', INLINE) }],
  ['without a comment', { map: mapWith(), script: outputText.replace(/\/\/#.*/, '') }],
  [
    'whose address has a query',
    { map: mapWith(), script: outputText.replace('app.js.map', 'app.js.map?v=1') },
  ],
  [
    'that is also on a CDN',
    { map: mapWith(), script: outputText.replace('app.js.map', 'https://cdn.example/1f2e.map') },
  ],
  ['of a large bundle', { map: mapWith({ sourcesContent: [' '.repeat(2 ** 21)] }) }],
  ['with a root', { map: mapWith({ sourceRoot: '../src', sources: ['app.ts'] }) }],
  ['with a root that is no folder', { map: mapWith({ sourceRoot: '/', sources: ['app.ts'] }) }],
  ['of webpack', { map: WEBPACK }],
  ['that Node.js has applied', { map: mapWith(), flags: ['--enable-source-maps'] }],
  ['of webpack that Node.js has applied', { map: WEBPACK, flags: ['--enable-source-maps'] }],
])('follows a map %s', (_, build) => {
  expect(locate(build)).toMatchObject({
    frames: [{ file: 'src/app.ts', line: 5, function: 'book' }, { line: 7 }],
    hint: undefined,
  });
});

it.each(['', '{"version":', 'null', mapWith({ mappings: 'AAAA' })])(
  'keeps the compiled line, and asks for a map, if that is unusable (%#)',
  (map) => {
    const { frames, hint } = locate({ map });
    expect(frames[0]).toMatchObject({ file: 'dist/app.js', line: 2 });
    expect(hint).toContain('no usable source map');
  },
);

it('skips a library inside a bundle', () => {
  expect(locate({ map: mapWith({ sources: ['../node_modules/pg/client.js'] }) }).frames).toEqual(
    [],
  );
});
