// Creates the topic, its schema and the queue, and downloads the document from which the client is generated.
import { mkdir, writeFile } from 'node:fs/promises';

const url = process.env.PLATFORM_URL ?? 'http://localhost:8082';
const login = process.env.PLATFORM_LOGIN;
const headers = { 'Content-Type': 'application/json' };
if (login) headers.Authorization = `Basic ${Buffer.from(login).toString('base64')}`;

async function call(method, path, body) {
  const response = await fetch(url + path, { method, headers, body: JSON.stringify(body) });
  if (!response.ok) throw new Error(`${method} ${path}: ${await response.text()}`);
  return response.text();
}

const schema = JSON.stringify({ type: 'record', name: 'Parcel', fields: [{ name: 'city', type: 'string' }] });
await call('POST', '/v3/topics/parcels/records', { value: { type: 'AVRO', schema, data: { city: 'Oslo' } } });
await call('PUT', '/v3/queues/shipping', { topic_name: 'parcels' });
await mkdir('build', { recursive: true });
await writeFile('build/topics.json', await call('GET', '/openapi/topics.json?topic=parcels'));
