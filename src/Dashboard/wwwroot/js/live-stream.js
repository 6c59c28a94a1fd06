// Chart points from the hub: SignalR's JSON protocol over one web socket for all charts of the page. Points are kept
// here, not in the elements, so that a chart that the page draws anew is complete at once.

const separator = "\u001e";
const pingEveryMs = 10_000;
const forgetAfterMs = 5_000;
const firstRetryMs = 500;

const series = new Map();
let socket = null;
let isReady = false;
let retryMs = firstRetryMs;
let nextId = 1;

/** Calls `listener` whenever points of the series arrive. Returns an object with the points and an end. */
export function watch(name, range, listener) {
  const key = `${range} ${name}`;
  let entry = series.get(key);
  if (!entry) {
    entry = { key, name, range, times: [], values: [], listeners: new Set(), id: null, timer: 0 };
    series.set(key, entry);
    if (isReady)
      subscribe(entry);
  }
  clearTimeout(entry.timer);
  entry.listeners.add(listener);
  connect();
  return { points: entry, end: () => leave(entry, listener) };
}

function leave(entry, listener) {
  entry.listeners.delete(listener);
  if (entry.listeners.size > 0)
    return;
  entry.timer = setTimeout(() => {
    series.delete(entry.key);
    if (isReady && entry.id)
      send({ type: 5, invocationId: entry.id });
  }, forgetAfterMs);
}

function connect() {
  if (socket || document.hidden)
    return;
  // Each cluster has a hub below its own address.
  socket = new WebSocket(`${document.baseURI.replace(/^http/, "ws")}hubs/cluster`);
  socket.onopen = () => send({ protocol: "json", version: 1 });
  socket.onmessage = event => event.data.split(separator)
    .filter(text => text).forEach(text => receive(JSON.parse(text)));
  socket.onclose = () => {
    socket = null;
    isReady = false;
    // The first failure may be a deliberate close or a brief interruption.
    if (retryMs > firstRetryMs)
      document.documentElement.dataset.stream = "down";
    setTimeout(connect, retryMs);
    retryMs = Math.min(retryMs * 2, 10_000);
  };
}

function send(message) {
  if (socket?.readyState === WebSocket.OPEN)
    socket.send(JSON.stringify(message) + separator);
}

function subscribe(entry) {
  entry.id = String(nextId++);
  send({ type: 4, invocationId: entry.id, target: "WatchRange", arguments: [entry.name, entry.range] });
}

function receive(message) {
  if (message.type === undefined) {
    isReady = true;
    retryMs = firstRetryMs;
    delete document.documentElement.dataset.stream;
    series.forEach(subscribe);
  } else if (message.type === 2) {
    const entry = [...series.values()].find(one => one.id === message.invocationId);
    if (entry)
      append(entry, message.item);
  }
}

function append(entry, update) {
  if (update.window) {
    Object.assign(entry, update);
  } else if (update.times[0] > (entry.times.at(-1) ?? 0)) {
    // A curve that the update lacks has a gap.
    for (let curve = 0; curve < Math.max(entry.values.length, update.values.length); curve++)
      (entry.values[curve] ??= entry.times.map(() => null)).push(update.values[curve]?.[0] ?? null);
    entry.times.push(update.times[0]);
    while (entry.times[1] < update.times[0] - (entry.window[1] - entry.window[0])) {
      entry.times.shift();
      entry.values.forEach(row => row.shift());
    }
  }
  entry.listeners.forEach(listener => listener());
}

setInterval(() => isReady && send({ type: 6 }), pingEveryMs);

// A hidden tab needs no points; when it is shown again the whole history comes.
document.addEventListener("visibilitychange", () => {
  if (document.hidden)
    socket?.close();
  else
    connect();
});
