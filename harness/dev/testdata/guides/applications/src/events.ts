export function subscribe(url: string) {
  let source: EventSource;
  let timer: number;
  function schedule(callback: () => void, delay: number) {
    clearTimeout(timer);
    timer = window.setTimeout(callback, delay);
  }
  function retry() {
    source.close();
    schedule(open, 1000 + 2000 * Math.random());
  }
  function open() {
    source = new EventSource(url);
    for (const type of ['open', 'message', 'ping']) source.addEventListener(type, () => schedule(retry, 45_000));
    source.onerror = retry;
    schedule(retry, 10_000);
  }
  open();
  return () => {
    clearTimeout(timer);
    source.close();
  };
}
