// An administrator onboards an application, drains a broker and reads the health, with only a generated client.
import createClient from 'openapi-fetch';
import type { paths } from './typed';

async function ok<T>(call: Promise<{ data?: T; error?: unknown; response: Response }>): Promise<T> {
  const { data, error, response } = await call;
  if (!response.ok)
    throw new Error(`${response.url}: ${response.status} ${JSON.stringify(error)}`);
  return data as T;
}

export async function administer(baseUrl: string, login: string) {
  const connect = (user: string) => createClient<paths>({ baseUrl, headers: { authorization: `Basic ${btoa(user)}` } });
  const admin = connect(login);
  const clusterId = (await ok(admin.GET('/v3/clusters'))).data[0].cluster_id;
  const params = { path: { clusterId } };

  await ok(admin.PUT('/v3/clusters/{clusterId}/users/{userName}', {
    params: { path: { clusterId, userName: 'shop' } }, body: { password: 'of-the-shop' },
  }));
  await ok(admin.POST('/v3/clusters/{clusterId}/topics', {
    params, body: { topic_name: 'shop', partitions_count: 3, replication_factor: 2 },
  }));
  await ok(admin.POST('/v3/clusters/{clusterId}/acls', {
    params,
    body: {
      resource_type: 'TOPIC', resource_name: 'shop', pattern_type: 'LITERAL', principal: 'User:shop', host: '*',
      operation: 'WRITE', permission: 'ALLOW',
    },
  }));
  await ok(admin.POST('/v3/clusters/{clusterId}/client-quotas:alter', {
    params, body: { user: 'shop', set: { producer_byte_rate: 1048576 } },
  }));

  const broker = { path: { clusterId, brokerId: 3 } };
  await ok(admin.POST('/v3/clusters/{clusterId}/brokers/{brokerId}:drain', { params: broker, body: {} }));
  while (true) {
    const rebalance = await ok(admin.GET('/v3/clusters/{clusterId}/rebalance', { params }));
    if (rebalance.status === 'BLOCKED')
      throw new Error(rebalance.holds.join(' '));
    if (rebalance.status === 'IDLE')
      break;
    await new Promise(resolve => setTimeout(resolve, 200));
  }
  const check = await ok(admin.GET('/v3/clusters/{clusterId}/brokers/{brokerId}/stop-check', { params: broker }));
  await ok(admin.POST('/v3/clusters/{clusterId}/brokers/{brokerId}:undrain', { params: broker }));

  const shop = connect('shop:of-the-shop');
  const produced = await shop.POST('/v3/clusters/{clusterId}/topics/{topicName}/records', {
    params: { path: { clusterId, topicName: 'shop' } }, body: { value: { type: 'STRING', data: 'first order' } },
  });
  const denied = await shop.GET('/v3/clusters/{clusterId}/users', { params });
  const quotas = await ok(admin.GET('/v3/clusters/{clusterId}/client-quotas', { params }));
  const health = await ok(admin.GET('/v3/clusters/{clusterId}/health', { params: { ...params, query: { seconds: 2 } } }));
  return `produced ${produced.response.status}, denied ${denied.response.status}, `
    + `quota ${quotas.data[0].quotas.producer_byte_rate}, replicas on broker 3: ${check.replicas_count}, `
    + `health ${health.status === 'HEALTHY' ? health.status : health.summary}`;
}
