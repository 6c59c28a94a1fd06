// A generated client manages a connector, and runs SQL statements, inserts and queries.
import createClient from 'openapi-fetch';
import type { paths as connectPaths } from './connect/typed';
import type { paths as sqlPaths } from './sql/typed';

function requireText(step: string, result: unknown, text: string) {
  if (!JSON.stringify(result).includes(text))
    throw new Error(`${step}: ${JSON.stringify(result)} does not contain ${text}`);
}

export async function useServices(connectUrl: string, sqlUrl: string) {
  const connect = createClient<connectPaths>({ baseUrl: connectUrl });
  const config = { 'connector.class': 'FileStreamSinkConnector', topics: 'none', file: 'typescript.txt' };
  requireText('create', await connect.POST('/connectors', { body: { name: 'typescript', config, initial_state: 'STOPPED' } }), 'typescript.txt');
  requireText('list', (await connect.GET('/connectors')).data, 'typescript');
  const expanded = await connect.GET('/connectors:expand', { params: { query: { expand: ['info'] } } });
  requireText('expand', expanded.data?.typescript.info, 'typescript.txt');

  const sql = createClient<sqlPaths>({ baseUrl: sqlUrl });
  const ksql = "CREATE STREAM typescript (n INT) WITH (KAFKA_TOPIC='typescript', VALUE_FORMAT='JSON', PARTITIONS=1);";
  requireText('statement', await sql.POST('/ksql', { body: { ksql } }), 'SUCCESS');
  requireText('insert', (await sql.POST('/inserts', { body: { target: 'typescript', rows: [{ n: 4711 }] } })).data?.[0].status, 'ok');
  requireText('query', await sql.POST('/query', { body: { ksql: 'SELECT * FROM typescript;' } }), '4711');
  requireText('stream', await sql.POST('/query-stream', { body: { sql: 'SELECT * FROM typescript;' }, parseAs: 'text' }), '4711');
  console.log('Connect and SQL: openapi-typescript');
}
