/**
 * A line of the watch screen. Its tone only emphasises what the text says, so the screen is readable without
 * colour.
 */
export interface ScreenLine {
  readonly text: string;
  readonly tone?: 'suspected' | 'late' | 'strong' | 'weak' | undefined;
}
