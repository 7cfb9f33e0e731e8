/** A child process that keeps one CPU core busy until it is killed or the harness exits. */
process.on('disconnect', () => process.exit(0));
process.on('SIGINT', () => undefined);

function burn(): void {
  const until = performance.now() + 20;
  while (performance.now() < until);
  // Yield to the event loop, so that the `disconnect` event can be delivered.
  setImmediate(burn);
}
burn();
