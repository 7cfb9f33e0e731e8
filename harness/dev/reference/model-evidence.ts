/** Generates docs/evidence/models.md. */
import { systems } from '../../catalogue/systems/index.ts';
import { findEvidence } from '../../catalogue/systems/model/scope.ts';
import { EXEMPTIONS } from '../failovers/model-range.ts';
import { inlineCode, renderBulletList, renderMarkdownTable, renderReferencePage } from './markdown.ts';

const TRANSPORT_TIMERS = [
  ['`corosync`', 'knet: half of the token timeout', 'modelled'],
  ['`cockroachdb:rpc`', 'gRPC: 20 s at the client, 6 s at the server', 'modelled'],
  ['`dask`, `etcd:grpc`, `grpc`', 'TCP keepalive', 'modelled for an unreachable host'],
  ['`tikv`', 'gRPC: 13 s', 'modelled for a Region that hibernates'],
  [
    '`galera`',
    '`gmcast.peer_timeout`: 3 s',
    'it reconnects in time: three real arbitrators (26.4.23) suspected nobody in 50 pauses of 2.9 to 3.9 s, and did in one of 5.6 s',
  ],
  ['`kafka`, `kafka:new-protocol`', '`request.timeout.ms`: 30 s', 'the session outlives the connection'],
  [
    '`tikv:store-disconnected`, `tikv:store-down`',
    'gRPC: 13 s',
    'only the time of the last heartbeat counts',
  ],
  ['`kubernetes` and its leases', 'HTTP/2: 45 s', 'only the time of the last renewal counts'],
  ['`rapid`', 'gRPC without keepalive', 'none'],
  ['the other models of CockroachDB', 'gRPC: 6 s', 'fires later'],
  ['`cassandra`', 'TCP user timeout: 30 s', 'fires later'],
  ['`consul:servers`', 'Raft’s requests: 10 s', 'fires later'],
  ['`etcd`, `tikv:pd`', 'read timeout: 5 s', 'fires later'],
  ['`flink`', 'Pekko’s transport detector: 6,000 s', 'fires later'],
  ['`nats:jetstream`', 'pings of the route: 60 s', 'fires later'],
  ['`nomad`', 'yamux: 10 s for a ping', 'only the time of the last heartbeat counts'],
  ['`opensearch`', 'TCP keepalive: minutes', 'fires later'],
  ['`orleans`', 'TCP keepalive: over 90 s', 'fires later'],
  ['`pytorch:torchft`', 'HTTP/2: 80 s', 'fires later'],
  ['`rabbitmq:quorum-queues`', '`net_ticktime`: 60 s', 'fires later'],
  ['`ray`', 'gRPC: 420 s at the GCS', 'fires later'],
  ['`spark`', 'idle timeout, by default the same 120 s', 'fires no sooner'],
  ['`temporal:activities`', 'gRPC: 45 s', 'fires later'],
];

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
      `**Source** (${count('source')}): the system's timers were read in the cited files, by a language model, and rewritten naively in \`harness/dev/system-timers/\`. The model's tolerated pause, mean and worst detection and tolerated round trip are within 10% of theirs: at the defaults, and with a drawn setting 1.5 to 4 times higher and lower. The first three also hold on a slow link, where only \`orleans:10.2\` overstates detection. At some settings, \`cockroachdb:rpc\`, \`corosync\`, \`grpc\`, \`hashicorp-raft\`, \`nats\` and \`swift-cluster-membership\` err further, to the safe side. The rewrites lose no message, and their gossip takes no time.`,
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
        ['0.13.0', 'detection time and tolerated pause, at two settings and on a slow link', '3 of 10'],
        [
          '0.14.0',
          'only two causes, at the defaults: a timer of the transport, and a change upstream',
          '0 of 10',
        ],
      ],
    ),
    'The three models of 0.13.0 were all optimistic. In `corosync` and `cockroachdb:rpc`, a timer of the transport fired first. Orleans had changed.',
    'The sample of 0.14.0 was drawn with the seed 20270109 from the 94 models outside the one before. It has `consul:servers` (read in Consul 2.1.1 and Raft 1.8.0), `dask` (2026.11.0), `etcd` (3.7.5), `kafka` (4.4.0), `kafka:2.8` (2.8.2), `memberlist:wan` (0.7.0), `opensearch:leader-check` (3.10.1), `pytorch`, `rabbitmq:nodes` (4.4.2 and OTP 29.2.1) and `ray` (2.57.0). None was run. `pytorch` already follows the latest release, but only an older source could be read again.',
    '## Timers of transports',
    'A transport’s own timer makes a model optimistic if it fires first, and its loss of the connection counts as a failure or delays the next heartbeat. These timers were compared with their models at the defaults, where “later” means after the tolerated pause. Other models were not searched for one.',
    renderMarkdownTable(['model', 'timer of the transport', 'effect'], TRANSPORT_TIMERS),
    'The real Corosync 3.1.7 with libknet 1.25 ran as a ring of two on one host, and one node was frozen. The model tolerates a quarter of the token timeout.',
    renderMarkdownTable(
      ['token timeout', 'pauses that lost the token'],
      [
        ['3 s', '0 of 20 at 0.7 s; 1 of 15 at 1 s; 10 of 10 at 1.5 s'],
        ['12.1 s', '0 of 15 at 2.9 s; 3 of 12 at 4.5 s; 6 of 6 at 7 s'],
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
