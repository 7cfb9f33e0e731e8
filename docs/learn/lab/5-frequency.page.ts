/** Connects the experiments of chapter 5 (heartbeat frequency) to the controls of its page. */
import {
  alarmsAnHour,
  arrivals,
  drawQueue,
  drawShape,
  drawSpeed,
  drawTries,
  few,
  GOAL,
  lost,
  peak,
  recordSpeed,
  rushOf,
  SHAPES,
  type Shape,
  type Try,
} from './5-frequency.ts';
import { projectorOf } from './projector.ts';
import {
  $,
  choice,
  formatMeasuredSecondsNoBreak,
  guess,
  type Losses,
  latest,
  near,
  pictureIn,
  reveal,
} from './shared.ts';

function describeAttempt({ interval, losses, alarms }: Try): string {
  if (alarms < GOAL) return 'Yes, that is fewer than three. Now let them get lost in bursts.';
  if (losses === 'groups')
    return interval <= 500
      ? 'Still too many: with bursts, no interval is short enough.'
      : 'Too many. Does any interval help?';
  if (alarms === GOAL)
    return 'Exactly three is not fewer than three. It only gets better when one more must get lost in a row.';
  return 'Too many. Send more often.';
}

near('speed', async () => {
  const stage = $('#speed .stage');
  const input = $<HTMLInputElement>('#speed input');
  let losses: Losses = 'alone';
  const seen = new Set<Losses>();
  let attempts: Try[] = [];
  const paint = pictureIn(stage);
  const draw = latest(async (isOld) => {
    const interval = Number(input.value);
    $('#speed output').textContent = formatMeasuredSecondsNoBreak(interval);
    input.setAttribute('aria-valuetext', `${interval / 1000} seconds`);
    const recording = await recordSpeed(interval, losses);
    if (isOld()) return;
    const alarms = alarmsAnHour(recording);
    const current = { interval, losses, alarms };
    attempts = [
      ...attempts.filter((attempt) => attempt.interval !== interval || attempt.losses !== losses),
      current,
    ];
    $('#speed .result').textContent =
      `${few(alarms)} false positives an hour, for ${Math.round(3_600_000 / interval).toLocaleString('en')} messages. ${describeAttempt(current)}`;
    paint((width) => drawSpeed(recording, width) + drawTries(attempts, width));
    if (interval < 1000) seen.add(losses);
    if (seen.size === 2) reveal('speed');
  });
  input.addEventListener('input', draw);
  choice<Losses>('speed', 'losses', losses, (value) => {
    losses = value;
    draw();
  });
  draw();
});

near('shape', async () => {
  const stage = $('#shape .stage');
  const input = $<HTMLInputElement>('#shape input');
  let shape: Shape = 'all';
  const paint = pictureIn(stage);
  const draw = (): void => {
    const nodes = Number(input.value);
    $('#shape output').textContent = String(nodes);
    $('#shape .result').textContent =
      `${SHAPES[shape].links(nodes).toLocaleString('en')} heartbeats in each interval, ${SHAPES[shape].title}.`;
    paint((width) => drawShape(shape, nodes, width));
    if (nodes >= 50) reveal('shape');
  };
  input.addEventListener('input', draw);
  choice<Shape>('shape', 'shape', shape, (value) => {
    shape = value;
    draw();
  });
  draw();
});

near('together', async () => {
  const input = $<HTMLInputElement>('#together input');
  const result = $('#together .result');
  const paint = pictureIn($('#together .stage'));
  const projector = projectorOf('together');
  const play = (verdict = ''): void => {
    const jitter = Number(input.value) / 100;
    const queued = arrivals(jitter);
    $('#together output').textContent = `${input.value}%`;
    result.textContent = 'One second, in slow motion.';
    const done = (): void => {
      const advice =
        lost(jitter) > 0
          ? `${lost(jitter)} find the queue full. Make more of each interval random.`
          : 'None gets lost, and the traffic is the same.';
      result.textContent = `${verdict}In the busiest 20 ms, ${peak(jitter)} of 100 arrive. ${advice}`;
    };
    projector.play({
      ...rushOf(queued),
      speed: 0.08,
      draw: (at) => paint((width) => drawQueue(queued, at, width)),
      done,
    });
  };
  guess('together', (isRight) => {
    input.value = '0';
    play(isRight ? 'Right. ' : 'No. ');
  });
  input.addEventListener('input', () => play());
});
