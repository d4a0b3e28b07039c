/** The build names every bundled package, and ships its licence. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { packagesOf } from '../../packaging/bundled-packages.ts';
import type { sbomOf } from '../../packaging/sbom.ts';

const built = (path: string): string =>
  readFileSync(new URL(`../../dist/${path}`, import.meta.url), 'utf8');

it('lists the packages of both bundles in the SBOM, and has the terms of each', () => {
  const { components }: ReturnType<typeof sbomOf> = JSON.parse(built('sbom.cdx.json'));
  const names = components.map(({ purl }) => purl.replace(/^pkg:npm\/|@.*/g, ''));
  expect(names).toEqual(
    expect.arrayContaining(['uplot', '%40ioredis/commands', 'pgpass', 'split-ca']),
  );
  const sections = built('licences.md').split(/^## (?=\S+ \d\S* \()/m);
  for (const { name, version } of components) {
    expect(
      sections.find((section) => section.startsWith(`${name} ${version} `)),
      name,
    ).toMatch(/permission|are permitted/i);
  }
});

it("has uPlot's licence in the script of every HTML report", () => {
  expect(built('report-page/page.js')).toMatch(
    /^\/\*!\n## uplot [^*]*Leon Sorokin[^*]*Permission is hereby granted/,
  );
});

it('refuses to bundle a package whose licence has no text', ({ onTestFinished }) => {
  const root = mkdtempSync(join(tmpdir(), 'rlc-test-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const folder = join(root, 'node_modules', 'bare');
  mkdirSync(folder, { recursive: true });
  writeFileSync(
    join(folder, 'package.json'),
    JSON.stringify({ name: 'bare', version: '1.0.0', license: 'MIT' }),
  );
  writeFileSync(join(folder, 'README.md'), '## License\n\nMIT\n');
  expect(() => packagesOf([join(folder, 'index.js')])).toThrow('bare 1.0.0 cannot be bundled');
});
