/** What `flatline tune` answers without a trace, as plain JSON. All times are in milliseconds. */
import type { Ms, Transport } from '../../base/model/cluster.ts';
import type { HeartbeatExchange } from '../../base/model/exchange.ts';
import type { ElectionOutlook, ToleranceCeilings } from '../../catalogue/systems/model/tolerance.ts';

export const SETTINGS_COMPARISON_SCHEMA = 'flatline-settings/1';

/** What each setting survives. The answer for a single system has the fields of `flatline-answer/1` too. */
export interface SettingsComparison {
  /** The name and version of this format. */
  readonly schema: string;
  /** The flatline version that produced the result. */
  readonly flatline: string;
  /** The number of monitored nodes, for which messages and false positives are added up. */
  readonly nodes: number;
  /** The loss rates of `falsePositives`, as fractions. */
  readonly losses: readonly number[];
  /** The round-trip time at which the figures hold. Absent without a network. */
  readonly network?: { readonly roundTrip: Ms };
  /** The settings, in the order in which they were written. */
  readonly settings: readonly ComparedSetting[];
  /**
   * `'fail'` if the last setting expires without a fault, can elect no successor, or breaks its system's rule for the
   * round trip. `'inconclusive'` if chance decides whether it works at this round trip.
   */
  readonly verdict: 'pass' | 'fail' | 'inconclusive';
}

export interface ComparedSetting extends SettingFigures {
  /** The detector or system, with what the user wrote for it. */
  readonly label: string;
  /** What tells the setting from the others, such as `30s/15s`. */
  readonly name: string;
  /** What a model assumes, such as `with 5 nodes`. */
  readonly assumes: readonly string[];
  /** For a model: who watches whom, and what the model was held to. */
  readonly scope?: string;
  /** The shortest timeout that the system's makers allow at this round trip. Only set if this one is shorter. */
  readonly breaksRule?: { readonly setting: string; readonly least: Ms };
  readonly warnings: readonly string[];
}

/** Each fault comes alone, and at the worst moment. */
export interface SettingFigures extends HeartbeatExchange {
  readonly interval: Ms;
  readonly transport: Transport;
  readonly detection: { readonly mean: Ms; readonly worst: Ms };
  /** The longest and the mean time until a system has recovered, if that is not the detection time. */
  readonly failover?: Ms;
  readonly meanFailover?: Ms;
  /** For a detector: the heartbeats in a row that restore its trust, and the longest time until they have arrived. */
  readonly recovery?: { readonly heartbeats: number; readonly worst: Ms };
  readonly pause: Ms;
  /** A model has only its own transport. The figure for a stream is safe, but a longer outage may pass too. */
  readonly outage: Partial<Record<Transport, Ms>>;
  /** For a lease: how long its store may refuse connections. */
  readonly refusal?: Ms;
  readonly toleratedRoundTrip: Ms | 'any';
  /** Set if the tolerances are lower bounds, because a longer fault needs a refutation by gossip. */
  readonly atMost?: ToleranceCeilings;
  /** Set if a candidate for leader gives up when its votes are late. */
  readonly election?: ElectionOutlook;
  /** The lost heartbeats in a row that it survives. Absent if they are retransmitted or retried. */
  readonly losses?: number;
  /** Whether it expires just as a heartbeat is due. */
  readonly tie: boolean;
  /** How long after a due heartbeat it expires, if that is within 3% of an interval. Negative if before. */
  readonly nearTie?: Ms;
  /** Whether it can expire although no heartbeat is lost or late. */
  readonly expiresWithoutFault: boolean;
  /** Whether its timeout depends on the jitter or loss that it has seen. Its times are those without either. */
  readonly adapts: boolean;
  readonly messagesPerSecond: number;
  /** One entry for each of `losses`. Empty if `uncalculated` is set. */
  readonly falsePositives: readonly FalsePositivesAtLoss[];
  /** The points of the chart, which always has the usual loss rates. */
  readonly curve: readonly FalsePositivesAtLoss[];
  readonly uncalculated?:
    | 'no margin'
    | 'never forgets'
    | 'gets stricter'
    | 'gossip'
    | 'retries'
    | 'too far'
    | 'may be too far';
}

export interface FalsePositivesAtLoss {
  readonly loss: number;
  readonly perDay: number;
  /** `at most` is a bound, as at a tie. `about` is an estimate. */
  readonly accuracy: 'exact' | 'at most' | 'about';
}
