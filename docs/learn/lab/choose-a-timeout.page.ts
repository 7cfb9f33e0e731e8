/** Connects the timeout calculator on the page “Choose a timeout” to its input fields. */
import { drawTimeoutBreakdown, renderTimeoutRecommendation } from './choose-a-timeout.ts';
import { $ } from './ui.ts';

const field = (name: string): HTMLInputElement => $(`#calculator [name=${name}]`);
const interval = field('interval');
const spread = field('spread');
const losses = field('losses');
const fields = [interval, spread, losses];

function calculate(): void {
  for (const input of fields) input.setAttribute('aria-invalid', String(!input.validity.valid));
  const invalidField = fields.find(({ validity }) => !validity.valid);
  $('#calculator').classList.toggle('invalid', invalidField !== undefined);
  if (invalidField) {
    const name = $('span', invalidField.parentElement!).textContent;
    $('#calculator .advice').textContent =
      `${name}: enter a whole number from ${invalidField.min} to ${Number(invalidField.max).toLocaleString('en')}.`;
    return;
  }
  const inputs = {
    interval: interval.valueAsNumber,
    spread: spread.valueAsNumber,
    losses: losses.valueAsNumber,
  };
  $('#calculator .advice').innerHTML = renderTimeoutRecommendation(inputs);
  // Redraw both the wide and the narrow picture, because printing uses the wide one even on a narrow screen.
  for (const picture of document.querySelectorAll('#calculator svg'))
    picture.outerHTML = drawTimeoutBreakdown(inputs, Number(picture.getAttribute('width')));
}

for (const input of fields) {
  input.readOnly = false;
  input.addEventListener('input', calculate);
}
$('#print').addEventListener('click', () => print());
calculate();
