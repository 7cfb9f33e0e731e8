// Akka's rule as applications write it: a class that reads the clock, and is asked whether its peer is available.
import { defineDetector } from 'flatline';

const WINDOW = 200;
const ACCEPTABLE_PAUSE_MS = 2000;
const MIN_DEVIATION_MS = 100;

class FailureDetector {
  #gaps = [];
  #last;
  #sum = 0;
  #squares = 0;

  constructor(threshold) {
    this.threshold = threshold;
  }

  heartbeat() {
    const now = Date.now();
    const gap = this.#last === undefined ? 1000 : now - this.#last;
    const dropped = this.#gaps.push(gap) > WINDOW ? this.#gaps.shift() : 0;
    this.#sum += gap - dropped;
    this.#squares += gap * gap - dropped * dropped;
    this.#last = now;
  }

  isAvailable() {
    const mean = this.#sum / this.#gaps.length;
    const variance = Math.max(MIN_DEVIATION_MS ** 2, this.#squares / this.#gaps.length - mean * mean);
    const y = (Date.now() - this.#last - mean - ACCEPTABLE_PAUSE_MS) / Math.sqrt(variance);
    return Math.log10(1 + Math.exp(y * (1.5976 + 0.070566 * y * y))) < this.threshold;
  }
}

export default defineDetector({
  params: { threshold: 8 },
  level: {
    threshold: () => 1,
    create({ threshold }) {
      const detector = new FailureDetector(threshold);
      return { heartbeat: () => detector.heartbeat(), suspicion: () => (detector.isAvailable() ? 0 : 1) };
    },
  },
});
