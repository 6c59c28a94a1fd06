import { setTimeout as sleep } from 'node:timers/promises';
import createClient from 'openapi-fetch';
import type { components, paths } from './build/topics.js';

type Message = components['schemas']['ShippingMessage'];
type Receipts = { data?: components['schemas']['ReceiptResults']; error?: { message: string } };

// A short lease returns the messages of a crashed worker soon. A job that takes longer extends it.
const leaseMs = 6_000;
const jobMs = 8_000;

const login = process.env.PLATFORM_LOGIN;
const client = createClient<paths>({
  baseUrl: process.env.PLATFORM_URL ?? 'http://localhost:8082',
  headers: login ? { Authorization: `Basic ${Buffer.from(login).toString('base64')}` } : {},
});

async function ship(city: string, signal: AbortSignal): Promise<void> {
  await sleep(jobMs, undefined, { signal });
  console.log(`shipped to ${city}`);
}

// The status is 200 even if a receipt has failed, for example because another worker has the message now.
function check({ data, error }: Receipts): void {
  const result = data?.data[0];
  if (result?.error_code !== 200) throw new Error(result?.message ?? error?.message);
}

async function extendUntilAborted(receipts: string[], signal: AbortSignal): Promise<never> {
  while (true) {
    await sleep(leaseMs / 3, undefined, { signal });
    check(await client.POST('/v3/queues/shipping/messages:extend', { body: { receipts, visibility_timeout_ms: leaseMs } }));
  }
}

async function handle({ value, receipt, attempt }: Message): Promise<void> {
  const receipts = [receipt];
  if (!value?.data) {
    check(await client.POST('/v3/queues/shipping/messages:reject', { body: { receipts, error: value?.error } }));
    return;
  }
  const job = new AbortController();
  try {
    // A lost lease stops the job.
    await Promise.race([ship(value.data.city, job.signal), extendUntilAborted(receipts, job.signal)]);
  } catch (failure) {
    check(await client.POST('/v3/queues/shipping/messages:retry', { body: { receipts, error: `${failure}` } }));
    return;
  } finally {
    job.abort();
  }
  check(await client.POST('/v3/queues/shipping/messages:acknowledge', { body: { receipts } }));
  console.log(`acknowledged in attempt ${attempt}`);
}

while (true) {
  try {
    const body = { wait_ms: 20_000, visibility_timeout_ms: leaseMs };
    const { data, error } = await client.POST('/v3/queues/shipping/messages:receive', { body });
    if (!data) throw new Error(error.message);
    // A message that was not settled is delivered again.
    await Promise.all(data.data.map((message) => handle(message).catch((failure) => console.error(`${message.id}: ${failure}`))));
  } catch (failure) {
    console.error(`receiving failed: ${failure}`);
    await sleep(1_000);
  }
}
