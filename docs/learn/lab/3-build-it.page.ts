/** Connects the experiments of chapter 3 (building a detector) to the controls of its page. */
import {
  drawMemory,
  drawTried,
  FIRST_TRY,
  recordMemory,
  remembers,
  TROUBLES,
  type Tried,
  type TroubleName,
  tryOut,
} from './3-build-it.ts';
import { $, choice, formatMeasuredSecondsNoBreak, guess, latest, near, pictureIn, reveal } from './shared.ts';

near('troubles', async () => {
  const stage = $('#troubles .stage');
  const lines = $('#troubles .lines');
  const paint = pictureIn(stage);
  let name: TroubleName | undefined;
  let outcome: Tried | undefined;
  const seen = new Set<TroubleName>();
  const draw = (): void => {
    const shownName = name;
    const shownOutcome = outcome;
    if (shownName && shownOutcome) paint((width) => drawTried(shownName, shownOutcome, width));
  };
  const showCode = (): void => {
    const faultyLine = name && TROUBLES[name].line;
    lines.replaceChildren(
      ...FIRST_TRY.map((line, i) => {
        const element = document.createElement(i === faultyLine ? 'mark' : 'span');
        element.textContent = `${line}\n`;
        return element;
      }),
    );
  };
  showCode();
  const choose = latest(async (isOld) => {
    const newOutcome = await tryOut(name!);
    if (isOld()) return;
    outcome = newOutcome;
    const { line, why } = TROUBLES[name!];
    const verdict =
      line === undefined ? 'Right, it handles this one.' : 'No, this one breaks the marked line.';
    $('#troubles .result').textContent = `${verdict} ${why}`;
    showCode();
    draw();
    seen.add(name!);
    if (line === undefined || seen.size >= 3) reveal('troubles');
  });
  choice<TroubleName>('troubles', 'trouble', undefined, (value) => {
    name = value;
    $('#troubles').classList.add('answered');
    choose();
  });
  draw();
});

near('memory', async () => {
  const stage = $('#memory .stage');
  const input = $<HTMLInputElement>('#memory input');
  const recording = await recordMemory();
  const paint = pictureIn(stage);
  let isOpen = false;
  const draw = (): void => {
    // The slider is logarithmic, from 3 to 300 gaps, so that small windows get as much room as large ones.
    const gaps = Math.round(3 * 100 ** (Number(input.value) / 100));
    input.disabled = !isOpen;
    $('#memory output').textContent = isOpen ? `${gaps} gaps` : '';
    input.setAttribute('aria-valuetext', `${gaps} gaps`);
    if (!isOpen) return;
    const { took, alarms } = remembers(recording, gaps);
    const falsePositivesPerHour = alarms >= 10 ? Math.round(alarms) : Number(alarms.toFixed(1));
    $('#memory .result').textContent =
      `With ${gaps} gaps, the crash is detected after ${Number.isFinite(took) ? formatMeasuredSecondsNoBreak(took) : 'more than 20 s'}. On a normal day: ${falsePositivesPerHour} false positives an hour.`;
    paint((width) => drawMemory(recording, gaps, width));
  };
  guess('memory', (isRight, answer) => {
    isOpen = true;
    // Move the slider to the window size that the reader guessed.
    input.value = String((100 * Math.log(Number.parseInt(answer, 10) / 3)) / Math.log(100));
    draw();
    const verdict = isRight ? 'Right, 30 gaps are slowest.' : 'No, 30 gaps are slowest.';
    $('#memory .result').textContent = `${verdict} ${$('#memory .result').textContent}`;
  });
  input.addEventListener('input', draw);
  draw();
});
