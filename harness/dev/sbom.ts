/**
 * The software bill of materials (SBOM) of the npm package, in CycloneDX 1.6. It has no timestamp and no
 * serial number, so the same lockfile always gives the same bytes.
 */
import type { NpmPackage } from './libraries.ts';

export interface PackageContents {
  readonly flatline: NpmPackage;
  /** Libraries whose code or data is copied into the package. */
  readonly bundled: readonly NpmPackage[];
  /** The `dependencies` of package.json, which npm installs beside the package. */
  readonly installed: readonly NpmPackage[];
  /** The bundler, which adds a few helper functions of its own to the package. */
  readonly bundler: NpmPackage;
}

/** The part of a CycloneDX component that flatline fills in. */
export interface SbomComponent {
  readonly type: 'application' | 'library';
  readonly 'bom-ref': string;
  readonly name: string;
  readonly version: string;
  readonly purl: string;
  readonly licenses: readonly ({ license: { id: string } } | { expression: string })[];
  readonly properties?: readonly { name: string; value: string }[];
}

export function formatSbom({ flatline, bundled, installed, bundler }: PackageContents): string {
  const rootComponent = toComponent(flatline, 'application');
  const components = [
    ...bundled.map((library) => toLibraryComponent(library, { isBundled: true })),
    ...installed.map((library) => toLibraryComponent(library, { isBundled: false })),
  ];
  const sbom = {
    $schema: 'http://cyclonedx.org/schema/bom-1.6.schema.json',
    bomFormat: 'CycloneDX',
    specVersion: '1.6',
    version: 1,
    metadata: {
      tools: { components: [toComponent(bundler, 'application')] },
      component: rootComponent,
    },
    components,
    dependencies: [
      { ref: rootComponent['bom-ref'], dependsOn: components.map((component) => component['bom-ref']) },
    ],
  };
  return `${JSON.stringify(sbom, null, 2)}\n`;
}

function toLibraryComponent(library: NpmPackage, { isBundled }: { isBundled: boolean }): SbomComponent {
  return {
    ...toComponent(library, 'library'),
    properties: [{ name: 'cdx:npm:package:bundled', value: String(isBundled) }],
  };
}

function toComponent({ name, version, licence }: NpmPackage, type: SbomComponent['type']): SbomComponent {
  // A package URL encodes the @ of a scope, but not the slash after it.
  const purl = `pkg:npm/${name.replace('@', '%40')}@${encodeURIComponent(version)}`;
  const isExpression = licence.includes(' ');
  return {
    type,
    'bom-ref': purl,
    name,
    version,
    purl,
    licenses: [isExpression ? { expression: licence } : { license: { id: licence } }],
  };
}
