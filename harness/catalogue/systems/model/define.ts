/** What flatline knows of a real system: its heartbeat settings, the detector that models them, and its settings file. */
import type { Ms, Transport } from '../../../base/model.ts';
import { parseDuration } from '../../../base/util/units.ts';
import type { SystemLog } from '../logs/events.ts';
import type { RealSystem } from '../run/shared/define.ts';
import type { AfterCrash } from './crash-effect.ts';

/** The model of a system: its settings, their defaults, and the detector that they configure. */
export interface System {
  /** The system's display name. */
  readonly title: string;
  /** The version or commit from which the defaults were taken. */
  readonly version: string;
  /** The files and lines that define the defaults. */
  readonly source: string;
  /** Where the defaults were verified: in the source code, in documents that quote it, or partly in each. */
  readonly verified: 'source' | 'partly' | 'second-hand';
  /**
   * How the system checks that a peer is alive. Probes, gossip, tokens and leases are modelled as heartbeats at the
   * same rate.
   */
  readonly protocol: 'heartbeat' | 'probe' | 'gossip' | 'token' | 'lease';
  /**
   * On a persistent TCP connection (`stream`), a lost heartbeat is retransmitted and arrives late. With `oneshot`,
   * a lost heartbeat never arrives.
   */
  readonly transport?: Transport;
  /** What the system does after it detects a crash, and how long that takes. */
  readonly crash?: AfterCrash;
  /** The system's settings, by the names that its documentation uses. */
  readonly settings: Readonly<Record<string, SystemSetting>>;
  /** What the model omits, or behaviour that may surprise users. */
  readonly note?: string;
  /** One sentence about a setting that can matter more than the settings that `tune` changes. */
  readonly besides?: string;
  /** The vendor's rule for networks with long round-trip times. */
  readonly roundTrips?: RoundTripRule;
  /** The name of the model that has the defaults of older versions. */
  readonly earlier?: string;
  /** The consequence of a false positive, such as "a job runs twice". */
  readonly falsePositive?: string;
  /** The name and format of the system's settings file. */
  readonly file?: SettingsFile;
  /**
   * The setting that determines when an unfinished task is redelivered to another worker. Heartbeats do not extend
   * this timeout, so only the task duration matters.
   */
  readonly redelivery?: string;
  /** Matches a settings file that uses this system, even if the file contains none of its settings. */
  readonly inUse?: RegExp;
  /** Matches a settings file of this system, but not one of a similar system. */
  readonly recognized?: RegExp;
  /** Prefixes that may precede the name of a setting, as in `consumer.session.timeout.ms`. */
  readonly prefixes?: readonly string[];
  /**
   * The prefix of the settings in a Spring Boot file, such as `spring.kafka.consumer.properties`. Spring ignores
   * settings elsewhere.
   */
  readonly spring?: string;
  /**
   * Programs and client libraries that name or interpret some settings differently. The first library that matches
   * a file is used.
   */
  readonly libraries?: readonly Library[];
  /** The call in source code that takes the settings as options, such as `new Worker`. */
  readonly call?: string;
  /** Set if the system ignores everything after the digits of a value, so that `5s` means 5. */
  readonly ignoresUnits?: true;
  /** Parses suspicions and related events from the system's log. */
  readonly log?: SystemLog;
  /** The Prometheus metrics that measure the durations to which the timeout applies. */
  readonly metrics?: SystemMetrics;
  /** How `flatline run --system` starts the real system. */
  readonly run?: RealSystem;
  /**
   * The images and commands that use these defaults. Needed if several programs share settings but have different
   * defaults.
   */
  readonly programs?: readonly string[];
  /** Models of the system's other failure detectors. */
  readonly variants?: Readonly<Record<string, System>>;
  /** Maps values of the settings to a heartbeat interval and a detector. */
  model(values: Values): Model;
  /** Returns the reason why the system rejects these values, either at startup or as a change. */
  problem?(values: Values): string | undefined;
  /**
   * Returns a warning if the system accepts these values, but they are harmful or have no effect. `tune` never
   * recommends such values.
   */
  warning?(values: Values): string | undefined;
  /** Returns the other settings that must change along with the setting `changed`. */
  together?(values: Values, changed: string): Values;
  /** Set to `'none'` if the source code was checked and does not restrict the values. */
  readonly limits?: 'none';
}

export interface RoundTripRule {
  /** The setting that must last several round trips. */
  readonly timeout: string;
  /** How many. */
  readonly atLeast: number;
  /** A setting that should last about one: from so many round trips to so many. */
  readonly interval?: { readonly name: string; readonly from: number; readonly to: number };
  /** Who says so, as in "etcd’s tuning guide". */
  readonly source: string;
}

