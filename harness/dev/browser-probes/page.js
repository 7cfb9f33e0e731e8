// The script of the probe page, which runs unchanged in Chromium and in flatline's page.

/** When the page starts timers from a task that is not a timer, long after it was hidden. */
const LATE_START_MS = 330_000;

/** A stall covers the deadline and the early answers. The late answers are the control. */
export const STALL_MS = 3000;
const DEADLINE_MS = 2000;
const ANSWER_DELAYS_MS = [1200, 1200, 5000, 1200, 1200, 5000, 1200, 1200];
const ROUND_MS = 8000;

/**
 * @param probes `all`, `interval` for one interval alone, `network` for sockets and no repeating timer, or `stalls`
 * @param note records an event with an optional detail
 * @param block keeps the page busy for a time, which in flatline a fault does instead
 * @returns the page's first socket
 */
export function runProbes(url, probes, note, block) {
  const loadedAt = Date.now();

  function connect(name) {
    const socket = new WebSocket(`${url}/${name}`);
    socket.addEventListener('open', () => note(`${name}:open`));
    socket.addEventListener('error', () => note(`${name}:error`));
    socket.addEventListener('close', ({ code }) => note(`${name}:close`, code));
    return socket;
  }

  function noteAfter(delay, name) {
    setTimeout(() => note(name), delay);
  }

  function startChain(delay, name) {
    setTimeout(() => {
      note(name);
      startChain(delay, name);
    }, delay);
  }

  async function startAwaitChain(delay, name) {
    for (;;) {
      await new Promise((resolve) => setTimeout(resolve, delay));
      note(name);
    }
  }

  function probeNetwork() {
    let attempts = 0;
    const connectSoon = () => setTimeout(() => connect(`attempt-${++attempts}`), 7000);
    addEventListener('offline', connectSoon);
    addEventListener('online', connectSoon);
  }

  function probeStalls() {
    const socket = connect('answers');
    async function race(answerDelay) {
      socket.send(answerDelay);
      setTimeout(() => {
        note('stall');
        block?.(STALL_MS);
      }, 300);
      const first = await new Promise((resolve) => {
        socket.onmessage = () => resolve('answer-first');
        setTimeout(resolve, DEADLINE_MS, 'deadline-first');
      });
      note(first);
    }
    for (const [round, delay] of ANSWER_DELAYS_MS.entries())
      setTimeout(() => void race(delay), (round + 0.5) * ROUND_MS);
  }

  function probeTimers(socket) {
    startChain(300, 'chain-300ms');
    void startAwaitChain(10_000, 'await-chain-10s');
    noteAfter(100_000, 'single-100s');
    noteAfter(400_000, 'single-400s');

    let hasStartedLate = false;
    socket.addEventListener('message', () => {
      noteAfter(0, 'timeout-0-from-message');
      noteAfter(7000, 'timeout-7s-from-message');
      if (hasStartedLate || Date.now() - loadedAt < LATE_START_MS) return;
      hasStartedLate = true;
      setInterval(() => note('late-interval-3s'), 3000);
      requestAnimationFrame(() => note('late-frame'));
    });

    const source = 'setInterval(() => postMessage(null), 25000)';
    new Worker(URL.createObjectURL(new Blob([source]))).addEventListener('message', () => {
      note('worker-25s');
      noteAfter(5000, 'timeout-5s-from-worker');
    });
  }

  note('load');
  document.addEventListener('visibilitychange', () => note(document.visibilityState));
  for (const type of ['freeze', 'resume']) document.addEventListener(type, () => note(type));
  for (const type of ['online', 'offline']) addEventListener(type, () => note(type));
  const socket = connect('socket');
  socket.addEventListener('message', () => note('message'));

  if (probes === 'network') probeNetwork();
  else if (probes === 'stalls') probeStalls();
  else {
    setInterval(() => {
      note('interval-25s');
      if (probes !== 'all') return;
      noteAfter(0, 'timeout-0-from-interval');
      noteAfter(5000, 'timeout-5s-from-interval');
    }, 25_000);
  }
  if (probes === 'all') probeTimers(socket);
  return socket;
}
