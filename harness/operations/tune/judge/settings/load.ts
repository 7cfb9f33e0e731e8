/** Turns detectors, users' modules and the models of systems into the same thing: a watched link. */
import type { Candidate, WrittenParams } from '../../../../base/model/candidate.ts';
import type { Ms, Transport } from '../../../../base/model/cluster.ts';
import { type HeartbeatExchange, pickExchange } from '../../../../base/model/exchange.ts';
import { collectProbeTimeouts } from '../../../../base/timeout-probe.ts';
import type { UnreadInputOptions } from '../../../../base/unread.ts';
import { UNREAD } from '../../../../base/upcoming-heartbeats.ts';
import { FlatlineError } from '../../../../base/util/errors.ts';
import { formatWrittenParams, toWrittenParams } from '../../../../candidates/loading/label.ts';
import {
  type CandidateSpec,
  expandParameterGrid,
  SYSTEM_MODEL_PREFIX,
} from '../../../../candidates/loading/lineups.ts';
import { loadDetector } from '../../../../candidates/loading/load.ts';
import {
  type DetectorInput,
  parseDetectorInputs,
  resolveCandidatesOrThrow,
} from '../../../../candidates/loading/resolve.ts';
import { withClusterSize } from '../../../../catalogue/systems/model/define.ts';
import { MAX_WINDOW_HEARTBEATS } from '../../../../catalogue/systems/model/modelled-detector.ts';
import { splitSizedName } from '../../../../catalogue/systems/model/sized.ts';
import type { WatchedLink } from '../../../../catalogue/systems/model/tolerance.ts';
import {
  createBareDetector,
  probeTimeout,
  type Watcher,
} from '../../../../catalogue/systems/model/watcher.ts';
import { loadSystemWithCurrentValues } from '../../../../catalogue/systems/settings/current.ts';

export type LoadedModel = Awaited<ReturnType<typeof loadSystemWithCurrentValues>> & {
  readonly kind: 'model';
};

export interface LoadedDetector {
  readonly kind: 'detector';
  readonly name: string;
  readonly written: WrittenParams;
  readonly link: WatchedLink;
}

export type LoadedSetting = LoadedModel | LoadedDetector;

/** The heartbeats apply to each detector that is no model. */
export interface SettingsQuery extends HeartbeatExchange, UnreadInputOptions {
  readonly detectors: readonly DetectorInput[];
  readonly files: readonly string[];
  readonly interval?: Ms | undefined;
  readonly transport?: Transport | undefined;
  readonly nodes?: number | undefined;
}

/** Returns the settings in the written order. As many models as files get one each, and any other number gets all. */
export async function loadSettings(query: SettingsQuery): Promise<LoadedSetting[]> {
  const { detectors, files } = query;
  const settings: LoadedSetting[] = [];
  const specs = detectors.map((input) => ({ input, spec: parseDetectorInputs([input], '.').uses[0]! }));
  const models = specs.filter(({ spec }) => spec.use.startsWith(SYSTEM_MODEL_PREFIX));
  for (const entry of specs) {
    const index = models.indexOf(entry);
    const own = models.length === files.length ? [files[index]!] : files;
    settings.push(
      ...(await (index < 0 ? loadDetectors(entry.input, query) : loadModels(entry.spec, own, query))),
    );
  }
  return settings;
}

async function loadModels(
  spec: CandidateSpec,
  files: readonly string[],
  query: SettingsQuery,
): Promise<LoadedModel[]> {
  const { nodes = 1 } = query;
  const name = spec.use.slice(SYSTEM_MODEL_PREFIX.length);
  const models: LoadedModel[] = [];
  for (const file of files.length > 0 ? files : [undefined])
    for (const params of expandParameterGrid(spec)) {
      const written = [name, formatWrittenParams(toWrittenParams(params)).join(',')]
        .filter(Boolean)
        .join(':');
      const loaded = await loadSystemWithCurrentValues(written, file, { reading: query });
      const { maxPeers = Infinity } = loaded.system;
      if (nodes > maxPeers)
        throw new FlatlineError('too-large', `the model ${name} holds for up to ${maxPeers} peers`, {
          where: 'flag --nodes',
          fix: 'use fewer nodes, or write the timeout of a cluster of that size with -d fixed',
        });
      const isResized = nodes > 1 && !splitSizedName(name);
      models.push({
        ...loaded,
        kind: 'model',
        ...(isResized && { system: withClusterSize(loaded.system, nodes) }),
      });
    }
  return models;
}

