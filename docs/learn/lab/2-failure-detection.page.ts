/** Connects the experiments of chapter 2 (failure detection) to the controls of its page. */

import { pluralize } from '../../../harness/base/util/text.ts';
import {
  buildObserverGameRows,
  buildSilentServerRows,
  CRASH_TIMING_EXPERIMENT_WINDOW,
  CRASH_TIMING_TIMEOUT_MS,
  computeTimeoutTradeOffCurve,
  computeTimeoutTradeOffPoint,
  FALSE_POSITIVE_EXPERIMENT_WINDOW,
  OBSERVER_GAME_WINDOW,
  type ObserverGameRound,
  simulateCrashTimingExperiment,
  simulateFalsePositiveExperiment,
  simulateObserverGameRound,
  simulateThreeSilentServers,
  simulateTradeOffExperiment,
  THREE_SILENCES_WINDOW,
} from './2-failure-detection.ts';
import {
  $,
  buildScoredTimelineData,
  createDetectionTimeScale,
  createLatestOnlyTask,
  createTimelineScale,
  drawHeartbeatTimeline,
  drawTimelineRows,
  drawTutorialTradeOffChart,
  findParameterForDeadline,
  formatMeasuredSecondsNoBreak,
  initExperimentWhenVisible,
  onElementWidthChange,
  onPointerDrag,
  playAnimation,
  prefersReducedMotion,
  revealExperimentAnswer,
  type SimulatedLabTrial,
  TIMELINE_LANE_Y,
  type TradeOffChartCurve,
  toDetectorParams,
  yieldToBrowser,
} from './shared.ts';
import { playBeep } from './sound.ts';

initExperimentWhenVisible('you', async () => {
  const stage = $('#you .stage');
  const go = $<HTMLButtonElement>('#you .go');
  const press = $<HTMLButtonElement>('#you .press');
  const sound = $<HTMLInputElement>('#you [type=checkbox]');
  let attempt = 0;
  let round: ObserverGameRound = await simulateObserverGameRound(attempt);
  let presses: number[] = [];
  let now = OBSERVER_GAME_WINDOW.from;
  let state: 'before' | 'running' | 'over' = 'before';
  let stop: (() => void) | undefined;
  let width = 0;
  const draw = (): void => {
    if (!width) return;
    const over = state === 'over';
    const allRows = buildObserverGameRows(round, presses);
    // Until the round ends, hide the server's true state and whether the reader's suspicions were right.
    const shown = over
      ? allRows
      : [
          { name: 'you hear', dots: round.heard },
          {
            name: 'you say',
            blocks: [...(allRows[2]!.blocks ?? [])].flatMap((block) =>
              block.kind === 'wrong' || block.kind === 'right'
                ? [{ ...block, kind: 'right' as const, texts: ['crashed', '×'] }]
                : [],
            ),
            strong: true,
          },
        ];
    stage.innerHTML = drawTimelineRows(shown, {
      ...OBSERVER_GAME_WINDOW,
      width,
      ...(!over && { now }),
      label: over ? 'What happened, and who detected the crash when' : 'Heartbeats that have arrived so far',
    });
  };
  const end = (): void => {
    stop?.();
    state = 'over';
    press.disabled = true;
    go.classList.add('main');
    press.classList.remove('main');
    go.textContent = 'Another server';
    const [, , you] = buildObserverGameRows(round, presses);
    $('#you .result').textContent =
      `You: ${you!.note!.replace(' false', you!.note!.endsWith(' 1 false') ? ' false positive' : ' false positives')}.`;
    draw();
    revealExperimentAnswer('you');
  };
  const start = async (): Promise<void> => {
    stop?.();
    if (state !== 'before') round = await simulateObserverGameRound(++attempt);
    presses = [];
    state = 'running';
    press.disabled = false;
    go.classList.remove('main');
    press.classList.add('main');
    press.focus();
    go.textContent = 'Start again';
    $('#you .result').textContent = 'Listen …';
    let lastDrawnAt = Number.NEGATIVE_INFINITY;
    stop = playAnimation(
      OBSERVER_GAME_WINDOW.until - OBSERVER_GAME_WINDOW.from,
      (OBSERVER_GAME_WINDOW.until - OBSERVER_GAME_WINDOW.from) / 2,
      (at) => {
        const before = now;
        now = OBSERVER_GAME_WINDOW.from + at;
        if (sound.checked && round.heard.some((arrival) => before < arrival && arrival <= now)) playBeep();
        // With reduced motion, redraw rarely, so that heartbeats appear but the cursor does not glide.
        if (prefersReducedMotion() && now - lastDrawnAt < 500) return;
        lastDrawnAt = now;
        draw();
      },
      end,
    );
  };
  go.addEventListener('click', () => void start());
  press.addEventListener('click', () => {
    if (state !== 'running') return;
    presses = [...presses, now];
    if (now > round.crash) end();
    else $('#you .result').textContent = 'Noted. If a heartbeat arrives now, you were wrong.';
  });
  onElementWidthChange(stage, (newWidth) => {
    width = newWidth;
    draw();
  });
});

