/**
 * A CycloneDX bill of materials. Users' audits cannot see bundled packages without one. It has no
 * date, so that builds are reproducible.
 */
import type { BundledPackage } from './bundled-packages.ts';

type Component = Omit<BundledPackage, 'notice'>;

const componentOf = (type: 'application' | 'library', { name, version, licence }: Component) => ({
  type,
  name,
  version,
  purl: `pkg:npm/${name.replace('@', '%40')}@${encodeURIComponent(version)}`,
  licenses: [{ expression: licence }],
});

export const sbomOf = (product: Component, packages: readonly Component[]) => ({
  bomFormat: 'CycloneDX',
  specVersion: '1.5',
  version: 1,
  metadata: { component: componentOf('application', product) },
  components: packages.map((one) => componentOf('library', one)),
});
