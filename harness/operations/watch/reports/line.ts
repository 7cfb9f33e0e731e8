/**
 * A line of the watch screen. `tone` sets its colour or weight, but only for emphasis, so the screen is
 * readable without colour.
 */
export interface ScreenLine {
  readonly text: string;
  readonly tone?: 'suspected' | 'late' | 'strong' | 'weak' | undefined;
}
