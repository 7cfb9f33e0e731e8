/** The calculator of “Choose a timeout”. */
import { adviceFor, drawSilence } from './choose-a-timeout.ts';
import { $ } from './ui.ts';

const field = (name: string): HTMLInputElement => $(`#calculator [name=${name}]`);
const interval = field('interval');
const spread = field('spread');
const losses = field('losses');
const fields = [interval, spread, losses];

function calculate(): void {
  for (const one of fields) one.setAttribute('aria-invalid', String(!one.validity.valid));
  const wrong = fields.find(({ validity }) => !validity.valid);
  $('#calculator').classList.toggle('invalid', wrong !== undefined);
  if (wrong) {
    const name = $('span', wrong.parentElement!).textContent;
    $('#calculator .advice').textContent =
      `${name}: enter a whole number from ${wrong.min} to ${Number(wrong.max).toLocaleString('en')}.`;
    return;
  }
  const given = {
    interval: interval.valueAsNumber,
    spread: spread.valueAsNumber,
    losses: losses.valueAsNumber,
  };
  $('#calculator .advice').innerHTML = adviceFor(given);
  // both widths, because paper is wide also if the screen is narrow
  for (const picture of document.querySelectorAll('#calculator svg'))
    picture.outerHTML = drawSilence(given, Number(picture.getAttribute('width')));
}

for (const one of fields) {
  one.readOnly = false;
  one.addEventListener('input', calculate);
}
$('#print').addEventListener('click', () => print());
calculate();
