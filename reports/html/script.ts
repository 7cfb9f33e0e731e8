/**
 * The source of the browser script that every report page embeds. The script highlights the configuration
 * that the reader selects, keeps such choices in the URL, expands the collapsed target of a link, and adds
 * copy buttons and tooltips. Pages also work without JavaScript.
 */
export const sharedPageScript = `(() => {
  const select = document.querySelector('#today select');
  const answer = document.querySelector('#today [role=status]');

  const COPY_ICON = 'M6 6h9v9H6zM3 12V3h9';
  const DONE_ICON = 'M3 10l4 4 8-10';
  const announcer = Object.assign(document.createElement('p'), { className: 'hidden', ariaLive: 'polite' });
  document.querySelector('main')?.append(announcer);

  // the clipboard needs a secure origin, so elsewhere the text is selected for the reader to copy
  const copy = async (code, text, button) => {
    try {
      await navigator.clipboard.writeText(text);
    } catch {
      getSelection().selectAllChildren(code);
      return;
    }
    const icon = button.querySelector('path');
    icon.setAttribute('d', DONE_ICON);
    announcer.textContent = 'Copied ' + text;
    button.onblur = () => icon.setAttribute('d', COPY_ICON);
  };

  const addCopyButtons = (root) => {
    for (const code of root.querySelectorAll('.copy')) {
      const text = [...code.childNodes].filter((line) => line.className !== 'removed').map((line) => line.textContent).join('').trimEnd();
      const button = Object.assign(document.createElement('button'), { type: 'button', className: 'copier', title: 'Copy', ariaLabel: 'Copy ' + text });
      button.innerHTML = '<svg viewBox="0 0 18 18" aria-hidden="true"><path d="' + COPY_ICON + '"/></svg>';
      button.addEventListener('click', () => copy(code, text, button));
      code.after(button);
    }
  };
  addCopyButtons(document);

  const showAdvice = () => {
    const applies = ({ dataset }) => dataset.choice === select.value || (dataset.prefix && select.value.startsWith(dataset.prefix));
    answer.replaceChildren(...[...document.querySelectorAll('template')].filter(applies).map(({ content }) => content.cloneNode(true)));
    answer.querySelector('var')?.replaceWith(select.value);
    addCopyButtons(answer);
    markSetting();
  };

  const markSetting = () => {
    for (const old of document.querySelectorAll('.today')) old.classList.remove('today');
    for (const old of document.querySelectorAll('.today-mark')) old.remove();
    // a fitted detector has another label at each budget and interval
    const fitted = [...answer.querySelectorAll('[data-setting]')].map((advice) => advice.dataset.setting);
    const labels = fitted.length > 0 ? fitted : [select.value];
    const marks = [...document.querySelectorAll('[data-setting]')].filter((mark) => labels.includes(mark.dataset.setting) && !answer.contains(mark));
    for (const mark of marks) {
      mark.classList.add('today');
      if (mark.localName === 'path') ringPoint(mark);
    }
    for (const head of document.querySelectorAll('details tbody th'))
      if (labels.includes(head.textContent)) head.parentNode.classList.add('today');
  };

  // a ring, and beside it a word that covers no label
  const ringPoint = (point) => {
    const svg = point.ownerSVGElement;
    const outline = point.getBBox();
    const x = outline.x + outline.width / 2;
    const y = outline.y + outline.height / 2;
    // the versions of a chart for other widths are hidden
    if (outline.width === 0) return;
    const labels = [...svg.querySelectorAll('text')].map((text) => text.getBoundingClientRect());
    svg.firstChild.insertAdjacentHTML('beforeend', '<g class="today-mark"><circle r="8"/><text>current</text></g>');
    const mark = svg.firstChild.lastChild;
    const word = mark.lastChild;
    mark.setAttribute('transform', 'translate(' + x + ' ' + y + ')');
    const fits = ([dx, dy]) => {
      word.setAttribute('x', dx);
      word.setAttribute('y', dy);
      const box = word.getBoundingClientRect();
      return x + dx + 50 < svg.viewBox.baseVal.width - 30 &&
        labels.every((other) => box.left > other.right || box.right < other.left || box.top > other.bottom || box.bottom < other.top);
    };
    if (![[12, 4], [-62, 4], [-25, -13], [-25, 22]].some(fits)) word.remove();
  };

  // the fragment is an anchor followed by the reader's choices, as in #overhead:&interval=10s&budget=10
  const CHOICES = ['interval', 'budget', 'today'];
  const choices = new URLSearchParams();
  const listButtons = (name) => [...document.querySelectorAll('input[type=radio][name^=' + name + ']')];

  const applyChoices = () => {
    for (const [name, value] of choices)
      for (const button of listButtons(name)) if (button.value === value) button.checked = true;
    const headline = [...document.querySelectorAll('.choice h1')].find((h1) => h1.checkVisibility());
    if (headline) document.title = headline.textContent + ' · flatline';
    if (!select) return;
    select.value = [...select.options].find(({ text }) => text === choices.get('today'))?.value ?? '';
    showAdvice();
  };

  const writeHash = (anchor) => {
    const hash = [anchor, String(choices).replaceAll('+', '%20')].filter(Boolean).join('&');
    history.replaceState(null, '', hash ? '#' + hash : location.pathname + location.search);
  };

  const followHash = () => {
    const parts = location.hash.slice(1).split('&');
    const isChoice = (part) => CHOICES.some((name) => part.startsWith(name + '='));
    for (const [name, value] of new URLSearchParams(parts.filter(isChoice).join('&'))) choices.set(name, value);
    applyChoices();
    const anchor = parts.find((part) => !isChoice(part)) ?? '';
    if (choices.size > 0) writeHash(anchor);
    // unlike decodeURIComponent, this accepts a stray %
    const target = document.getElementById(new URLSearchParams('id=' + anchor.replaceAll('+', '%2B')).get('id'));
    for (let closed = target; (closed = closed?.closest('details:not([open])')); ) closed.open = true;
    target?.scrollIntoView();
  };

  document.addEventListener('change', ({ target }) => {
    const name = target === select ? 'today' : CHOICES.find((choice) => listButtons(choice).includes(target));
    if (!name) return;
    if (target.value === '') choices.delete(name);
    else choices.set(name, target === select ? select.selectedOptions[0].text : target.value);
    applyChoices();
    writeHash('');
  });
  if (select) select.closest('#today').hidden = false;
  // another version of a chart may have become visible
  for (const event of ['resize', 'toggle', 'input']) addEventListener(event, () => select?.value && markSetting(), true);
  addEventListener('hashchange', followHash);
  if (location.hash) followHash();
  const contents = document.querySelector('.contents');
  document.addEventListener('keydown', ({ key }) => {
    if (key !== 'Escape' || !contents?.open) return;
    contents.open = false;
    contents.firstChild.focus();
  });
  // the open menu could cover the element that has the focus
  document.addEventListener('focusin', ({ target }) => {
    if (contents && !contents.contains(target)) contents.open = false;
  });
  document.addEventListener('click', ({ target }) => {
    const link = target.closest('a');
    if (contents && (link || !contents.contains(target))) contents.open = false;
    // a link to the current fragment causes no hashchange, but its target may have been collapsed since
    if (link?.href === location.href) followHash();
  });

  document.addEventListener('mouseover', ({ target }) => {
    // tables repeat their heads, and only the first one has the tooltip
    const head = target.closest('details .figures th:not([title])');
    if (head) {
      const heads = [...document.querySelectorAll('details .figures th')];
      const earlier = heads.slice(0, heads.indexOf(head)).findLast((other) => other.title && other.textContent === head.textContent);
      if (earlier) head.title = earlier.title;
    }
    const cell = target.closest('.overview td');
    if (cell && !cell.title) cell.title = cell.parentNode.cells[0].innerText + ': ' + cell.firstChild.textContent;
  });
})();`;