initExperimentWhenVisible('three', async () => {
  const stage = $('#three .stage');
  const time = $<HTMLInputElement>('#three input');
  const silences = await simulateThreeSilentServers();
  let isRevealed = false;
  let width = 0;
  const draw = (): void => {
    const now = Number(time.value);
    $('#three output').textContent = `${((now - THREE_SILENCES_WINDOW.from) / 1000).toFixed(1)} s`;
    if (width)
      stage.innerHTML = drawTimelineRows(buildSilentServerRows(silences, isRevealed), {
        ...THREE_SILENCES_WINDOW,
        width,
        now,
        label: 'Heartbeats of three servers',
      });
  };
  for (const button of document.querySelectorAll<HTMLButtonElement>('#three button'))
    button.addEventListener('click', () => {
      const right = button.textContent === 'B';
      isRevealed = true;
      for (const other of document.querySelectorAll('#three button'))
        other.setAttribute('aria-pressed', String(other === button));
      $('#three .result').textContent = right
        ? 'It was B, so you were lucky.'
        : `No, ${button.textContent} was alive. It was B.`;
      const from = Number(time.value);
      const show = (at: number): void => {
        time.value = String(from + at);
        draw();
      };
      if (prefersReducedMotion()) show(THREE_SILENCES_WINDOW.until - from);
      else playAnimation(THREE_SILENCES_WINDOW.until - from, 2500, show, () => undefined);
      revealExperimentAnswer('three');
    });
  time.addEventListener('input', draw);
  onElementWidthChange(stage, (newWidth) => {
    width = newWidth;
    draw();
  });
});

/**
 * Sets up a heartbeat timeline whose timeout the reader can drag. After each redraw, calls `onChange` with
 * the timeout, the number of false positives and the detection time.
 */
function setUpTimeoutTimeline(
  id: string,
  labTrial: SimulatedLabTrial,
  onChange: (value: number, falsePositives: number, detectionTime: number | undefined) => void,
): void {
  const stage = $(`#${id} .stage`);
  const input = $<HTMLInputElement>(`#${id} input`);
  let width = 0;
  const draw = (): void => {
    const value = Number(input.value);
    const timelineData = buildScoredTimelineData(
      labTrial,
      { detector: 'fixed', value },
      FALSE_POSITIVE_EXPERIMENT_WINDOW,
    );
    const { alarms: falsePositives } = timelineData;
    const detectionTime = timelineData.verdict.crashes[0];
    $(`#${id} output`).textContent = `${value / 1000} s`;
    input.setAttribute('aria-valuetext', `${value / 1000} seconds, ${falsePositives} false positives`);
    if (width)
      stage.innerHTML = drawHeartbeatTimeline({
        ...timelineData,
        width,
        handle: timelineData.last?.deadline,
        label: `Timeout ${value / 1000} s: ${falsePositives} false positives`,
      });
    onChange(
      value,
      falsePositives,
      detectionTime !== undefined && Number.isFinite(detectionTime) ? detectionTime : undefined,
    );
  };
  input.addEventListener('input', draw);
  onPointerDrag(stage, (x, y) => {
    if (y < TIMELINE_LANE_Y.observer) return undefined;
    const set = (to: number): void => {
      const value = Number(input.value);
      const { last } = buildScoredTimelineData(
        labTrial,
        { detector: 'fixed', value },
        FALSE_POSITIVE_EXPERIMENT_WINDOW,
      );
      const timeout =
        last &&
        findParameterForDeadline(
          labTrial,
          'fixed',
          toDetectorParams({ detector: 'fixed', value }),
          last.row,
          createTimelineScale(width, FALSE_POSITIVE_EXPERIMENT_WINDOW).at(to),
        );
      if (timeout === undefined) return;
      input.value = String(timeout);
      draw();
    };
    set(x);
    return set;
  });
  onElementWidthChange(stage, (newWidth) => {
    width = newWidth;
    draw();
  });
}

initExperimentWhenVisible('alarms', async () => {
  let touched = false;
  $('#alarms').addEventListener('input', () => (touched = true));
  $('#alarms .stage').addEventListener('pointerdown', () => (touched = true));
  let best = Number.POSITIVE_INFINITY;
  setUpTimeoutTimeline(
    'alarms',
    await simulateFalsePositiveExperiment(),
    (value, falsePositives, detectionTime) => {
      if (falsePositives === 0) best = Math.min(best, value);
      const shortestTimeout = Number($('#alarms').dataset['answer']);
      const crash =
        detectionTime === undefined
          ? 'the crash is not detected in time'
          : `the crash goes undetected for ${formatMeasuredSecondsNoBreak(detectionTime)}`;
      $('#alarms .result').textContent =
        `${falsePositives === 0 ? 'No false positive' : pluralize(falsePositives, 'false positive')}, ${crash}. ${falsePositives > 0 ? '' : value > shortestTimeout ? 'Can you go lower?' : 'Right: that is the shortest.'}`;
      if (touched && best <= shortestTimeout) revealExperimentAnswer('alarms');
    },
  );
});

