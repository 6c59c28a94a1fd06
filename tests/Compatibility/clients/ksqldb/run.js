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
  assert.ok(JSON.stringify(await client.describeSource('VISITS')).includes('SECONDS'));

  const inserted = await client.insertInto('VISITS', { page: 'home', seconds: 3 });
  assert.strictEqual(inserted.status, 200);
  const { data } = await client.query('SELECT * FROM visits;');
  assert.deepStrictEqual(data.rows, [{ PAGE: 'home', SECONDS: 3 }]);

  // The callback gets the header first. Once the query runs, a new row must arrive, and then the query is closed.
  const pushed = [];
  await client.streamQuery('SELECT * FROM visits EMIT CHANGES;', ({ metadata, rows }) => {
    pushed.push(...(rows ?? []));
    if (pushed.length === 0) {
      client.insertInto('VISITS', { page: 'cart', seconds: 5 });
    } else {
      client.terminatePushQuery(metadata.queryId);
    }
  });
  assert.deepStrictEqual(pushed[0], { PAGE: 'cart', SECONDS: 5 });
  await client.disconnect();
}

main().catch(error => {
  console.error(error);
  process.exit(1);
});
