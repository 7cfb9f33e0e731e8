/** The findings of a run: the conclusions that every report states, as they are stored in `result.json`. */

import type { Ms } from '../model/cluster.ts';
import type { RateUnit } from '../util/rate.ts';
import type { MedianFailover, MedianWriteOutage } from './failovers.ts';
import type { BudgetVerdict, Figures, PersistentSuspicions } from './row.ts';
import type { TrialWriteLoss } from './write-loss.ts';

/**
 * A conclusion of a run, which reports put into words. Times are in ms. A `candidate` is the label of a row,
 * and a `scenario` is the title of a scenario.
 */
export type Finding =
  | { readonly kind: 'failed' | 'interrupted' | 'interrupted repetition'; readonly reason?: string }
  | { readonly kind: 'invalid'; readonly scenario: string; readonly reason: string }
  | {
      readonly kind: 'detector failed';
      readonly scenario: string;
      readonly candidate: string;
      readonly reason: string;
    }
  /** How long a client could not write to each real system. */
  | {
      readonly kind: 'writes failed';
      /** The scenario's title. Set only if the run has several scenarios. */
      readonly scenario?: string;
      readonly systems: readonly (Required<Figures>['writes'] &
        MedianWriteOutage & {
          readonly candidate: string;
          /** The typical failover for each kind of fault, in the order in which the faults occurred. */
          readonly after: readonly MedianFailover[];
          /** The number of acknowledged writes. */
          readonly acknowledged: number;
          /** The lost writes by trial and fault. Absent if there are none, or if that was not measured. */
          readonly losses?: readonly TrialWriteLoss[];
        })[];
    }
  /**
   * For real systems that accept no writes: how long their nodes disagreed about the membership after a
   * crash.
   */
  | {
      readonly kind: 'known to all';
      /** The scenario's title. Set only if the run has several scenarios. */
      readonly scenario?: string;
      readonly systems: readonly {
        readonly candidate: string;
        /** The median time from a crash until all other nodes had detected it. */
        readonly typical: Ms;
        readonly crashes: number;
      }[];
    }
  | {
      readonly kind: 'failed check' | 'inconclusive check';
      readonly scenario: string;
      readonly condition: string;
      /**
       * The source location of the check: `file:line:column`, or `file, key` for a JavaScript or TypeScript
       * module.
       */
      readonly where: string;
      readonly candidates: readonly string[];
      /** The number of configurations to which the condition applies. */
      readonly checked: number;
      /** The explanation of the verdict for the first of `candidates`. */
      readonly reason: string;
      readonly cause?: string;
      /** Set if the check failed because the scenario can never decide it. See `Check.undecidable`. */
      readonly undecidable?: true;
      /** Set if the check failed because a live peer was never trusted again. */
      readonly endless?: true;
      /**
       * For an inconclusive check: the scored time that would decide it. Absent if more time would not help.
       */
      readonly observe?: Ms;
      readonly next?: LongerRunAction;
      /**
       * The configurations that passed all checks of the run. Set only in the run's first finding about a
       * check.
       */
      readonly passed?: readonly string[];
    }
  /**
   * Lists the configurations that passed, if no check failed. `checked` is the number of configurations with
   * checks.
   */
  | {
      readonly kind: 'passed all checks';
      readonly candidates: readonly string[];
      readonly checked: number;
    }
  /** The two kinds that name the winners. */
  | BestConfigurationFinding<'fastest without false positives' | 'fastest with few false positives'>
  /** No winner: the run is too brief to rank, or the only configuration left is flawed or unproven. */
  | BestConfigurationFinding<'unranked'>
  /** No winner: `candidates` come closest to the budget. */
  | BestConfigurationFinding<'nobody without false positives'>
  | {
      readonly kind: 'too short to choose';
      readonly group?: string;
      /** The number of configurations that could still be the best. */
      readonly open: number;
      /** The total number of configurations. */
      readonly settings: number;
      /** The labels of the configurations that could still be the best. Empty if they were not recorded. */
      readonly candidates: readonly string[];
      readonly ruledOut?: readonly RuledOutConfigurations[];
      readonly observedTime: Ms;
      /**
       * How much scored time each scenario needs before the run can choose a configuration. The warm-up is
       * not included. It is 0 if the run already had the length that flatline asks for at first.
       */
      readonly observe: Ms;
      /** How to get the missing data (default: `simulate`). */
      readonly next?: LongerRunAction;
    }
  /**
   * The fastest configuration within the budget at each heartbeat interval. The findings of each interval
   * follow it.
   */
  | {
      readonly kind: 'interval frontier';
      readonly group?: string;
      /** The false-positive budget, in false positives per link-hour. */
      readonly budget: number;
      /**
       * Set if thresholds on false positives were applied instead of the false-positive budget. A
       * configuration that is reported as `within budget` may then have a higher rate than `budget`.
       */
      readonly byThresholds?: true;
      /** The quantile of detection time to report: p99 if every interval has enough crashes for it. */
      readonly statistic: 'p50' | 'p99';
      /**
       * The heartbeat interval that the report's headline describes. This is the recommended interval if
       * there is one. If not, it is the interval in the scenario files, or the first interval of the sweep.
       * Without a file, it is the fastest one within the budget.
       */
      readonly mainInterval: Ms;
      /**
       * The interval with the fastest detection that is within the budget and passes the thresholds on
       * traffic. Absent without such thresholds.
       */
      readonly recommendedInterval?: Ms;
      /** The best configuration at each heartbeat interval, shortest interval first. */
      readonly steps: readonly IntervalSweepStep[];
    }
  /** Compares simulated scenarios with their live repeats on real processes. */
  | {
      readonly kind: 'repeated live';
      readonly group?: string;
      /** The number of scenarios whose repeat on real processes was valid and complete. */
      readonly scenarios: number;
      readonly planned: number;
      /** The reason why the first invalid repeat on real processes is invalid. Absent if none is invalid. */
      readonly reason?: string;
      /**
       * Set if the machine was busy during a valid repeat on real processes. A busy machine can cause false
       * positives.
       */
      readonly busy?: true;
      /** Set if the live scenarios are harsher than the ranked ones, and do not judge the budget. */
      readonly isHarsher?: true;
      /** The number of trials per scenario. */
      readonly trials: { readonly simulated: number; readonly live: number };
      /** The false-positive budget per link-hour. */
      readonly budget: number;
      /** The unit in which reports show rates, unless it is an hour. Stored rates are per hour. */
      readonly rateUnit?: RateUnit;
      /**
       * The simulated and the live results of each configuration, best configuration first. Only scenarios
       * with a valid, complete live repeat are included.
       */
      readonly settings: readonly {
        readonly candidate: string;
        readonly simulated: LiveRepeatFigures;
        readonly live: LiveRepeatFigures;
        readonly agreement: LiveAgreement;
        /** Set if the detection times differ significantly. */
        readonly detection?: 'slower live' | 'faster live';
      }[];
    }
  | {
      readonly kind: 'nothing to compare';
      readonly group?: string;
      readonly reason:
        | 'no crashes'
        | 'crashes discarded'
        | 'crashes unobserved'
        | 'crashes unwatched'
        | 'none noticed'
        | 'restarted first'
        | 'ended first'
        | 'watchers crashed'
        | 'live peers suspected'
        | 'live peers unobserved'
        | 'fault never occurred'
        | 'all ruled out';
      readonly crashes: number;
      /** The number of configurations. */
      readonly settings: number;
      /** The number of configurations without false positives. */
      readonly clean: number;
      /** The configurations that missed most crashes for the given `reason`. */
      readonly candidates?: readonly string[];
      /** The median time from a crash until the node restarted or the trial ended. */
      readonly within?: Ms;
      /**
       * The configurations that missed most crashes because the observers of the crashed nodes crashed too.
       */
      readonly unwatched?: readonly string[];
    }
  /**
   * Reports that live, reachable peers stayed suspected for longer than the allowance. The counts are totals
   * over all listed configurations.
   */
  | (PersistentSuspicions & {
      readonly kind: 'persistent suspicion';
      readonly scenarios: readonly string[];
      readonly candidates: readonly string[];
    })
  | {
      readonly kind: 'slow after an outage';
      readonly scenario: string;
      readonly candidates: readonly string[];
      /** The shortest and the longest median detection time among the configurations, before the outage. */
      readonly before: readonly [Ms, Ms | null];
      /**
       * The shortest and the longest median detection time among the configurations, after the outage. A time
       * is null if too few crashes were detected to compute a median.
       */
      readonly after: readonly [Ms | null, Ms | null];
      readonly outage?: Ms;
    };

