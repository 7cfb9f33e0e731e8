/** Connects the experiments of chapter 5 (heartbeat frequency) to the controls of its page. */
import {
  countQueueDrops,
  drawHeartbeatTopology,
  drawIntervalAttemptChart,
  drawLostHeartbeatTimeline,
  drawObserverQueue,
  FALSE_POSITIVES_PER_HOUR_GOAL,
  formatHourlyFalsePositives,
  HEARTBEAT_TOPOLOGIES,
  type HeartbeatTopologyName,
  type IntervalAttempt,
  peakArrivalsPerBin,
  queueAnimationSpan,
  scoreHourlyFalsePositives,
  simulateLossyLinkAtInterval,
  simulateObserverQueue,
} from './5-frequency.ts';
import { createAnimationPlayer } from './projector.ts';
import {
  $,
  createLatestOnlyTask,
  createResponsivePainter,
  formatMeasuredSecondsNoBreak,
  initExperimentWhenVisible,
  type PacketLossMode,
  revealExperimentAnswer,
  setUpQuizQuestion,
  setUpRadioButtons,
} from './shared.ts';

function describeAttempt({ interval, losses, alarms }: IntervalAttempt): string {
  if (alarms < FALSE_POSITIVES_PER_HOUR_GOAL)
    return 'Yes, that is fewer than three. Now let them get lost in bursts.';
  if (losses === 'groups')
    return interval <= 500
      ? 'Still too many: with bursts, no interval is short enough.'
      : 'Too many. Does any interval help?';
  if (alarms === FALSE_POSITIVES_PER_HOUR_GOAL)
    return 'Exactly three is not fewer than three. It only gets better when one more must get lost in a row.';
  return 'Too many. Send more often.';
}

initExperimentWhenVisible('speed', async () => {
  const stage = $('#speed .stage');
  const input = $<HTMLInputElement>('#speed input');
  let losses: PacketLossMode = 'alone';
  const seen = new Set<PacketLossMode>();
  let attempts: IntervalAttempt[] = [];
  const paint = createResponsivePainter(stage);
  const draw = createLatestOnlyTask(async (isOld) => {
    const interval = Number(input.value);
    $('#speed output').textContent = formatMeasuredSecondsNoBreak(interval);
    input.setAttribute('aria-valuetext', `${interval / 1000} seconds`);
    const labTrial = await simulateLossyLinkAtInterval(interval, losses);
    if (isOld()) return;
    const alarms = scoreHourlyFalsePositives(labTrial);
    const current = { interval, losses, alarms };
    attempts = [
      ...attempts.filter((attempt) => attempt.interval !== interval || attempt.losses !== losses),
      current,
    ];
    $('#speed .result').textContent =
      `${formatHourlyFalsePositives(alarms)} false positives an hour, for ${Math.round(3_600_000 / interval).toLocaleString('en')} messages. ${describeAttempt(current)}`;
    paint((width) => drawLostHeartbeatTimeline(labTrial, width) + drawIntervalAttemptChart(attempts, width));
    if (interval < 1000) seen.add(losses);
    if (seen.size === 2) revealExperimentAnswer('speed');
  });
  input.addEventListener('input', draw);
  setUpRadioButtons<PacketLossMode>('speed', 'losses', losses, (value) => {
    losses = value;
    draw();
  });
  draw();
});

initExperimentWhenVisible('shape', async () => {
  const stage = $('#shape .stage');
  const input = $<HTMLInputElement>('#shape input');
  let shape: HeartbeatTopologyName = 'all';
  const paint = createResponsivePainter(stage);
  const draw = (): void => {
    const nodes = Number(input.value);
    $('#shape output').textContent = String(nodes);
    $('#shape .result').textContent =
      `${HEARTBEAT_TOPOLOGIES[shape].links(nodes).toLocaleString('en')} heartbeats in each interval, ${HEARTBEAT_TOPOLOGIES[shape].title}.`;
    paint((width) => drawHeartbeatTopology(shape, nodes, width));
    if (nodes >= 50) revealExperimentAnswer('shape');
  };
  input.addEventListener('input', draw);
  setUpRadioButtons<HeartbeatTopologyName>('shape', 'shape', shape, (value) => {
    shape = value;
    draw();
  });
  draw();
});

initExperimentWhenVisible('together', async () => {
  const input = $<HTMLInputElement>('#together input');
  const result = $('#together .result');
  const paint = createResponsivePainter($('#together .stage'));
  const player = createAnimationPlayer('together');
  const play = (verdict = ''): void => {
    const jitter = Number(input.value) / 100;
    const queued = simulateObserverQueue(jitter);
    $('#together output').textContent = `${input.value}%`;
    result.textContent = 'One second, in slow motion.';
    const done = (): void => {
      const advice =
        countQueueDrops(jitter) > 0
          ? `${countQueueDrops(jitter)} find the queue full. Make more of each interval random.`
          : 'None gets lost, and the traffic is the same.';
      result.textContent = `${verdict}In the busiest 20 ms, ${peakArrivalsPerBin(jitter)} of 100 arrive. ${advice}`;
    };
    player.play({
      ...queueAnimationSpan(queued),
      speed: 0.08,
      draw: (at) => paint((width) => drawObserverQueue(queued, at, width)),
      done,
    });
  };
  setUpQuizQuestion('together', (isRight) => {
    input.value = '0';
    play(isRight ? 'Right. ' : 'No. ');
  });
  input.addEventListener('input', () => play());
});
