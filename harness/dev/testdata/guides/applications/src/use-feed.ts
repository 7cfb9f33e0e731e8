import { useEffect, useState } from 'react';

export function useFeed(url: string) {
  const [attempt, setAttempt] = useState(0);

  useEffect(() => {
    const socket = new WebSocket(url);
    let timer = setTimeout(retry, 10_000);
    const schedule = (callback: () => void, delay: number) => {
      clearTimeout(timer);
      timer = setTimeout(callback, delay);
    };
    function ping() {
      socket.send('ping');
      schedule(retry, 10_000);
    }
    function close() {
      clearTimeout(timer);
      socket.onopen = socket.onmessage = socket.onclose = null;
      socket.close();
    }
    function retry() {
      close();
      schedule(() => setAttempt(attempt + 1), 1000 + 1000 * Math.random());
    }
    socket.onopen = socket.onmessage = () => schedule(ping, 30_000);
    socket.onclose = retry;
    return close;
  }, [url, attempt]);
}
