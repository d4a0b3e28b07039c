/**
 * A headless Chromium for the tests of the HTML report. It opens pages from the disk, and records
 * everything that a self-contained page must not cause: console messages, errors and network
 * requests.
 */
import { pathToFileURL } from 'node:url';
import {
  type BrowserContextOptions,
  chromium,
  type LaunchOptions,
  type Page,
} from 'playwright-core';
import { findProgram } from '../servers/runtime/programs.ts';

export interface TestBrowser {
  readonly complaints: readonly string[];
  open(file: string, options?: BrowserContextOptions): Promise<Page>;
  close(): Promise<void>;
}

/** These flags keep Chromium itself from contacting any server. */
const OFFLINE = [
  '--disable-quic',
  '--disable-background-networking',
  '--disable-component-update',
  '--disable-sync',
];

export const launchOptions = (): LaunchOptions => ({
  executablePath: findProgram('chromium'),
  args: OFFLINE,
});

export const startBrowser = async (): Promise<TestBrowser> => {
  const browser = await chromium.launch(launchOptions());
  const complaints: string[] = [];
  return {
    complaints,
    async open(file, options) {
      const page = await browser.newPage(options);
      page.on('console', (message) => complaints.push(message.text()));
      page.on('pageerror', ({ message }) => complaints.push(message));
      page.on('request', (request) => {
        if (!request.url().startsWith('file:')) complaints.push(request.url());
      });
      await page.goto(pathToFileURL(file).href);
      return page;
    },
    close: () => browser.close(),
  };
};
