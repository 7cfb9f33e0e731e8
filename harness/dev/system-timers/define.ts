import type { Ms } from '../../base/model/cluster.ts';
import type { SettingValues } from '../../catalogue/systems/model/define.ts';
import type { World } from './world.ts';

/** The timers of one or more built-in models, as their source code runs them. */
export interface SystemTimers {
  /** The models that have these timers, such as `nats:route`. */
  readonly models: readonly string[];
  /** For a state that the model does not assume: its `when`. */
  readonly when?: string;
  /** For a model that depends on the size of the cluster: another size. */
  readonly otherNodes?: number;
  /** The time until an adaptive detector has settled (default: twice the worst detection time). */
  readonly warmup?: Ms;
  /** Set if the best or the worst case needs a coincidence that random runs miss, so that it must be searched for. */
  readonly hasRareExtremes?: true;
  /** Set if the shortest fatal pause needs a coincidence that the earliest detections do not have. */
  readonly hasRarePause?: true;
  /** Why the model's detection times on a slow link are too long. They are then held to be no shorter. */
  readonly overstatesAtDelay?: string;
  /** Returns whether these values are among those at which the model errs on the safe side by over 10%. */
  isPessimisticAt?(values: SettingValues): boolean;
  /** Starts the timers. The values of durations are in milliseconds. */
  start(world: World, values: SettingValues, nodes: number): void;
}
