// usage: queue-worker.mjs QUEUE_URL
// Works until it is killed. Each record is a number, which it prints once it has handled it. 0 always fails, and every
// fiftieth number fails its first attempt.
import { setTimeout as sleep } from 'node:timers/promises';

async function call(verb, body) {
  const request = { method: 'POST', headers: { 'Content-Type': 'application/json' }, body: JSON.stringify(body) };
  while (true) {
    const response = await fetch(`${process.argv[2]}/messages:${verb}`, request).catch(() => null);
    const text = await response?.text().catch(() => null);
    if (text && response.ok) return JSON.parse(text).data;
    if (text && response.status < 500) throw new Error(text);
    await sleep(200);
  }
}

const fails = ({ value, attempt }) => value.data === '0' || (attempt === 1 && value.data % 50 === 0);
const receiptsOf = messages => messages.map(message => message.receipt);

while (true) {
  const messages = await call('receive', { max_records: 100, wait_ms: 5000 });
  const handled = messages.filter(message => !fails(message));
  await new Promise(written => process.stdout.write(handled.map(({ value }) => `${value.data}\n`).join(''), written));
  await call('acknowledge', { receipts: receiptsOf(handled) });
  await call('retry', { receipts: receiptsOf(messages.filter(fails)) });
}
