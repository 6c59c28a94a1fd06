// Uses the npm package ksqldb-client against the SQL server on the given port of this machine.
const assert = require('node:assert');
const KsqldbClient = require('ksqldb-client');

async function main() {
  const client = new KsqldbClient({ host: 'http://127.0.0.1', port: Number(process.argv[2]) });
  await client.connect();
  const created = await client.executeStatement(
    "CREATE STREAM visits (page STRING KEY, seconds INT) WITH (KAFKA_TOPIC='visits', VALUE_FORMAT='JSON', PARTITIONS=1);");
  assert.strictEqual(created.status, 200);
  assert.ok(JSON.stringify(await client.listStreams()).includes('VISITS'));
  assert.ok(JSON.stringify(await client.describe('VISITS')).includes('SECONDS'));

  const inserted = await client.insertInto('VISITS', { page: 'home', seconds: 3 });
  assert.strictEqual(inserted.status, 200);
  const { data } = await client.query('SELECT * FROM visits;');
  assert.deepStrictEqual(data.rows, [{ PAGE: 'home', SECONDS: 3 }]);
  await client.disconnect();
}

main().catch(error => {
  console.error(error);
  process.exit(1);
});