export interface SystemMetrics {
  /** The setting that the times of the histograms are compared with. */
  readonly timeout: string;
  /** Names without `_bucket`, each with what it counts, as in "disk writes". */
  readonly histograms: Readonly<Record<string, string>>;
  /** What all its series have. */
  readonly labels?: Readonly<Record<string, string>>;
  /** Series that differ in these labels can have different settings. */
  readonly apart?: readonly string[];
  /** Which of the histograms `roundTrips` of the system is about. */
  readonly roundTrips?: string;
  /** A counter of the times that a member found a leader. */
  readonly leaders?: string;
  /** A counter of every probe by its `result`, and the setting that says how many must fail in a row. Histograms lack those that failed. */
  readonly probes?: { readonly counter: string; readonly inRow: string };
  /** What these metrics cannot show, in sentences. */
  readonly hidden: string;
}

export interface Library {
  /** What a file that uses it has. */
  readonly used: RegExp;
  /** Its own names, with the settings that they are. */
  readonly names?: Readonly<Record<string, string>>;
  /** What a number without a unit means there. */
  readonly bare?: 'ms' | 's';
  /** Its own defaults, durations in ms. */
  readonly defaults?: Values;
  /** It implements the protocol itself, so what is true of the system's own client need not be true of it. */
  readonly client?: ClientFacts;
  /** Settings that have no effect in a file that uses it, each with the reason. */
  readonly ignores?: Readonly<Record<string, string>>;
  /** What these values mean there, as a sentence. */
  note?(values: Values): string | undefined;
  /** Why other values may be in force than those in the file. */
  doubt?(values: Values, set: readonly string[]): string | undefined;
}

/** Replaces these facts of the system where a settings file uses the library. */
export interface ClientFacts extends Pick<System, 'version' | 'source' | 'besides' | 'note'> {
  /** Settings of the system that it does not have. The model must not need them. */
  readonly lacks?: readonly string[];
  /** Why it does not start with these values, in addition to the limits of the system. */
  problem?(values: Values): string | undefined;
}

/** The value of each setting: durations in ms, others as they are. */
export type Values = Readonly<Record<string, number>>;

export interface SystemSetting {
  readonly default: number;
  /** How the settings file writes it: as `3s`, as a number of milliseconds or seconds, or as a plain number. */
  readonly unit: 'duration' | 'ms' | 's' | 'number';
  readonly description: string;
  /** Values to compare with the current one. Without any, `tune` does not change the setting. */
  readonly values: readonly number[];
  /** Where it is in the settings file (default: its name). Of several places, the first one is usual. */
  readonly path: readonly string[];
  /** Earlier names, which still work wherever people write or stored them. */
  readonly formerly?: readonly string[] | undefined;
  /** The one of its names that counts only if a file has none of the others, and the blocks in which that name means something else. */
  readonly fallback?: { readonly name: string; readonly notIn?: readonly string[] } | undefined;
  /** The value in force if a settings file lacks it, where nearly all files have another one than that (default: `default`). */
  readonly absent?: number | undefined;
  /** What a number without a unit means where others write `3s`, as in `--lease-duration=15`. */
  readonly bare?: 'ms' | 's' | undefined;
  /** Values that switch the check off, with what follows from that. */
  readonly off?: Readonly<Record<string, string>> | undefined;
}

/** The detector that behaves like the system. */
export interface Model extends ModelledDetector {
  /** Time between heartbeats. */
  readonly interval: Ms;
  /** For leases: the holder gives up before others notice, so false positives are those of this second detector. */
  readonly holder?: ModelledDetector & {
    readonly interval: Ms;
    /** It cannot renew an expired lease, even if nobody has taken over yet. */
    readonly final?: true;
    /** The same on a recording of renewals, if the holder tries more often than that to renew the lease. */
    readonly renewals?: ModelledDetector & { readonly interval: Ms };
  };
}

export interface ModelledDetector {
  /** Name of a built-in detector. */
  readonly use: string;
  /** Its parameters, durations in ms. Includes every duration, because a model can be scaled as a whole. */
  readonly with: Readonly<Record<string, string | number>>;
}

export interface SettingsFile {
  readonly name: string;
  /** The language of new files. Those that exist are read in any language, unless you bring a reader of your own. */
  readonly format: FormatName | SettingsFormat;
  /** What such a file has, and those of other programs lack (default: its name). Only there, a line is added that has no similar one yet. */
  readonly own?: RegExp;
  /** Something to know before a change takes effect. */
  readonly note?: string;
  /** Values that count only when the system starts for the first time. */
  readonly initial?: {
    /** What a file with such values has. */
    readonly found: RegExp;
    /** As in "it reads them only then". */
    readonly why: string;
    /** The command that prints the values in force. */
    readonly inForce: string;
  };
}

/** For a file of your own that nothing else has a syntax like. */
export interface SettingsFormat {
  /** The value that is in force, if the file sets it. */
  find(text: string, path: string): { value: string; from: number; to: number } | undefined;
  /** The line that would set it, and the line below which it belongs. */
  add(text: string, path: string, value: string): { text: string; below: number; replaces?: true };
}

