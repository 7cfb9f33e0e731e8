/** The experiments of chapter 3. */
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
  let tried: Tried | undefined;
  const seen = new Set<TroubleName>();
  const draw = (): void => {
    const shown = name;
    const made = tried;
    if (shown && made) paint((width) => drawTried(shown, made, width));
  };
  const showCode = (): void => {
    const wrong = name && TROUBLES[name].line;
    lines.replaceChildren(
      ...FIRST_TRY.map((line, i) => {
        const shown = document.createElement(i === wrong ? 'mark' : 'span');
        shown.textContent = `${line}\n`;
        return shown;
      }),
    );
  };
  showCode();
  const choose = latest(async (isOld) => {
    const made = await tryOut(name!);
    if (isOld()) return;
    tried = made;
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
    // as many small memories as large ones
    const gaps = Math.round(3 * 100 ** (Number(input.value) / 100));
    input.disabled = !isOpen;
    $('#memory output').textContent = isOpen ? `${gaps} gaps` : '';
    input.setAttribute('aria-valuetext', `${gaps} gaps`);
    if (!isOpen) return;
    const { took, alarms } = remembers(recording, gaps);
    const often = alarms >= 10 ? Math.round(alarms) : Number(alarms.toFixed(1));
    $('#memory .result').textContent =
      `With ${gaps} gaps, the crash is detected after ${Number.isFinite(took) ? formatMeasuredSecondsNoBreak(took) : 'more than 20 s'}. On a normal day: ${often} false positives an hour.`;
    paint((width) => drawMemory(recording, gaps, width));
  };
  guess('memory', (isRight, said) => {
    isOpen = true;
    // the slider shows what the reader said
    input.value = String((100 * Math.log(Number.parseInt(said, 10) / 3)) / Math.log(100));
    draw();
    const verdict = isRight ? 'Right, 30 gaps are slowest.' : 'No, 30 gaps are slowest.';
    $('#memory .result').textContent = `${verdict} ${$('#memory .result').textContent}`;
  });
  input.addEventListener('input', draw);
  draw();
});
