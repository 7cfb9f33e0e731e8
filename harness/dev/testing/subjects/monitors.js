/** Monitors in the styles that people write. Each is the `monitor` of a detector whose timeout is about 2.5 s. */

const TIMEOUT = 2500;

/** Each heartbeat restarts a timer. `bug` is `no-clear`, `no-trust` or `fires-once`. */
export function restartedTimer({ timeout = TIMEOUT, bug }, { suspect, trust }) {
  let timer;
  let hasFired = false;
  const expire = () => {
    if (bug !== 'fires-once' || !hasFired) suspect();
    hasFired = true;
  };
  return {
    heartbeat() {
      if (bug !== 'no-clear') clearTimeout(timer);
      timer = setTimeout(expire, timeout).unref();
      if (bug !== 'no-trust') trust();
    },
  };
}

/** A sweep looks for a silent peer. */
export function sweep({ timeout = TIMEOUT, period = 700 }) {
  let last = performance.now();
  let isDown = false;
  setInterval(() => {
    isDown ||= performance.now() - last >= timeout;
  }, period);
  return {
    heartbeat() {
      last = performance.now();
      isDown = false;
    },
    isSuspected: () => isDown,
  };
}

/** Counts the rounds without a heartbeat. `bug` is `no-reset`. */
export function missCounter({ limit = 3, bug }, { interval, suspect, trust }) {
  let hasHeard = false;
  let missed = 0;
  setInterval(() => {
    if (!hasHeard && ++missed >= limit) suspect();
    hasHeard = false;
  }, interval);
  return {
    heartbeat() {
      hasHeard = true;
      if (bug !== 'no-reset') missed = 0;
      trust();
    },
  };
}

/** One timer, which sets itself again for the rest of the timeout if a heartbeat has come meanwhile. */
export function lazyTimer(_, { suspect, trust }) {
  let last;
  let isArmed = false;
  const check = () => {
    const left = last + TIMEOUT - performance.now();
    isArmed = left >= 1;
    if (isArmed) setTimeout(check, left);
    else suspect();
  };
  return {
    heartbeat() {
      last = performance.now();
      if (!isArmed) check();
      trust();
    },
  };
}

/** Never clears a timer. Only that of the latest heartbeat acts. */
export function generations(_, { suspect, trust }) {
  let latest = 0;
  return {
    heartbeat() {
      setTimeout((own) => own === latest && suspect(), TIMEOUT, ++latest);
      trust();
    },
  };
}

/** A new or suspected peer is trusted only at its `rise`th heartbeat. */
export function recoveryThreshold({ rise = 3 }) {
  let streak = 0;
  const timer = setTimeout(() => {
    streak = 0;
  }, TIMEOUT);
  return {
    heartbeat() {
      streak++;
      timer.refresh();
    },
    isSuspected: () => streak < rise,
  };
}

/** A timer restores trust, once a returning peer has had no timeout for a while. */
export function timedProbation({ probation = 4300 }) {
  let state = 'up';
  let silence;
  let release;
  return {
    heartbeat() {
      clearTimeout(silence);
      silence = setTimeout(() => {
        clearTimeout(release);
        state = 'down';
      }, TIMEOUT);
      if (state !== 'down') return;
      state = 'probation';
      release = setTimeout(() => {
        state = 'up';
      }, probation);
    },
    isSuspected: () => state !== 'up',
  };
}

/** Returns a function that takes each arrival, and returns 2.5 times the mean of the last `window` gaps. */
export function createAdaptiveTimeout(window, interval) {
  const arrivals = [];
  return (at) => {
    if (arrivals.push(at) > window + 1) arrivals.shift();
    return 2.5 * (arrivals.length > 1 ? (at - arrivals[0]) / (arrivals.length - 1) : interval);
  };
}

/** A sweep applies an adaptive timeout, so no pending timer shows what the monitor has learned. */
export function adaptiveSweep({ window = 400, period = 700 }, { interval, suspect, trust }) {
  const getTimeout = createAdaptiveTimeout(window, interval);
  let deadline = Number.POSITIVE_INFINITY;
  setInterval(() => performance.now() >= deadline && suspect(), period);
  return {
    heartbeat(at) {
      deadline = at + getTimeout(at);
      trust();
    },
  };
}

/** The timer of each heartbeat depends on all earlier ones. */
export function growingTimer(_, { suspect, trust }) {
  let timer;
  let count = 0;
  return {
    heartbeat() {
      clearTimeout(+timer);
      timer = setTimeout(suspect, TIMEOUT + count++);
      trust();
    },
  };
}
