/** Makes a button copy `text()` to the clipboard, and briefly show the outcome as its label. */
export function copyOnClick(button: HTMLButtonElement, text: () => string): void {
  const originalLabel = button.textContent;
  const setLabel = (label: string): void => {
    button.textContent = label;
  };
  button.addEventListener('click', () => {
    navigator.clipboard.writeText(text()).then(
      () => setLabel('Copied'),
      () => setLabel('Not allowed'),
    );
    setTimeout(setLabel, 1500, originalLabel);
  });
}
