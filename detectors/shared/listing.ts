/** What presets, the bibliography and the standings need to know about a built-in detector. */
export interface DetectorListing {
  /**
   * The parameters for the preset `all`, which give a timeout of two to four heartbeat intervals.
   * @param beats writes a number of intervals as a duration
   */
  typicalParams(beats: (count: number) => string): Record<string, unknown>;
  /** How the standings page shows the detector. Its tables group by `approach`, and sort by `row`. */
  readonly standings: {
    readonly title: string;
    readonly approach: 'wait a fixed time' | 'predict the next heartbeat' | 'learn the gap distribution';
    readonly row: number;
  };
  /**
   * The parameters for the standard suite of the standings, by their detection time in ms on a quiet network
   * with a 100 ms interval. The first tolerate one missing heartbeat, and the second three. The exception is
   * Weibull accrual, which is fast on a quiet network with any parameters.
   */
  readonly suiteParams: Readonly<Record<300 | 500, string>>;
  /** The papers in the detector's `cite` text, except those that another detector lists. */
  readonly papers?: readonly Reference[];
}

export interface Reference {
  readonly key: string;
  /** The authors in BibTeX form, as in "Last, First and Last, First". */
  readonly author: string;
  /**
   * The paper's title. It must be spelled exactly as in a detector's `cite` text, because papers are matched
   * to detectors by title.
   */
  readonly title: string;
  readonly year: number;
  readonly journal?: string;
  /** The journal's volume and number, as in "51(5)". */
  readonly issue?: string;
  readonly booktitle?: string;
  readonly institution?: string;
  readonly number?: string;
}
