/**
 * Animates the failover chart of the systems pages. The reader triggers a crash, and then sees in real time
 * how long each system takes to react.
 */
const figure = document.querySelector<HTMLElement>('.waits-of')!;
const [kill, hurry] = figure.querySelectorAll('button') as unknown as [HTMLButtonElement, HTMLButtonElement];
const clock = figure.querySelector('output')!;
const rows = [...figure.querySelectorAll<HTMLElement>('[data-after]')];
const axisMin = Number(figure.dataset['left']);
const axisMax = Number(figure.dataset['right']);
const FAST_FORWARD_FACTOR = 60;
const TICK_MS = 50;

let timer: number | undefined;
let isHurried = false;

function show(elapsed: number): void {
  const position = Math.log(Math.max(elapsed, axisMin) / axisMin) / Math.log(axisMax / axisMin);
  figure.style.setProperty('--now', `${100 * position}%`);
  const waiting = rows.filter((row) =>
    row.classList.toggle('waiting', elapsed < Number(row.dataset['after'])),
  );
  const seconds = elapsed / 1000;
  const time =
    seconds < 60
      ? `${seconds.toFixed(1)} s`
      : `${Math.floor(seconds / 60)} min ${Math.floor(seconds % 60)} s`;
  clock.textContent =
    waiting.length > 0
      ? `${time} since the crash. Still waiting: ${waiting.length} of ${rows.length}`
      : 'All systems have reacted.';
  if (waiting.length === 0) clearInterval(timer);
}

kill.addEventListener('click', () => {
  clearInterval(timer);
  let elapsed = 0;
  let last = performance.now();
  hurry.hidden = false;
  kill.textContent = 'Kill another one';
  timer = window.setInterval(() => {
    const now = performance.now();
    elapsed += (now - last) * (isHurried ? FAST_FORWARD_FACTOR : 1);
    last = now;
    show(elapsed);
  }, TICK_MS);
  show(0);
});

hurry.addEventListener('click', () => {
  isHurried = !isHurried;
  hurry.setAttribute('aria-pressed', String(isHurried));
});