initExperimentWhenVisible('luck', async () => {
  const stage = $('#luck .stage');
  const input = $<HTMLInputElement>('#luck input');
  let width = 0;
  let minDetectionTime = Number.POSITIVE_INFINITY;
  let maxDetectionTime = 0;
  let timelineData: ReturnType<typeof buildScoredTimelineData> | undefined;
  const draw = (): void => {
    if (timelineData && width)
      stage.innerHTML = drawHeartbeatTimeline({
        ...timelineData,
        width,
        hide: [],
        label: 'A crash between two heartbeats',
      });
  };
  const measure = createLatestOnlyTask(async (isOld) => {
    const crash = Number(input.value);
    const labTrial = await simulateCrashTimingExperiment(crash);
    if (isOld()) return;
    timelineData = buildScoredTimelineData(
      labTrial,
      { detector: 'fixed', value: CRASH_TIMING_TIMEOUT_MS },
      CRASH_TIMING_EXPERIMENT_WINDOW,
    );
    const detectionTime = timelineData.verdict.crashes[0]!;
    minDetectionTime = Math.min(minDetectionTime, detectionTime);
    maxDetectionTime = Math.max(maxDetectionTime, detectionTime);
    $('#luck output').textContent =
      `at ${((crash - CRASH_TIMING_EXPERIMENT_WINDOW.from) / 1000).toFixed(2)} s`;
    $('#luck .result').textContent =
      `Detected after ${formatMeasuredSecondsNoBreak(detectionTime)}.${maxDetectionTime - minDetectionTime > 10 ? ` So far between ${formatMeasuredSecondsNoBreak(minDetectionTime)} and ${formatMeasuredSecondsNoBreak(maxDetectionTime)}.` : ''}`;
    draw();
    if (minDetectionTime < 2300 && maxDetectionTime > 3100) revealExperimentAnswer('luck');
  });
  input.addEventListener('input', measure);
  onPointerDrag(stage, (x) => {
    const set = (to: number): void => {
      input.value = String(createTimelineScale(width, CRASH_TIMING_EXPERIMENT_WINDOW).at(to));
      measure();
    };
    set(x);
    return set;
  });
  measure();
  onElementWidthChange(stage, (newWidth) => {
    width = newWidth;
    draw();
  });
});

initExperimentWhenVisible('cost', async () => {
  const stage = $('#cost .stage');
  const input = $<HTMLInputElement>('#cost input');
  const labTrial = await simulateTradeOffExperiment();
  await yieldToBrowser();
  const before = { ...computeTimeoutTradeOffPoint(labTrial, 1500), name: '1.5 s' };
  let curve: TradeOffChartCurve | undefined;
  let width = 0;
  const draw = (): void => {
    const value = Number(input.value);
    const isOpen = !input.disabled;
    const here = computeTimeoutTradeOffPoint(labTrial, value);
    $('#cost output').textContent = isOpen ? `${value / 1000} s` : '';
    if (width)
      stage.innerHTML = drawTutorialTradeOffChart({
        width,
        height: 300,
        own: 'fixed',
        curves: curve ? [curve] : [],
        hideCurve: !isOpen,
        before,
        here:
          isOpen && value !== 1500
            ? { ...here, name: `${value / 1000} s: ${here.y >= 10 ? Math.round(here.y) : here.y} an hour` }
            : undefined,
      });
  };
  for (const button of document.querySelectorAll<HTMLButtonElement>('#cost button'))
    button.addEventListener('click', () => {
      for (const other of document.querySelectorAll('#cost button'))
        other.setAttribute('aria-pressed', String(other === button));
      curve ??= computeTimeoutTradeOffCurve(labTrial);
      input.disabled = false;
      input.value = '2500';
      const { y } = computeTimeoutTradeOffPoint(labTrial, 2500);
      $('#cost .result').textContent =
        `${button.dataset['right'] === undefined ? 'Fewer than that' : 'Right'}: ${Math.round(y)}. Drag along the line. Where does waiting longer gain nothing?`;
      draw();
      revealExperimentAnswer('cost');
    });
  input.addEventListener('input', draw);
  onPointerDrag(stage, () => {
    if (!curve) return undefined;
    return (to) => {
      const time = createDetectionTimeScale(width).time(to);
      const nearest = curve!.points.reduce((a, b) => (Math.abs(a.x - time) < Math.abs(b.x - time) ? a : b));
      input.value = String(nearest.value);
      draw();
    };
  });
  onElementWidthChange(stage, (newWidth) => {
    width = newWidth;
    draw();
  });
});
