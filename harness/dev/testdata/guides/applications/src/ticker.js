// biome-ignore lint/correctness/noUnusedVariables: a classic script declares globals
function startTicker(url) {
  const socket = new WebSocket(url);
  let pings;
  socket.onopen = () => {
    pings = setInterval(() => socket.send('ping'), 25_000);
  };
  socket.onclose = () => {
    clearInterval(pings);
    setTimeout(startTicker, 1000, url);
  };
}
