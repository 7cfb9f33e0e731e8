/** Judges the rules in order, and reports a rule that is broken as a consequence of another as not judged. */
import { BrokenClause, FatalContractViolation } from './clause.ts';
import type { ContractCheck } from './index.ts';
import { type ClauseVerdict, INTERRUPTED_REASON } from './verdicts.ts';

/** Collects a verdict on each rule of the detector contract, and blames each violation on its root cause. */
export class RootCauseVerdictCollector {
  readonly #checks: readonly ContractCheck[];
  readonly #run: (check: ContractCheck) => ClauseVerdict;
  readonly #verdicts = new Map<string, ClauseVerdict>();
  /** The rule with a fatal violation, after which the remaining rules are not judged. */
  disablingRule: string | undefined;

  /** @param run runs one check, and lets a `BrokenClause` propagate */
  constructor(checks: readonly ContractCheck[], run: (check: ContractCheck) => ClauseVerdict) {
    this.#checks = checks;
    this.#run = run;
  }

  /**
   * Judges the rules in order, until one has a fatal violation.
   * @param onJudged receives the number of rules that are done
   */
  judgeAll(onJudged: (done: number) => void): void {
    for (const check of this.#checks) {
      this.#judge(check);
      if (this.disablingRule !== undefined) return;
      onJudged(this.#verdicts.size);
    }
  }

  /**
   * Returns a verdict on every rule. A rule that has not run, or whose violation follows from another, is
   * listed as not judged.
   */
  list(): ClauseVerdict[] {
    return this.#checks.map(({ sentence }) => {
      const verdict = this.#verdicts.get(sentence);
      if (verdict && !verdict.broken) return verdict;
      const violated = verdict ? sentence : this.disablingRule;
      if (violated === undefined) return { sentence, notJudged: INTERRUPTED_REASON };
      const cause = this.#findRootCause(violated);
      return cause === sentence ? verdict! : { sentence, notJudged: `the rule "${cause}" is broken` };
    });
  }

  #judge(check: ContractCheck): void {
    const { sentence } = check;
    try {
      this.#verdicts.set(sentence, this.#run(check));
    } catch (error) {
      if (!(error instanceof BrokenClause)) throw error;
      this.#verdicts.set(sentence, { sentence, broken: { what: error.what, fix: error.fix } });
      if (!(error instanceof FatalContractViolation)) return;
      this.disablingRule = sentence;
      if (error.suspectedCause !== undefined) this.#judge(this.#findCheck(error.suspectedCause));
    }
  }

  /**
   * Returns the root cause of a broken rule: the rule itself, unless a rule that it presumes is broken too.
   */
  #findRootCause(sentence: string): string {
    const cause = this.#findCheck(sentence).presumes.find((presumed) => this.#verdicts.get(presumed)?.broken);
    return cause === undefined ? sentence : this.#findRootCause(cause);
  }

  #findCheck(sentence: string): ContractCheck {
    return this.#checks.find((check) => check.sentence === sentence)!;
  }
}