/** The simulated or the live results of a configuration in a live repeat. */
export type LiveRepeatFigures = Pick<
  Figures,
  'typical' | 'falsePositives' | 'perHour' | 'observedTime' | 'crashes'
>;

/**
 * How the live false-positive rate of a configuration compares with the simulated rate.
 *
 * - `compatible`: they do not differ significantly.
 * - `too short`: they are compatible, but the live run is too short to confirm that the budget holds.
 * - `higher live`, `lower live`: they differ significantly.
 * - `no interval`: there is too little data for a test.
 */
export type LiveAgreement = 'compatible' | 'too short' | 'higher live' | 'lower live' | 'no interval';

/** The best configuration at one heartbeat interval of a sweep. */
export interface IntervalSweepStep {
  readonly interval: Ms;
  /**
   * The title of the group of scenarios that ran at this interval. Other findings about this interval have
   * the same `group`.
   */
  readonly group: string;
  readonly verdict: BudgetVerdict;
  /** The names of the scenarios that have valid results only at other intervals, as after an interrupt. */
  readonly missing?: readonly string[];
  /** The best configuration at this interval. Absent if the verdict is `none eligible`. */
  readonly best?: Pick<Figures, 'crashes' | 'falsePositives' | 'observedTime' | 'perHour' | 'traffic'> & {
    readonly candidate: string;
    readonly p50: Ms | null;
    readonly p99: Ms | null;
    /** The other configurations that could still be the best, because the run cannot rule them out. */
    readonly rivals: readonly string[];
    /** The names of the scenarios in which the next faster configuration exceeds the budget, worst first. */
    readonly limitedBy: readonly string[];
    /** Set if a longer interval is at least as fast within the budget. */
    readonly isDominated?: true;
    /**
     * The traffic thresholds that this configuration does not pass, as the user wrote them. Absent if the run
     * has no thresholds on traffic.
     */
    readonly exceededLimits?: readonly string[];
  };
  /** The scored time that each scenario needs. Set only if a longer run would decide this interval. */
  readonly observe?: Ms;
}

