/** Generates docs/evidence/models.md. */
import { systems } from '../../catalogue/systems/index.ts';
import { findEvidence } from '../../catalogue/systems/model/scope.ts';
import { EXEMPTIONS } from '../failovers/model-range.ts';
import { inlineCode, renderBulletList, renderMarkdownTable, renderReferencePage } from './markdown.ts';

export function renderModelEvidencePage(): string {
  const models = Object.entries(systems).map(([name, system]) => ({
    name,
    verification: findEvidence(system),
    source: `${system.version}; ${system.source}`,
  }));
  const count = (kind: string): number => models.filter(({ verification }) => verification === kind).length;
  const groups = Map.groupBy(models, ({ verification, source }) => `${verification} ${source}`);
  return renderReferencePage('Verification of models', [
    `What each of the ${models.length} [built-in models](../reference/systems.md) was held to.`,
    renderBulletList([
      `**Source** (${count('source')}): the system's timers were read in the cited files, by a language model, and rewritten naively in \`harness/dev/system-timers/\`. The model's tolerated pause, mean and worst detection and tolerated round trip are within 10% of theirs: at the defaults, and with a drawn setting 1.5 to 4 times higher and lower. The first three also hold on a slow link, where only \`orleans\` overstates detection. At some settings, \`grpc\`, \`hashicorp-raft\`, \`nats\` and \`swift-cluster-membership\` err further, to the safe side. The rewrites lose no message, and their gossip takes no time.`,
      `**Library** (${count('library')}): as above. Nightly, memberlist 0.7.0 also runs in virtual time, and fails no probe within the tolerated pause, outage and round trip. \`memberlist\` itself is also measured as a product.`,
      `**Product** (${count('product')}): as the first, and the [measured detection times](../failovers.md) of the real system lie within 10% of the model's range. Nightly, the real system is also paused for lengths that the model never, mostly and always suspects, under writes if it has a client. Pekko then has a window of five heartbeats, so that its φ forgets each pause. etcd and Redis Sentinel also get a slow link, with Reno as congestion control.`,
    ]),
    '## Independent samples',
    'A rewrite shares the assumptions of its model, so it finds slips, but no misreading. These samples were drawn before they were read, and measured before their fixes. Most figures were read from upstream source, and some were run. They are model-labelled.',
    renderMarkdownTable(
      ['version', 'compared', 'models with a figure over 10% wrong'],
      [
        ['0.10.0', 'detection time and tolerated pause', '12 of 26'],
        ['0.11.0', 'the same, at the defaults', '0 of 12; 2 of 12 at another setting'],
        ['0.12.0', 'also the tolerated outage and round trip, at two settings', '6 of 10'],
      ],
    ),
    '## Sources',
    renderMarkdownTable(
      ['model', 'held to', 'source'],
      [...groups.values()].map((group) => [
        group.map(({ name }) => inlineCode(name)).join(', '),
        group[0]!.verification,
        group[0]!.source,
      ]),
    ),
    '## Exempt measurements',
    'A model covers the timers of a failure detector. These real detection times have other causes:',
    renderMarkdownTable(
      ['system', 'detection', 'cause'],
      EXEMPTIONS.map(({ system, side, cause }) => [inlineCode(system), side, cause]),
    ),
  ]);
}
