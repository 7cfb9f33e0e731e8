/** Implements `tune()` without a trace, which says what each setting survives. */

import * as z from 'zod';
import type { Report } from '../../../reports/model.ts';
import type { Ms, Transport } from '../../base/model/cluster.ts';
import { containCall } from '../../base/side-effects/contain.ts';
import type { UnreadInputOptions } from '../../base/unread.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import { intervalJitterSchema, percent } from '../../base/util/unit-schemas.ts';
import { SYSTEM_MODEL_PREFIX } from '../../candidates/loading/lineups.ts';
import type { DetectorInput } from '../../candidates/loading/resolve.ts';
import type { SettingsComparison } from '../../judge/tuning/settings-result.ts';
import { evaluateSystemSettings } from '../../operations/tune/judge/answer.ts';
import { type ComparisonOptions, compareSettings } from '../../operations/tune/judge/settings/compare.ts';
import { loadSettings, type SettingsQuery } from '../../operations/tune/judge/settings/load.ts';
import { buildSettingsToleranceReport } from '../../operations/tune/reports/first-answer.ts';
import { buildSettingsComparisonReport } from '../../operations/tune/reports/survival.ts';
import { resolveDistance } from '../../trace/generate/regions/regions.ts';
import { durationOrMsSchema, integerAtLeast } from '../config/run-options.ts';
import { anyValueSchema, parseApiOptions } from './options.ts';

/** The options of `tune()` without a trace. */
export interface TuneSettingsOptions extends UnreadInputOptions {
  /** The settings to compare, such as `'fixed:30s,interval=15s'` or `'system:kafka'`. */
  readonly detectors?: readonly DetectorInput[] | undefined;
  /** A system to put before the detectors, such as `'kafka:session.timeout.ms=10000|45000'`. */
  readonly system?: string | undefined;
  /** The settings file of each system, or several for one system. */
  readonly settings?: string | readonly string[] | undefined;
  /** The heartbeat interval of the detectors that have no `interval=`. */
  readonly interval?: string | Ms | undefined;
  /** How the detectors' heartbeats travel (default: `'oneshot'`, which loses them as UDP does). */
  readonly transport?: Transport | undefined;
  /** Whether each heartbeat of the detectors is the reply to a ping (default: false). */
  readonly roundTrip?: boolean | undefined;
  /** How much each interval of the detectors varies, such as `'25%'` (default: none). */
  readonly intervalJitter?: string | undefined;
  /** The number of monitored nodes (default: 1). */
  readonly nodes?: number | undefined;
  /** The packet loss, such as `'2%'` (default: 0.1%, 1% and 5%). */
  readonly loss?: string | undefined;
  /** A round-trip time such as `'55ms'`, or regions such as `'azure:eastus,westeurope'` (default: no delay). */
  readonly network?: string | undefined;
}

const optionsSchema = z.strictObject({
  detectors: z.array(anyValueSchema).default([]),
  system: z.string().optional(),
  settings: z.union([z.string(), z.array(z.string())]).default([]),
  interval: durationOrMsSchema.optional(),
  transport: z.enum(['oneshot', 'stream']).optional(),
  roundTrip: z.boolean().optional(),
  intervalJitter: intervalJitterSchema.optional(),
  nodes: integerAtLeast(1).optional(),
  loss: percent.refine((loss) => loss < 1, 'must be below 100%').optional(),
  network: z.string().optional(),
  ignoreUnread: z.boolean().optional(),
  useDefaults: z.boolean().optional(),
});

export function tuneSettings(options: TuneSettingsOptions): Promise<SettingsComparison> {
  return containCall(() => compareRequestedSettings(options));
}

async function compareRequestedSettings(options: TuneSettingsOptions): Promise<SettingsComparison> {
  const {
    system,
    settings,
    roundTrip,
    intervalJitter: jitter,
    ...rest
  } = parseApiOptions('tune()', optionsSchema, options);
  const detectors = [
    ...(system === undefined ? [] : [SYSTEM_MODEL_PREFIX + system]),
    ...(options.detectors ?? []),
  ];
  if (detectors.length === 0)
    throw new FlatlineError('missing-value', 'nothing to tune', {
      where: 'tune()',
      fix: 'pass `trace`, `detectors` or `system`',
    });
  return (
    await answerSettings({
      ...rest,
      detectors,
      files: [settings].flat(),
      jitter,
      roundTrip: roundTrip || undefined,
    })
  ).result;
}

export interface SettingsQuestion extends SettingsQuery, Omit<ComparisonOptions, 'network'> {
  readonly network?: string | undefined;
}

/** Jitter moves the mean interval of a model a little away from its setting. */
const OWN_INTERVAL_TOLERANCE = 0.05;

/** A single system also gets its ladder of values and its notes. */
export async function answerSettings(question: SettingsQuestion): Promise<Report<SettingsComparison>> {
  const network = question.network === undefined ? undefined : resolveDistance(question.network);
  const settings = await loadSettings(question);
  const has = (kind: string): boolean => settings.some((setting) => setting.kind === kind);
  if (question.files.length > 0 && !has('model'))
    throw new FlatlineError('conflicting-options', 'only a system has a settings file', {
      where: 'flag --settings',
      fix: 'name the system with --system, or remove --settings',
    });
  const { interval, transport, roundTrip, jitter } = question;
  const isOwnInterval = settings.every(
    (setting) =>
      setting.kind === 'model' &&
      Math.abs(setting.system.model(setting.today).interval / interval! - 1) <= OWN_INTERVAL_TOLERANCE,
  );
  const ignored = transport ?? roundTrip ?? jitter ?? (isOwnInterval ? undefined : interval);
  if (ignored !== undefined && !has('detector'))
    throw new FlatlineError('conflicting-options', 'the model of a system brings its own heartbeats', {
      fix: 'remove --interval, --transport, --round-trip and --interval-jitter. For another interval, add interval= to the system',
    });
  const [only, ...others] = settings;
  if (only!.kind === 'detector' || others.length > 0)
    return buildSettingsComparisonReport(compareSettings(settings, { ...question, network }));
  return buildSettingsToleranceReport(evaluateSystemSettings(only!, { ...question, network }), only!.system);
}
