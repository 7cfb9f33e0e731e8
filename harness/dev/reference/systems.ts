/** Generates docs/reference/systems.md. */
import type { CatalogueItem } from '../../app/cli/catalogue.ts';
import { systems as builtInSystems } from '../../catalogue/systems/index.ts';
import { getCatalogueItems } from './items.ts';
import { inlineCode, renderBulletList, renderMarkdownTable, renderReferencePage } from './markdown.ts';

export function renderSystemsPage(): string {
  const systems = getCatalogueItems('systems');
  return renderReferencePage('Systems', [
    'The built-in models of systems that rely on heartbeats, with their default timing.',
    'Use `system:<name>` wherever you can name a detector. `flatline explain system:<name>` lists the settings of a system. The [systems guide](../systems.md) shows how to run a real system.',
    renderBulletList([
      'A model [brings its own heartbeats](running.md#models-in-a-run) to a run, and keeps its times unless you write `scale=`.',
      '*Tolerated pause* is the longest pause that never causes a false positive, and *worst detection* the longest time from a silent failure, which closes no connection, until the peer is suspected. Both assume that all earlier heartbeats were on time.',
      'The [*tolerated round trip*](../concepts.md) is that of an established link between the peer and all other nodes. Connecting or electing a leader can need a faster one.',
      '`≥` marks a system that survives longer faults only [if gossip is fast enough](running.md#models-in-a-run).',
      'A model that names a number of nodes has a variant for every size, such as `memberlist:100-nodes`.',
      'The [evidence](../evidence/models.md) says how each model was verified.',
      '*Program* is what `flatline run --system` starts. If the program is missing, flatline installs the listed version.',
    ]),
    renderMarkdownTable(
      [
        'name',
        'system',
        'heartbeat',
        'tolerated pause',
        'tolerated round trip',
        'worst detection',
        'settings file',
        'program',
        'protocol',
        'note',
      ],
      systems.map(renderSystemRow),
    ),
    '## Settings that are not modelled',
    'These settings change how a system detects a crash or recovers from it, but its model omits them. If a settings file has one, the report [names its line](settings-files.md#settings-that-are-not-modelled).',
    renderMarkdownTable(['system', 'settings'], renderUnmodelledRows()),
    '## Log lines',
    '`flatline tune <log> --system <name>` counts the log lines below as suspicions. It also recognizes the lines that report that a peer is back.',
    renderMarkdownTable(['system', 'line'], renderLogLineRows(systems)),
  ]);
}

function renderSystemRow({ name, facts }: CatalogueItem): string[] {
  const {
    title,
    heartbeat,
    pause,
    toleratedRoundTrip,
    tolerates,
    file,
    starts = '',
    protocol,
    note = '',
  } = facts!;
  return [
    inlineCode(name),
    title!,
    heartbeat!,
    pause!,
    toleratedRoundTrip!,
    tolerates!,
    file ? inlineCode(file) : '',
    starts,
    protocol!,
    note,
  ];
}

/** Returns a table row for each list of omitted settings. Systems with the same list share a row. */
function renderUnmodelledRows(): string[][] {
  const rows = Object.entries(builtInSystems).map(([name, { unmodelled = [] }]) => ({
    name,
    settings: unmodelled
      .flatMap((setting) => (setting.kind === 'key' ? setting.names : [setting.name]))
      .map(inlineCode)
      .join(', '),
  }));
  return [...Map.groupBy(rows, ({ settings }) => settings)]
    .filter(([settings]) => settings !== '')
    .map(([settings, group]) => [group.map(({ name }) => inlineCode(name)).join(', '), settings]);
}

/**
 * Returns a table row for each distinct log line. Variants of a system that write the same line share a row.
 */
function renderLogLineRows(systems: readonly CatalogueItem[]): string[][] {
  const logged = systems.filter(({ facts }) => facts!['log']);
  return [...Map.groupBy(logged, ({ facts }) => facts!['log']!)].map(([line, variants]) => [
    variants.map(({ name }) => inlineCode(name)).join(', '),
    inlineCode(line),
  ]);
}
