/** There is no `baseURL` here, because `--client` must lead Playwright to the test by itself. */
import { resolve } from 'node:path';
import { defineConfig } from '@playwright/test';
import { launchOptions } from '../../../src/cli/browser.fixture.ts';

export default defineConfig({
  testMatch: '*.spec.ts',
  // The working folder is a temporary one, whereas the default would be in the repository.
  outputDir: resolve('test-results'),
  // A busy machine may need more than the default of 30 seconds.
  timeout: 120_000,
  use: { launchOptions: launchOptions() },
});
