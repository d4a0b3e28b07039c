/** The npm packages whose code is inside a bundle, with their licences. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

export interface BundledPackage {
  readonly name: string;
  readonly version: string;
  /** An SPDX expression. */
  readonly licence: string;
  /** The licence's text, and the package's NOTICE if it has one. */
  readonly notice: string;
}

const ISC_TERMS = `Permission to use, copy, modify, and/or distribute this software for any purpose with or without fee is hereby granted, provided that the above copyright notice and this permission notice appear in all copies.

THE SOFTWARE IS PROVIDED "AS IS" AND THE AUTHOR DISCLAIMS ALL WARRANTIES WITH REGARD TO THIS SOFTWARE INCLUDING ALL IMPLIED WARRANTIES OF MERCHANTABILITY AND FITNESS. IN NO EVENT SHALL THE AUTHOR BE LIABLE FOR ANY SPECIAL, DIRECT, INDIRECT, OR CONSEQUENTIAL DAMAGES OR ANY DAMAGES WHATSOEVER RESULTING FROM LOSS OF USE, DATA OR PROFITS, WHETHER IN AN ACTION OF CONTRACT, NEGLIGENCE OR OTHER TORTIOUS ACTION, ARISING OUT OF OR IN CONNECTION WITH THE USE OR PERFORMANCE OF THIS SOFTWARE.`;

const readMatching = (folder: string, pattern: RegExp): string =>
  readdirSync(folder)
    .filter((name) => pattern.test(name))
    .map((name) => readFileSync(join(folder, name), 'utf8').trim())
    .join('\n\n');

/** A section that only names the licence does not count. */
const licenceInReadme = (folder: string): string | undefined =>
  readMatching(folder, /^readme/i)
    .split(/^#+ /m)
    .find((section) => /^licen[cs]e.*permission/is.test(section))
    ?.replace(/.*/, '')
    .trim();

/** ISC is the default of `npm init`, so some packages declare it without a text. */
const declaredLicence = (licence: unknown, author: unknown): string | undefined =>
  licence === 'ISC' && typeof author === 'string'
    ? `The package declares this licence and author, and has no licence file. These are the standard terms.\n\nCopyright (c) ${author}\n\n${ISC_TERMS}`
    : undefined;

const readPackage = (folder: string): BundledPackage => {
  const {
    name,
    version,
    license: licence,
    author,
  } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
  const text =
    readMatching(folder, /^(licen[cs]e|copying)/i) ||
    licenceInReadme(folder) ||
    declaredLicence(licence, author);
  if (!text || typeof licence !== 'string') {
    throw new Error(
      `${name} ${version} cannot be bundled: ${folder} lacks the name or the text of its licence.`,
    );
  }
  return {
    name,
    version,
    licence,
    notice: `${text}\n\n${readMatching(folder, /^notice/i)}`.trim(),
  };
};

/**
 * Sorted by name, and each version once.
 * @throws if a package has no licence to ship
 */
export const packagesOf = (modulePaths: readonly string[]): BundledPackage[] => {
  const folders = new Set(
    modulePaths.flatMap((path) => /^\/.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(path)?.[0] ?? []),
  );
  const byVersion = new Map(
    [...folders].map(readPackage).map((one) => [`${one.name} ${one.version}`, one]),
  );
  return [...byVersion.keys()].sort().flatMap((key) => byVersion.get(key) ?? []);
};

export const noticesOf = (packages: readonly BundledPackage[]): string =>
  packages
    .map(
      ({ name, version, licence, notice }) => `## ${name} ${version} (${licence})\n\n${notice}\n`,
    )
    .join('\n');
