/** Notices that the process of a role has stopped answering. */
import type { Ms } from '../../../base/model/cluster.ts';

/** Silence is counted in checks, so that the time in which flatline itself was suspended does not count. */
const CHECK_PERIOD_MS: Ms = 250;

export class RoleWatchdog {
  readonly #checks: NodeJS.Timeout;
  #silence: Ms = 0;

  /**
   * @param owesAnswer whether the process has an order, and is free to answer it
   * @param onCheck receives the time for which the process has owed an answer
   */
  constructor(owesAnswer: () => boolean, onCheck: (silence: Ms) => void) {
    this.#checks = setInterval(() => {
      if (owesAnswer()) this.#silence += CHECK_PERIOD_MS;
      onCheck(this.#silence);
    }, CHECK_PERIOD_MS);
  }

  /** @param plannedSilence the length of a stall that the answer announces */
  recordAnswer(plannedSilence: Ms = 0): void {
    this.#silence = -plannedSilence;
  }

  stop(): void {
    clearInterval(this.#checks);
  }
}
