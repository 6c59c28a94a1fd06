using Platform.Dashboard.Actions;

namespace Platform.Dashboard.Features.Topics;

/// <summary>The deleted topics of the cluster, shared by all viewers.</summary>
internal sealed class DeletedTopicWatch(DashboardOptions options)
{
    public SharedAnswer<DeletedTopicList> All { get; } = new(options.TimeProvider, TimeSpan.FromSeconds(5), "list the deleted topics",
        static (admin, cancellation) => admin.ListDeletedTopicsAsync(cancellation: cancellation));
}
