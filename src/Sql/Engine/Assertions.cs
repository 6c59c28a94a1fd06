using System.Text.Json.Nodes;
using Platform.Protocol.Records;
using Platform.Serialization.Registry;
using Platform.Sql.Syntax;
using Platform.Sql.Types;

namespace Platform.Sql.Engine;

/// <summary>Runs ASSERT TOPIC and ASSERT SCHEMA, which wait until their condition holds.</summary>
internal sealed class Assertions(SqlEngine engine, SqlCaller caller)
{
    private const long DefaultTimeoutMs = 1_000;
    private const long MaxTimeoutMs = 300_000;
    private static readonly TimeSpan Backoff = TimeSpan.FromMilliseconds(100);

    public async Task<JsonObject> RunAsync(AssertTopic assert, CancellationToken cancellation)
    {
        if (assert.Properties.FirstOrDefault(static property => property.Name is not ("PARTITIONS" or "REPLICAS")) is { } unknown)
            throw new SqlException($"ASSERT TOPIC cannot check {unknown.Name}. It can check PARTITIONS and REPLICAS.", unknown.Position);
        await WaitAsync(assert.TimeoutMs, async () =>
        {
            var topic = await new CallerCluster(caller, null).DescribeTopicAsync(assert.Topic, cancellation);
            if (topic is null || !assert.Exists)
                return topic is null == assert.Exists ? $"The topic '{assert.Topic}' {(assert.Exists ? "does not exist" : "exists")}." : null;
            var fits = assert.Properties.All(property => property.Value == $"{(property.Name == "PARTITIONS" ? topic.Partitions : topic.Replicas)}");
            return fits ? null : $"The topic '{assert.Topic}' has PARTITIONS={topic.Partitions} and REPLICAS={topic.Replicas}.";
        }, cancellation);
        var entity = Entities.Of("assert_topic", "topicName", assert.Topic);
        entity["exists"] = assert.Exists;
        return entity;
    }

    public async Task<JsonObject> RunAsync(AssertSchema assert, CancellationToken cancellation)
    {
        var registry = CallerSchemas.Restrict(engine.Services.Registry, caller)
            ?? throw new SqlException("ASSERT SCHEMA needs a schema registry. Set schema.registry.url.", assert.Position);
        await WaitAsync(assert.TimeoutMs, async () =>
            await ExistsAsync(registry, assert, cancellation) == assert.Exists
                ? null : $"The schema {(assert.Exists ? "does not exist" : "exists")}.", cancellation);
        var entity = Entities.Of("assert_schema", "subject", assert.Subject);
        entity["id"] = assert.Id;
        entity["exists"] = assert.Exists;
        return entity;
    }

    private static async Task<bool> ExistsAsync(SchemaRegistryClient registry, AssertSchema assert, CancellationToken cancellation)
    {
        try
        {
            if (assert.Subject is null)
                return await registry.GetSchemaAsync(new SchemaTag(assert.Id, null), cancellation: cancellation) is not null;
            foreach (var version in await registry.ListVersionsAsync(assert.Subject, cancellation: cancellation))
            {
                if (assert.Id is null || (await registry.GetSchemaAsync(assert.Subject, version, cancellation: cancellation)).Id == assert.Id)
                    return true;
            }
            return false;
        }
        catch (RegistryException error) when (error.IsNotFound)
        {
            return false;
        }
    }

    private async Task WaitAsync(long? timeoutMs, Func<Task<string?>> findViolation, CancellationToken cancellation)
    {
        var time = engine.Services.Options.Time;
        var started = time.GetTimestamp();
        while (await findViolation() is { } violation)
        {
            if (time.GetElapsedTime(started).TotalMilliseconds >= Math.Min(timeoutMs ?? DefaultTimeoutMs, MaxTimeoutMs))
                throw new SqlServiceException(SqlErrorCodes.AssertionFailed, violation);
            await Task.Delay(Backoff, time, cancellation);
        }
    }
}