async function loadDetectors(input: DetectorInput, query: SettingsQuery): Promise<LoadedDetector[]> {
  // The fallback only lets the detector load. A candidate that would depend on it is refused below.
  const candidates = await resolveCandidatesOrThrow(
    parseDetectorInputs([input], '.'),
    query.interval ?? 1000,
    undefined,
    {},
  );
  if (candidates.some(({ modelledSystem }) => modelledSystem))
    throw new FlatlineError('unsupported', 'there are too many models to show side by side', {
      fix: 'name the systems, or run flatline list systems',
    });
  return Promise.all(candidates.map((candidate) => describeDetector(candidate, query)));
}

async function describeDetector(candidate: Candidate, query: SettingsQuery): Promise<LoadedDetector> {
  const { label, detector: name, params, writtenParams = {}, interval = query.interval } = candidate;
  if (interval === undefined)
    throw new FlatlineError('missing-value', `${label} has no heartbeat interval`, {
      where: 'flag --detector',
      fix: 'add one to each detector, as in fixed:30s,interval=10s, or pass --interval or a trace',
    });
  const definition = await loadDetector(candidate);
  if (query.jitter && definition.needsFixedSchedule?.(params))
    throw new FlatlineError(
      'conflicting-options',
      `a random interval breaks the fixed schedule of ${label}`,
      {
        fix: 'remove --interval-jitter, or use a detector that times the gaps, such as fixed or phi',
      },
    );
  const young = { definition, params, interval, settlesAfter: MAX_WINDOW_HEARTBEATS, ...pickExchange(query) };
  // A built-in detector has no start-up phase beyond the memory that it declares.
  const memory = candidate.file === undefined ? (definition.memory?.(params) ?? 0) : Infinity;
  const observer = { ...young, settlesAfter: countSettlingHeartbeats(young, memory) };
  if (!Number.isFinite(probeTimeout(observer, 0, 0)))
    throw new FlatlineError('invalid-value', `${label} gives no finite deadline after regular heartbeats`, {
      fix: 'see `flatline detectors check`',
    });
  return {
    kind: 'detector',
    name,
    written: writtenParams,
    link: { observer, transport: query.transport ?? 'oneshot' },
  };
}

/** A detector that is older than this may not have settled. A judgement call: it is 18 hours at 1 s. */
export const MAX_SETTLING_HEARTBEATS = 64_000;

/** The timeouts in a row whose range shows how a periodic check varies them. */
const COMPARED_TIMEOUTS = 32;
const SETTLED_FRACTION = 0.001;

/**
 * Returns the age from which the timeout is that of the oldest probe. A start-up grace is flat, so two young ages
 * that agree prove nothing.
 */
function countSettlingHeartbeats(watcher: Watcher, memory: number): number {
  const { interval } = watcher;
  const ages = [watcher.settlesAfter];
  while (ages.at(-1)! <= Math.min(MAX_SETTLING_HEARTBEATS, Math.max(4 * memory, 2 * ages[0]!)))
    ages.push(2 * ages.at(-1)!);
  const isRead = (seq: number): boolean => ages.some((age) => seq >= age && seq < age + COMPARED_TIMEOUTS);
  const timeouts = collectProbeTimeouts(createBareDetector(watcher, 0), {
    count: ages.at(-1)! + COMPARED_TIMEOUTS,
    interval,
    arrivalOf: (seq) => seq * interval,
    horizonOf: (seq) => (isRead(seq) ? Number.POSITIVE_INFINITY : UNREAD),
  });
  const ranges = ages.map((age) => timeouts.slice(age, age + COMPARED_TIMEOUTS).sort());
  const final = ranges.at(-1)!;
  const isBelow = (a: Float64Array, b: Float64Array): boolean => a.at(-1)! < (1 - SETTLED_FRACTION) * b[0]!;
  return ages[1 + ranges.findLastIndex((range) => isBelow(range, final) || isBelow(final, range))]!;
}
