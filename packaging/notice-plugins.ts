/** Vite plugins that ship the licences of bundled packages. */
import { readFileSync } from 'node:fs';
import { build, type Plugin, type Rolldown } from 'vite';
import { noticesOf, packagesOf } from './bundled-packages.ts';
import { sbomOf } from './sbom.ts';

const modulesIn = (files: readonly (Rolldown.OutputChunk | Rolldown.OutputAsset)[]): string[] =>
  files.flatMap((file) => (file.type === 'chunk' ? file.moduleIds : []));

/** An HTML report travels without the package, so its script carries its own notices. */
export const inlineNotices: Plugin = {
  name: 'inline-notices',
  generateBundle(_, files) {
    for (const file of Object.values(files)) {
      if (file.type === 'chunk') {
        file.code = `/*!\n${noticesOf(packagesOf(file.moduleIds))}*/\n${file.code}`;
      }
    }
  },
};

/** Builds the report's page too, and writes one list of licences and one SBOM for both bundles. */
export const pageAndNotices = (pageConfig: string): Plugin => ({
  name: 'page-and-notices',
  async generateBundle(_, files) {
    const page = [await build({ configFile: pageConfig, logLevel: 'warn' })]
      .flat()
      .flatMap((one) => ('output' in one ? one.output : []));
    const packages = packagesOf(modulesIn([...Object.values(files), ...page]));
    const { name, version, license: licence } = JSON.parse(readFileSync('package.json', 'utf8'));
    const sbom = sbomOf({ name, version, licence }, packages);
    this.emitFile({
      type: 'asset',
      fileName: 'licences.md',
      source: `# Licences of bundled packages\n\n${noticesOf(packages)}`,
    });
    this.emitFile({
      type: 'asset',
      fileName: 'sbom.cdx.json',
      source: `${JSON.stringify(sbom, null, 2)}\n`,
    });
  },
});
