// What the API probes share.

export function sleep(delay) {
  return new Promise((resolve) => setTimeout(resolve, delay));
}

export function nextEvent(target, type) {
  return new Promise((resolve) => target.addEventListener(type, resolve, { once: true }));
}

export function nameError(call) {
  try {
    call();
    return 'none';
  } catch (error) {
    return error.name;
  }
}

export function startWorker(source, options) {
  return new Worker(URL.createObjectURL(new Blob([source], { type: 'text/javascript' })), options);
}

/** Resolves with the data of the next `count` messages. */
export function collectMessages(target, count) {
  const messages = [];
  return new Promise((resolve) => {
    target.onmessage = ({ data }) => {
      if (messages.push(data) === count) resolve(messages);
    };
  });
}

/** Waits until the server has seen the end of the connection with this name. */
export async function readEnding(http, name) {
  return (await fetch(`${http}/ending?name=${name}`)).text();
}