/** Your own system needs only `settings` and `model`. */
interface Description<S extends Readonly<Record<string, SystemSetting>>>
  extends Partial<Omit<System, 'settings' | 'model' | 'problem' | 'warning' | 'together' | 'run'>> {
  /** The system's settings, by the names that its documentation uses. */
  readonly settings: S;
  /** How `flatline run --system` starts the real system. */
  readonly run?: RealSystem<keyof S & string>;
  /** Maps values of the settings to a heartbeat interval and a detector. */
  model(values: Readonly<Record<keyof S, number>>): Model;
  /** Returns the reason why the system rejects these values, if it does. */
  problem?(values: Readonly<Record<keyof S, number>>): string | undefined;
  /** Returns a warning if the system accepts these values, but they are harmful or have no effect. */
  warning?(values: Readonly<Record<keyof S, number>>): string | undefined;
  /** Returns the other settings that must change along with the setting `changed`. */
  together?(values: Readonly<Record<keyof S, number>>, changed: string): Values;
}

/** `properties` has `key=value` in a line, `words` has `key value`. */
export const formatNames = ['yaml', 'properties', 'words', 'hocon', 'hcl', 'flags'] as const;
export type FormatName = (typeof formatNames)[number];

/**
 * Defines the model of a system. Make the result the default export of its file.
 *
 * Takes the fields of `System`. In the fields below, TypeScript knows the setting names that you declare in
 * `settings`, and rejects any other name.
 */
export function defineSystem<const S extends Readonly<Record<string, SystemSetting>>>(
  description: Description<S>,
): System {
  const about = { title: '', version: '', source: '', verified: 'source', protocol: 'heartbeat' };
  return { ...about, ...description } as unknown as System;
}

interface SettingOptions<V> {
  /** Values to compare with the current one. */
  readonly tune?: readonly V[];
  /** Where it is in the settings file, if not under its name. */
  readonly path?: string | readonly string[];
  readonly formerly?: SystemSetting['formerly'];
  readonly fallback?: SystemSetting['fallback'];
  readonly absent?: V;
  readonly bare?: SystemSetting['bare'];
  readonly off?: SystemSetting['off'];
}

/** A setting that the settings file writes with a unit, such as `3s`. */
export function duration(
  usual: string,
  description: string,
  options: SettingOptions<string> = {},
): SystemSetting {
  return timeSetting('duration', usual, description, options);
}

/** A setting that the settings file writes as a number of milliseconds. */
export function milliseconds(
  usual: string,
  description: string,
  options: SettingOptions<string> = {},
): SystemSetting {
  return timeSetting('ms', usual, description, options);
}

/** A setting that the settings file writes as a number of seconds. */
export function seconds(
  usual: string,
  description: string,
  options: SettingOptions<string> = {},
): SystemSetting {
  return timeSetting('s', usual, description, options);
}

/** A setting without a unit. */
export function number(
  usual: number,
  description: string,
  options: SettingOptions<number> = {},
): SystemSetting {
  const { tune = [], path = [], ...rest } = options;
  return { default: usual, unit: 'number', description, values: tune, path: [path].flat(), ...rest };
}

/**
 * Declares a setting in `defineSystem()`: `setting.duration`, `setting.milliseconds`, `setting.seconds` or
 * `setting.number`.
 */
export const setting = { duration, milliseconds, seconds, number };

function timeSetting(
  unit: SystemSetting['unit'],
  usual: string,
  description: string,
  { tune = [], path = [], absent, ...rest }: SettingOptions<string>,
): SystemSetting {
  const ms = (text: string): Ms => {
    // files of users are not always checked by a compiler
    if (typeof text === 'string') return parseDuration(text)!;
    throw new TypeError(`a duration needs its unit: write '${String(text)}s' or '${String(text)}ms'`);
  };
  return {
    default: ms(usual),
    unit,
    description,
    values: tune.map(ms),
    path: [path].flat(),
    ...(absent !== undefined && { absent: ms(absent) }),
    ...rest,
  };
}

export function defaultsOf({ settings }: System): Values {
  return Object.fromEntries(Object.entries(settings).map(([name, setting]) => [name, setting.default]));
}

/** What is in force where a settings file sets nothing. */
export function absentFrom({ settings }: System): Values {
  return Object.fromEntries(
    Object.entries(settings).map(([name, { absent, default: usual }]) => [name, absent ?? usual]),
  );
}

/** The same system with other defaults, as earlier versions and some programs have them. Write durations as `3s`. */
export function withDefaults(
  system: System,
  about: Pick<System, 'title'> & Partial<System>,
  defaults: Readonly<Record<string, string | number>>,
): System {
  const { variants: _, ...same } = system;
  const settings = Object.fromEntries(
    Object.entries(system.settings).map(([name, setting]) => {
      const own = defaults[name];
      if (own === undefined) return [name, setting];
      const usual = typeof own === 'number' ? own : parseDuration(own)!;
      const values = [...new Set([...setting.values, usual])].sort((a, b) => a - b);
      return [name, { ...setting, default: usual, values: setting.values.length > 0 ? values : [] }];
    }),
  );
  return { ...same, ...about, settings };
}

/** The current name of a setting, which may have had others; undefined if there is none. */
export function settingNamed({ settings }: System, name: string): string | undefined {
  if (Object.hasOwn(settings, name)) return name;
  return Object.keys(settings).find((one) => settings[one]!.formerly?.includes(name));
}
