/** Connects the experiments of chapter 2 (failure detection) to the controls of its page. */

import { pluralize } from '../../../harness/base/util/text.ts';
import {
  ALARMS,
  costCurve,
  costOf,
  LUCK,
  LUCK_TIMEOUT,
  recordAlarms,
  recordCost,
  recordLuck,
  THREE,
  threeRows,
  threeSilences,
  WATCH,
  type Watched,
  watch,
  watchRows,
} from './2-failure-detection.ts';
import {
  $,
  type Curve,
  findParameterForDeadline,
  formatMeasuredSecondsNoBreak,
  isCalm,
  LANES,
  later,
  latest,
  momentAxis,
  near,
  onDrag,
  onWidth,
  paramsOf,
  pictureOf,
  play,
  reveal,
  rows,
  type SimulatedLabTrial,
  timeAxis,
  timeline,
  tradeOff,
} from './shared.ts';
import { beep } from './sound.ts';

near('you', async () => {
  const stage = $('#you .stage');
  const go = $<HTMLButtonElement>('#you .go');
  const press = $<HTMLButtonElement>('#you .press');
  const sound = $<HTMLInputElement>('#you [type=checkbox]');
  let attempt = 0;
  let round: Watched = await watch(attempt);
  let presses: number[] = [];
  let now = WATCH.from;
  let state: 'before' | 'running' | 'over' = 'before';
  let stop: (() => void) | undefined;
  let width = 0;
  const draw = (): void => {
    if (!width) return;
    const over = state === 'over';
    const allRows = watchRows(round, presses);
    // Until the round ends, hide the server's true state and whether the reader's calls were right.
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
    stage.innerHTML = rows(shown, {
      ...WATCH,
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
    const [, , you] = watchRows(round, presses);
    $('#you .result').textContent =
      `You: ${you!.note!.replace(' false', you!.note!.endsWith(' 1 false') ? ' false positive' : ' false positives')}.`;
    draw();
    reveal('you');
  };
  const start = async (): Promise<void> => {
    stop?.();
    if (state !== 'before') round = await watch(++attempt);
    presses = [];
    state = 'running';
    press.disabled = false;
    go.classList.remove('main');
    press.classList.add('main');
    press.focus();
    go.textContent = 'Start again';
    $('#you .result').textContent = 'Listen …';
    let lastDrawnAt = Number.NEGATIVE_INFINITY;
    stop = play(
      WATCH.until - WATCH.from,
      (WATCH.until - WATCH.from) / 2,
      (at) => {
        const before = now;
        now = WATCH.from + at;
        if (sound.checked && round.heard.some((arrival) => before < arrival && arrival <= now)) beep();
        // With reduced motion, redraw rarely, so that heartbeats appear but the cursor does not glide.
        if (isCalm() && now - lastDrawnAt < 500) return;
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
  onWidth(stage, (newWidth) => {
    width = newWidth;
    draw();
  });
});

near('three', async () => {
  const stage = $('#three .stage');
  const time = $<HTMLInputElement>('#three input');
  const silences = await threeSilences();
  let isRevealed = false;
  let width = 0;
  const draw = (): void => {
    const now = Number(time.value);
    $('#three output').textContent = `${((now - THREE.from) / 1000).toFixed(1)} s`;
    if (width)
      stage.innerHTML = rows(threeRows(silences, isRevealed), {
        ...THREE,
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
      if (isCalm()) show(THREE.until - from);
      else play(THREE.until - from, 2500, show, () => undefined);
      reveal('three');
    });
  time.addEventListener('input', draw);
  onWidth(stage, (newWidth) => {
    width = newWidth;
    draw();
  });
});

/** Sets up a timeline whose timeout the reader can drag. Calls `onChange` with the result of each redraw. */
function setUpTimeoutTimeline(
  id: string,
  recording: SimulatedLabTrial,
  onChange: (value: number, alarms: number, detectionTime: number | undefined) => void,
): void {
  const stage = $(`#${id} .stage`);
  const input = $<HTMLInputElement>(`#${id} input`);
  let width = 0;
  const draw = (): void => {
    const value = Number(input.value);
    const timelineData = pictureOf(recording, { detector: 'fixed', value }, ALARMS);
    const { alarms } = timelineData;
    const detectionTime = timelineData.verdict.crashes[0];
    $(`#${id} output`).textContent = `${value / 1000} s`;
    input.setAttribute('aria-valuetext', `${value / 1000} seconds, ${alarms} false positives`);
    if (width)
      stage.innerHTML = timeline({
        ...timelineData,
        width,
        handle: timelineData.last?.deadline,
        label: `Timeout ${value / 1000} s: ${alarms} false positives`,
      });
    onChange(
      value,
      alarms,
      detectionTime !== undefined && Number.isFinite(detectionTime) ? detectionTime : undefined,
    );
  };
  input.addEventListener('input', draw);
  onDrag(stage, (x, y) => {
    if (y < LANES.observer) return undefined;
    const set = (to: number): void => {
      const value = Number(input.value);
      const { last } = pictureOf(recording, { detector: 'fixed', value }, ALARMS);
      const timeout =
        last &&
        findParameterForDeadline(
          recording,
          'fixed',
          paramsOf({ detector: 'fixed', value }),
          last.row,
          momentAxis(width, ALARMS).at(to),
        );
      if (timeout === undefined) return;
      input.value = String(timeout);
      draw();
    };
    set(x);
    return set;
  });
  onWidth(stage, (newWidth) => {
    width = newWidth;
    draw();
  });
}

near('alarms', async () => {
  let touched = false;
  $('#alarms').addEventListener('input', () => (touched = true));
  $('#alarms .stage').addEventListener('pointerdown', () => (touched = true));
  let best = Number.POSITIVE_INFINITY;
  setUpTimeoutTimeline('alarms', await recordAlarms(), (value, alarms, detectionTime) => {
    if (alarms === 0) best = Math.min(best, value);
    const shortestTimeout = Number($('#alarms').dataset['answer']);
    const crash =
      detectionTime === undefined
        ? 'the crash is not detected in time'
        : `the crash goes undetected for ${formatMeasuredSecondsNoBreak(detectionTime)}`;
    $('#alarms .result').textContent =
      `${alarms === 0 ? 'No false positive' : pluralize(alarms, 'false positive')}, ${crash}. ${alarms > 0 ? '' : value > shortestTimeout ? 'Can you go lower?' : 'Right: that is the shortest.'}`;
    if (touched && best <= shortestTimeout) reveal('alarms');
  });
});

near('luck', async () => {
  const stage = $('#luck .stage');
  const input = $<HTMLInputElement>('#luck input');
  let width = 0;
  let minDetectionTime = Number.POSITIVE_INFINITY;
  let maxDetectionTime = 0;
  let timelineData: ReturnType<typeof pictureOf> | undefined;
  const draw = (): void => {
    if (timelineData && width)
      stage.innerHTML = timeline({
        ...timelineData,
        width,
        hide: [],
        label: 'A crash between two heartbeats',
      });
  };
  const measure = latest(async (isOld) => {
    const crash = Number(input.value);
    const recording = await recordLuck(crash);
    if (isOld()) return;
    timelineData = pictureOf(recording, { detector: 'fixed', value: LUCK_TIMEOUT }, LUCK);
    const detectionTime = timelineData.verdict.crashes[0]!;
    minDetectionTime = Math.min(minDetectionTime, detectionTime);
    maxDetectionTime = Math.max(maxDetectionTime, detectionTime);
    $('#luck output').textContent = `at ${((crash - LUCK.from) / 1000).toFixed(2)} s`;
    $('#luck .result').textContent =
      `Detected after ${formatMeasuredSecondsNoBreak(detectionTime)}.${maxDetectionTime - minDetectionTime > 10 ? ` So far between ${formatMeasuredSecondsNoBreak(minDetectionTime)} and ${formatMeasuredSecondsNoBreak(maxDetectionTime)}.` : ''}`;
    draw();
    if (minDetectionTime < 2300 && maxDetectionTime > 3100) reveal('luck');
  });
  input.addEventListener('input', measure);
  onDrag(stage, (x) => {
    const set = (to: number): void => {
      input.value = String(momentAxis(width, LUCK).at(to));
      measure();
    };
    set(x);
    return set;
  });
  measure();
  onWidth(stage, (newWidth) => {
    width = newWidth;
    draw();
  });
});

near('cost', async () => {
  const stage = $('#cost .stage');
  const input = $<HTMLInputElement>('#cost input');
  const recording = await recordCost();
  await later();
  const before = { ...costOf(recording, 1500), name: '1.5 s' };
  let curve: Curve | undefined;
  let width = 0;
  const draw = (): void => {
    const value = Number(input.value);
    const isOpen = !input.disabled;
    const here = costOf(recording, value);
    $('#cost output').textContent = isOpen ? `${value / 1000} s` : '';
    if (width)
      stage.innerHTML = tradeOff({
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
      curve ??= costCurve(recording);
      input.disabled = false;
      input.value = '2500';
      const { y } = costOf(recording, 2500);
      $('#cost .result').textContent =
        `${button.dataset['right'] === undefined ? 'Fewer than that' : 'Right'}: ${Math.round(y)}. Drag along the line. Where does waiting longer gain nothing?`;
      draw();
      reveal('cost');
    });
  input.addEventListener('input', draw);
  onDrag(stage, () => {
    if (!curve) return undefined;
    return (to) => {
      const time = timeAxis(width).time(to);
      const nearest = curve!.points.reduce((a, b) => (Math.abs(a.x - time) < Math.abs(b.x - time) ? a : b));
      input.value = String(nearest.value);
      draw();
    };
  });
  onWidth(stage, (newWidth) => {
    width = newWidth;
    draw();
  });
});
