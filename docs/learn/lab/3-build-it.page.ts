/** Connects the experiments of chapter 3 (building a detector) to the controls of its page. */
import {
  drawFaultCaseOutcome,
  drawWindowSizeComparison,
  type FaultCaseName,
  type FaultCaseOutcome,
  NAIVE_DETECTOR_FAULT_CASES,
  NAIVE_DETECTOR_SOURCE_LINES,
  scorePhiWithWindowSize,
  simulateFaultCase,
  simulateWindowSizeExperiment,
} from './3-build-it.ts';
import {
  $,
  createLatestOnlyTask,
  createResponsivePainter,
  formatMeasuredSecondsNoBreak,
  initExperimentWhenVisible,
  revealExperimentAnswer,
  setUpQuizQuestion,
  setUpRadioButtons,
} from './shared.ts';

initExperimentWhenVisible('troubles', async () => {
  const stage = $('#troubles .stage');
  const lines = $('#troubles .lines');
  const paint = createResponsivePainter(stage);
  let name: FaultCaseName | undefined;
  let outcome: FaultCaseOutcome | undefined;
  const seen = new Set<FaultCaseName>();
  const draw = (): void => {
    const shownName = name;
    const shownOutcome = outcome;
    if (shownName && shownOutcome) paint((width) => drawFaultCaseOutcome(shownName, shownOutcome, width));
  };
  const showCode = (): void => {
    const faultyLine = name && NAIVE_DETECTOR_FAULT_CASES[name].line;
    lines.replaceChildren(
      ...NAIVE_DETECTOR_SOURCE_LINES.map((line, i) => {
        const element = document.createElement(i === faultyLine ? 'mark' : 'span');
        element.textContent = `${line}\n`;
        return element;
      }),
    );
  };
  showCode();
  const choose = createLatestOnlyTask(async (isOld) => {
    const newOutcome = await simulateFaultCase(name!);
    if (isOld()) return;
    outcome = newOutcome;
    const { line, why } = NAIVE_DETECTOR_FAULT_CASES[name!];
    const verdict =
      line === undefined ? 'Right, it handles this one.' : 'No, this one breaks the marked line.';
    $('#troubles .result').textContent = `${verdict} ${why}`;
    showCode();
    draw();
    seen.add(name!);
    if (line === undefined || seen.size >= 3) revealExperimentAnswer('troubles');
  });
  setUpRadioButtons<FaultCaseName>('troubles', 'trouble', undefined, (value) => {
    name = value;
    $('#troubles').classList.add('answered');
    choose();
  });
  draw();
});

initExperimentWhenVisible('memory', async () => {
  const stage = $('#memory .stage');
  const input = $<HTMLInputElement>('#memory input');
  const labTrial = await simulateWindowSizeExperiment();
  const paint = createResponsivePainter(stage);
  let isOpen = false;
  const draw = (): void => {
    // The slider is logarithmic, from 3 to 300 gaps, so that small windows get as much room as large ones.
    const gaps = Math.round(3 * 100 ** (Number(input.value) / 100));
    input.disabled = !isOpen;
    $('#memory output').textContent = isOpen ? `${gaps} gaps` : '';
    input.setAttribute('aria-valuetext', `${gaps} gaps`);
    if (!isOpen) return;
    const { took, alarms } = scorePhiWithWindowSize(labTrial, gaps);
    const falsePositivesPerHour = alarms >= 10 ? Math.round(alarms) : Number(alarms.toFixed(1));
    $('#memory .result').textContent =
      `With ${gaps} gaps, the crash is detected after ${Number.isFinite(took) ? formatMeasuredSecondsNoBreak(took) : 'more than 20 s'}. On a normal day: ${falsePositivesPerHour} false positives an hour.`;
    paint((width) => drawWindowSizeComparison(labTrial, gaps, width));
  };
  setUpQuizQuestion('memory', (isRight, answer) => {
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
