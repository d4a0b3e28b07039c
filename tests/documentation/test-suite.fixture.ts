/**
 * A project with the examples of docs/guides/in-a-test-suite.md, whose tests are run as their
 * reader runs them.
 */
import { execFile } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { examplesIn, ROOT } from './pages.fixture.ts';

const HERE = new URL('.', import.meta.url).pathname;

/** The page's examples for vitest. They have a minute each, which a busy machine may exceed. */
export const patientExamples = (): string[] =>
  examplesIn('docs/guides/in-a-test-suite.md', 'ts').map((example) =>
    example.replaceAll('60_000', '280_000'),
  );

export interface TestProject extends Disposable {
  readonly folder: string;
  /**
   * Resolves to all that it prints, whether the tests pass or not. `uniqueShipments`: the shop does
   * not ship twice.
   */
  run(
    words: readonly string[],
    environment: { readonly uniqueShipments: boolean; readonly NODE_OPTIONS?: string },
  ): Promise<string>;
}

export const makeTestProject = (
  files: Readonly<Record<string, string>>,
  packages: readonly string[] = ['ioredis'],
): TestProject => {
  const folder = mkdtempSync(join(tmpdir(), 'rlc-test-'));
  mkdirSync(join(folder, 'node_modules'));
  symlinkSync(ROOT, join(folder, 'node_modules', 'redlock-chaos'));
  for (const name of packages) {
    symlinkSync(join(ROOT, 'node_modules', name), join(folder, 'node_modules', name));
  }
  for (const name of ['shop.mjs', 'lock.mjs']) cpSync(join(HERE, name), join(folder, name));
  for (const [name, content] of Object.entries({
    'package.json': '{ "type": "module" }',
    ...files,
  })) {
    writeFileSync(join(folder, name), content);
  }
  return {
    folder,
    run: (words, { uniqueShipments, ...environment }) =>
      new Promise((resolve) => {
        // Without what this test runner says of itself: another one would listen to it.
        const { NODE_TEST_CONTEXT: _, VITEST: _vitest, ...env } = process.env;
        const options = {
          cwd: folder,
          env: {
            ...env,
            ...environment,
            NO_COLOR: '1',
            UNIQUE_SHIPMENTS: uniqueShipments ? 'yes' : 'no',
          },
        };
        execFile(process.execPath, words, options, (_error, stdout, stderr) =>
          resolve(`${stdout}${stderr}`),
        );
      }),
    [Symbol.dispose]: () => rmSync(folder, { recursive: true, force: true }),
  };
};
