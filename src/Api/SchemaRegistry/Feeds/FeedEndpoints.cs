using System.Text;
using Platform.Api.Http;
using Platform.Api.SchemaRegistry.Registration;
using Platform.Api.SchemaRegistry.Storage;
using Platform.Api.SchemaRegistry.Subjects;
using Platform.Serialization.Schemas;

namespace Platform.Api.SchemaRegistry.Feeds;

/// <summary>The registry as a stream: what changes, and everything that is there.</summary>
internal static class FeedEndpoints
{
    private const string EventStream = "text/event-stream";
    private const string NdJson = "application/x-ndjson";

    /// <summary>A quiet stream says this often that it lives, so that proxies keep it open.</summary>
    private static readonly TimeSpan KeepAlive = TimeSpan.FromSeconds(15);

    public static RouteGroupBuilder MapFeeds(this RouteGroupBuilder registry)
    {
        registry.MapGet("/changes", StreamChangesAsync).WithName("streamChanges").WithTags("Feeds")
            .WithSummary("Stream registry changes as Server-Sent Events")
            .WithDescription("Last-Event-ID resumes after the last event that the client received.")
            .WithMetadata(new OwnMediaTypes(EventStream), new RefusesHead())
            .Produces<string>(StatusCodes.Status200OK, EventStream);
        registry.MapGet("/export", ExportAsync).WithName("exportSchemas").WithTags("Feeds")
            .WithSummary("Export all schemas as JSON lines, with referenced schemas first")
            .WithDescription("Each line is a body for POST /subjects/{subject}/versions in IMPORT mode.")
            .WithMetadata(new OwnMediaTypes(NdJson))
            .Produces<string>(StatusCodes.Status200OK, NdJson);
        return registry;
    }

    private static async Task StreamChangesAsync(HttpContext context, SchemaChangeFeed feed, ApiOptions options)
    {
        var last = context.Request.Headers["Last-Event-ID"].ToString();
        long? after = long.TryParse(last, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var seen) ? seen : null;
        using var subscription = feed.Subscribe(after) ?? throw new ProblemException(
            StatusCodes.Status429TooManyRequests, $"The limit of {SchemaChangeFeed.MaxListeners} clients of /changes is reached. Retry later.");
        if (subscription.HasGap)
        {
            throw new ProblemException(StatusCodes.Status410Gone, $"More than the limit of {SchemaChangeFeed.MaxKept} changes "
                + "have happened since this Last-Event-ID. Connect without it, and read /export.");
        }
        context.Response.SetStreamHeaders(EventStream);
        await context.Response.WriteAsync(
            string.Create(CultureInfo.InvariantCulture, $": here are the changes\nid: {subscription.StartsAfter}\n\n"), context.RequestAborted);
        foreach (var change in subscription.Missed)
            await WriteAsync(context, change);
        await context.Response.Body.FlushAsync(context.RequestAborted);
        try
        {
            await context.RunUntilStoppingAsync(cancellation => FollowAsync(context, subscription, options.Time, cancellation));
        }
        catch (OperationCanceledException) when (context.RequestAborted.IsCancellationRequested)
        {
            // The listener left.
        }
    }

    private static async Task FollowAsync(
        HttpContext context, SchemaChangeFeed.Subscription subscription, TimeProvider time, CancellationToken cancellation)
    {
        var more = subscription.Changes.WaitToReadAsync(cancellation).AsTask();
        while (true)
        {
            if (await Task.WhenAny(more, Task.Delay(KeepAlive, time, cancellation)) != more)
            {
                await context.Response.WriteAsync(": still here\n\n", context.RequestAborted);
            }
            else
            {
                if (!await more)
                    return;
                while (subscription.Changes.TryRead(out var change))
                    await WriteAsync(context, change);
                more = subscription.Changes.WaitToReadAsync(cancellation).AsTask();
            }
            await context.Response.Body.FlushAsync(cancellation);
        }
    }

    private static Task WriteAsync(HttpContext context, SchemaChange change)
    {
        var data = JsonSerializer.Serialize(change, context.JsonOf<SchemaChange>());
        return context.Response.WriteAsync(string.Create(CultureInfo.InvariantCulture,
            $"id: {change.Offset}\nevent: {change.Type}\ndata: {data}\n\n"), context.RequestAborted);
    }

    private static async Task ExportAsync(
        HttpContext context, RegistryReader registry, string? subjectPrefix, bool? deleted)
    {
        context.Response.ContentType = NdJson;
        var schemas = registry.Store.All(VisibilityRules.From(deleted), SubjectFilter.From(subjectPrefix));
        foreach (var schema in ReferredFirst(registry.Store, schemas))
        {
            var line = JsonSerializer.Serialize(SubjectSchemaResponse.From(schema), context.JsonOf<SubjectSchemaResponse>());
            await context.Response.WriteAsync(line + "\n", Encoding.UTF8, context.RequestAborted);
        }
    }

    // Depth first; references cannot form a circle, because a schema must be there to be referred to.
    private static List<StoredSchema> ReferredFirst(SchemaStore store, IReadOnlyList<StoredSchema> schemas)
    {
        var order = new List<StoredSchema>(schemas.Count);
        var done = new HashSet<(string, int)>();
        var open = new Stack<(StoredSchema Schema, bool IsReady)>();
        foreach (var schema in schemas)
        {
            open.Push((schema, false));
            while (open.TryPop(out var next))
            {
                if (next.IsReady)
                    order.Add(next.Schema);
                else if (done.Add((next.Schema.Subject, next.Schema.Version)))
                    PushReferences(store, open, next.Schema);
            }
        }
        return order;
    }

    private static void PushReferences(
        SchemaStore store, Stack<(StoredSchema Schema, bool IsReady)> open, StoredSchema schema)
    {
        open.Push((schema, true));
        var context = SubjectNames.ContextOf(schema.Subject);
        foreach (var reference in schema.References)
        {
            if (store.Find(SubjectNames.Qualify(context, reference.Subject), reference.Version) is { } referred)
                open.Push((referred, false));
        }
    }
}
