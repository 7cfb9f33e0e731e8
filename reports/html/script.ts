/**
 * The source of the browser script that every report page embeds. The script highlights the configuration
 * that the reader selects, expands the collapsed target of a link, and adds tooltips to table cells. Pages
 * also work without JavaScript.
 */
export const sharedPageScript = `(() => {
  const select = document.querySelector('#today select');
  const answer = document.querySelector('#today [role=status]');

  const markSetting = () => {
    for (const old of document.querySelectorAll('.today')) old.classList.remove('today');
    for (const old of document.querySelectorAll('.today-mark')) old.remove();
    const marks = [...document.querySelectorAll('[data-setting]')].filter((mark) => mark.dataset.setting === select.value);
    const advice = marks.find((mark) => mark.localName === 'template');
    answer.replaceChildren(...(advice ? [advice.content.cloneNode(true)] : []));
    if (!advice) return;
    for (const mark of marks) {
      mark.classList.add('today');
      if (mark.localName === 'path') ringPoint(mark);
    }
    for (const head of document.querySelectorAll('details tbody th'))
      if (head.textContent === select.value) head.parentNode.classList.add('today');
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

  const followHash = () => {
    const hash = decodeURIComponent(location.hash.slice(1));
    if (select && hash.startsWith('today=')) {
      const option = [...select.options].find(({ text }) => text === hash.slice(6));
      if (option) select.value = option.value;
      markSetting();
      return;
    }
    const target = document.getElementById(hash);
    for (let closed = target; (closed = closed?.closest('details:not([open])')); ) closed.open = true;
    target?.scrollIntoView();
  };

  if (select) {
    select.closest('#today').hidden = false;
    select.addEventListener('change', () => {
      markSetting();
      const name = select.value && encodeURIComponent(select.selectedOptions[0].text);
      history.replaceState(null, '', name ? '#today=' + name : location.pathname + location.search);
    });
  }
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
