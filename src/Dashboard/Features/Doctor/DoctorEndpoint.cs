using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Platform.Operations.Health;

namespace Platform.Dashboard.Features.Doctor;

/// <summary>What <c>platform doctor --json</c> prints, from the cluster that the console watches anyway.</summary>
internal static class DoctorEndpoint
{
    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        Converters = { new System.Text.Json.Serialization.JsonStringEnumConverter() },
    };

    public const string Path = "/doctor";

    /// <summary>How long a request right after the start waits for the first check of the services.</summary>
    private static readonly TimeSpan FirstCheckTimeout = TimeSpan.FromSeconds(10);

    public static async Task<IResult> ExamineAsync(
        string? group, ClusterDoctor doctor, ClusterMonitor monitor, DashboardOptions options,
        CancellationToken cancellation)
    {
        try
        {
            if (group is null)
                await WaitForFirstCheckAsync(monitor, options.TimeProvider, cancellation);
            return Results.Json(await doctor.ExamineAsync(group, cancellation), Json);
        }
        catch (KafkaException error)
        {
            return Results.Json(new { error.Message }, Json, statusCode: error.Code == ErrorCode.GroupIdNotFound
                ? StatusCodes.Status404NotFound : StatusCodes.Status503ServiceUnavailable);
        }
    }

    private static async Task WaitForFirstCheckAsync(
        ClusterMonitor monitor, TimeProvider clock, CancellationToken cancellation)
    {
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        void Check()
        {
            if (monitor.Current.Snapshot is not { Services.IsPending: true })
                done.TrySetResult();
        }

        using var rounds = monitor.OnRound(Check);
        Check();
        // After the timeout, the response lists the services as unknown.
        await done.Task.WaitAsync(FirstCheckTimeout, clock, cancellation)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }
}
