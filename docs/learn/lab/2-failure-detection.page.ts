/** The experiments of chapter 2. */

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
  type Recording,
  reveal,
  rows,
  settingFor,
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
  let watched: Watched = await watch(attempt);
  let presses: number[] = [];
  let now = WATCH.from;
  let state: 'before' | 'running' | 'over' = 'before';
  let stop: (() => void) | undefined;
  let width = 0;
  const draw = (): void => {
    if (!width) return;
    const over = state === 'over';
    const all = watchRows(watched, presses);
    // what the reader cannot know yet stays hidden
    const shown = over
      ? all
      : [
          { name: 'you hear', dots: watched.heard },
          {
            name: 'you say',
            blocks: [...(all[2]!.blocks ?? [])].flatMap((one) =>
              one.kind === 'wrong' || one.kind === 'right'
                ? [{ ...one, kind: 'right' as const, texts: ['crashed', '×'] }]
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
    const [, , you] = watchRows(watched, presses);
    $('#you .result').textContent =
      `You: ${you!.note!.replace(' false', you!.note!.endsWith(' 1 false') ? ' false positive' : ' false positives')}.`;
    draw();
    reveal('you');
  };
  const start = async (): Promise<void> => {
    stop?.();
    if (state !== 'before') watched = await watch(++attempt);
    presses = [];
    state = 'running';
    press.disabled = false;
    go.classList.remove('main');
    press.classList.add('main');
    press.focus();
    go.textContent = 'Start again';
    $('#you .result').textContent = 'Listen …';
    let shown = Number.NEGATIVE_INFINITY;
    stop = play(
      WATCH.until - WATCH.from,
      (WATCH.until - WATCH.from) / 2,
      (at) => {
        const before = now;
        now = WATCH.from + at;
        if (sound.checked && watched.heard.some((one) => before < one && one <= now)) beep();
        // who wants less motion sees heartbeats appear, and no line that moves
        if (isCalm() && now - shown < 500) return;
        shown = now;
        draw();
      },
      end,
    );
  };
  go.addEventListener('click', () => void start());
  press.addEventListener('click', () => {
    if (state !== 'running') return;
    presses = [...presses, now];
    if (now > watched.crash) end();
    else $('#you .result').textContent = 'Noted. If a heartbeat arrives now, you were wrong.';
  });
  onWidth(stage, (wide) => {
    width = wide;
    draw();
  });
});

near('three', async () => {
  const stage = $('#three .stage');
  const time = $<HTMLInputElement>('#three input');
  const three = await threeSilences();
  let isRevealed = false;
  let width = 0;
  const draw = (): void => {
    const now = Number(time.value);
    $('#three output').textContent = `${((now - THREE.from) / 1000).toFixed(1)} s`;
    if (width)
      stage.innerHTML = rows(threeRows(three, isRevealed), {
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
  onWidth(stage, (wide) => {
    width = wide;
    draw();
  });
});

/** A timeline with a timeout to drag. */
function timeoutFigure(
  id: string,
  recording: Recording,
  changed: (value: number, alarms: number, took: number | undefined) => void,
): void {
  const stage = $(`#${id} .stage`);
  const input = $<HTMLInputElement>(`#${id} input`);
  let width = 0;
  const draw = (): void => {
    const value = Number(input.value);
    const picture = pictureOf(recording, { detector: 'fixed', value }, ALARMS);
    const { alarms } = picture;
    const took = picture.verdict.crashes[0];
    $(`#${id} output`).textContent = `${value / 1000} s`;
    input.setAttribute('aria-valuetext', `${value / 1000} seconds, ${alarms} false positives`);
    if (width)
      stage.innerHTML = timeline({
        ...picture,
        width,
        handle: picture.last?.deadline,
        label: `Timeout ${value / 1000} s: ${alarms} false positives`,
      });
    changed(value, alarms, took !== undefined && Number.isFinite(took) ? took : undefined);
  };
  input.addEventListener('input', draw);
  onDrag(stage, (x, y) => {
    if (y < LANES.observer) return undefined;
    const set = (to: number): void => {
      const value = Number(input.value);
      const { last } = pictureOf(recording, { detector: 'fixed', value }, ALARMS);
      const wanted =
        last &&
        settingFor(
          recording,
          'fixed',
          paramsOf({ detector: 'fixed', value }),
          last.row,
          momentAxis(width, ALARMS).at(to),
        );
      if (wanted === undefined) return;
      input.value = String(wanted);
      draw();
    };
    set(x);
    return set;
  });
  onWidth(stage, (wide) => {
    width = wide;
    draw();
  });
}

near('alarms', async () => {
  let touched = false;
  $('#alarms').addEventListener('input', () => (touched = true));
  $('#alarms .stage').addEventListener('pointerdown', () => (touched = true));
  let best = Number.POSITIVE_INFINITY;
  timeoutFigure('alarms', await recordAlarms(), (value, alarms, took) => {
    if (alarms === 0) best = Math.min(best, value);
    const least = Number($('#alarms').dataset['answer']);
    const crash =
      took === undefined
        ? 'the crash is not detected in time'
        : `the crash goes undetected for ${formatMeasuredSecondsNoBreak(took)}`;
    $('#alarms .result').textContent =
      `${alarms === 0 ? 'No false positive' : pluralize(alarms, 'false positive')}, ${crash}. ${alarms > 0 ? '' : value > least ? 'Can you go lower?' : 'Right: that is the shortest.'}`;
    if (touched && best <= least) reveal('alarms');
  });
});

near('luck', async () => {
  const stage = $('#luck .stage');
  const input = $<HTMLInputElement>('#luck input');
  let width = 0;
  let least = Number.POSITIVE_INFINITY;
  let most = 0;
  let picture: ReturnType<typeof pictureOf> | undefined;
  const draw = (): void => {
    if (picture && width)
      stage.innerHTML = timeline({ ...picture, width, hide: [], label: 'A crash between two heartbeats' });
  };
  const measure = latest(async (isOld) => {
    const crash = Number(input.value);
    const recording = await recordLuck(crash);
    if (isOld()) return;
    picture = pictureOf(recording, { detector: 'fixed', value: LUCK_TIMEOUT }, LUCK);
    const took = picture.verdict.crashes[0]!;
    least = Math.min(least, took);
    most = Math.max(most, took);
    $('#luck output').textContent = `at ${((crash - LUCK.from) / 1000).toFixed(2)} s`;
    $('#luck .result').textContent =
      `Detected after ${formatMeasuredSecondsNoBreak(took)}.${most - least > 10 ? ` So far between ${formatMeasuredSecondsNoBreak(least)} and ${formatMeasuredSecondsNoBreak(most)}.` : ''}`;
    draw();
    if (least < 2300 && most > 3100) reveal('luck');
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
  onWidth(stage, (wide) => {
    width = wide;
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
  onWidth(stage, (wide) => {
    width = wide;
    draw();
  });
});
