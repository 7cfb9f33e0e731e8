/** `npm run pin-figures`: writes the revisions and figures of this version into its kit. Run it at a release. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { MEASUREMENT_REVISIONS, type SubjectKind } from '../../base/result/revision.ts';
import { flatlineVersion } from '../../base/util/host.ts';
import { KITS_FOLDER } from './kits.ts';
import { measurePinnedFigures, PINNED_FIGURES_FILE } from './pinned-figures.ts';

const pinned: Record<string, unknown> = {};
for (const [subject, revision] of Object.entries(MEASUREMENT_REVISIONS))
  pinned[subject] = { revision, figures: await measurePinnedFigures(subject as SubjectKind) };
const folder = join(KITS_FOLDER, flatlineVersion());
mkdirSync(folder, { recursive: true });
writeFileSync(join(folder, PINNED_FIGURES_FILE), `${JSON.stringify(pinned, null, 1)}\n`);
