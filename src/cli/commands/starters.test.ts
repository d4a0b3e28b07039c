import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';

const FOLDER = join(import.meta.dirname, '../../../starters');

// These servers call `socket.getfqdn` when they start, which takes 35 s on GitHub's Macs.
it('has no Python starter whose server looks up its own host name', () => {
  const scripts = readdirSync(FOLDER, { recursive: true, encoding: 'utf8' }).filter((file) =>
    file.endsWith('.py'),
  );
  const looksUp = (file: string): boolean =>
    /HTTPServer|wsgiref|getfqdn/.test(readFileSync(join(FOLDER, file), 'utf8'));
  expect(scripts).toContain('checkout/shop.py');
  expect(scripts.filter(looksUp)).toEqual([]);
});