/**
 * What the user should do to get more data if a run is too short: run a longer simulation, observe the real
 * system for longer, record a longer trace, or merge all shards.
 */
export type LongerRunAction = 'simulate' | 'observe' | 'record' | 'merge';

/**
 * The reason why a configuration cannot be chosen as the best, however fast and accurate it is. `on a cliff`
 * means that a 3% change of its timeout would change its false positives several-fold.
 */
export type ConfigurationFlaw =
  | 'failed a check'
  | 'got a warning'
  | 'scaled model'
  | 'persistent suspicion'
  | 'breaks on a milder network'
  | 'links over budget'
  | 'trials too short'
  | 'short tolerated pause'
  | 'on a cliff';

/** Configurations that cannot be the best, with the reason that they share. */
export interface RuledOutConfigurations {
  /**
   * Why these configurations cannot be the best. `live peers suspected` also covers configurations that have
   * no results in some scenarios.
   */
  readonly why:
    | 'false positives'
    | 'slower'
    | 'missed crashes'
    | 'not measured'
    | ConfigurationFlaw
    | 'live peers suspected';
  readonly candidates: readonly string[];
}

/**
 * The finding that names the best configuration: the fastest within the budget, or else the one with the
 * fewest false positives.
 */
interface BestConfigurationFinding<K extends string> {
  readonly kind: K;
  /**
   * The title of the group of scenarios that the finding describes. Set only if the run has several groups,
   * such as different projects or heartbeat intervals.
   */
  readonly group?: string;
  /** The label of the best configuration, which the numbers in this finding describe. */
  readonly candidate: string;
  /** All configurations that tie for best, because the run cannot tell their speeds apart. */
  readonly candidates: readonly string[];
  readonly typical: Ms | null;
  readonly slowest: Ms;
  readonly crashes: number;
  readonly unnoticed: number;
  /** Set if deadlines gave some short crashes their detection time. `unnoticed` leaves those out. */
  readonly hasCompletedTimes?: true;
  readonly falsePositives: number;
  /** The number of false positives that a partition caused. */
  readonly suspectedWhileCut: number;
  /** The number of configurations that were compared. */
  readonly settings: number;
  /** The number of configurations that detected no crash, and were therefore not compared. */
  readonly blind: number;
  /**
   * Set if some scenario made every eligible configuration exceed the false-positive budget. The value is the
   * number of configurations that had about the fewest false positives. `candidate` is the fastest of them.
   */
  readonly leastWrong?: number;
  /**
   * The number of configurations that could not be chosen because they missed crashes. Set only together with
   * `leastWrong`.
   */
  readonly missing?: number;
  /** The clearly faster configurations that the run could neither prove nor rule out, fastest first. */
  readonly undecided?: readonly string[];
  /** Set if the best configuration is the only one without false positives. */
  readonly isOnlyQuiet?: true;
  /** Set if the best configuration passed all of its checks. */
  readonly passedChecks?: true;
  readonly observedTime: Ms;
  /**
   * The 95% upper confidence bound of the false-positive rate, per link-hour. Set only if the best
   * configuration had no false positives, or if all others were ruled out.
   */
  readonly atMost?: number;
  /**
   * Set if the winner depends on the scenario's `truth` key, which can allow suspicions of partitioned or
   * paused peers. `allowed` lists those peer states. `candidates` lists the configurations that would be the
   * best if such suspicions counted as false positives.
   */
  readonly ifCounted?: {
    readonly allowed: readonly ('partitioned' | 'paused')[];
    readonly candidates: readonly string[];
  };
  /**
   * All other configurations, grouped by the reason why they were ruled out. Set only if `candidate` is the
   * best because no other configuration is left.
   */
  readonly ruledOut?: readonly RuledOutConfigurations[];
}
