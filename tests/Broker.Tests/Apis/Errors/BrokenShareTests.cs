using Platform.Broker.Tests.Sharing;
using Platform.Cluster.Sharing;

namespace Platform.Broker.Tests.Apis.Errors;

/// <summary>What ShareFetch says when the disk does not give records, or gives wrong ones.</summary>
public sealed class BrokenShareTests
{
    private const string Group = "workers", Topic = "jobs", Log = $"/{Topic}-0/00000000000000000000.log";

    // Behind the offset, the length and the epoch, a batch says in which format it is.
    private const int PlaceOfFormat = 16;

    private readonly MemoryFileSystem _disk = new();

    [Fact]
    public async Task A_directory_that_fails_and_damaged_records_are_told_apart()
    {
        await using var cluster = await TestCluster.StartAsync(["broker,controller"],
            new() { ["log.dirs"] = "/first,/second", ["metadata.log.dir"] = "/metadata" }, files: _ => _disk);
        await using var admin = cluster.Admin();
        await admin.CreateTopicsAsync([new NewTopic(Topic, 1, 1)]).ThrowIfAnyFailed();
        await using var member = await ShareMember.JoinAsync(cluster, Group, Topic);
        Assert.Null(ShareMember.Only(await member.FetchAsync()));
        // A smaller record would be served from the append cache.
        await using (var producer = cluster.Producer())
            await producer.SendAsync(new(Topic, new byte[20_000]));
        var log = new[] { "/first", "/second" }.Select(static directory => directory + Log).Single(_disk.FileExists);

        _disk.Damage(log, PlaceOfFormat);
        Assert.Equal(ErrorCode.CorruptMessage, ShareMember.Only(await member.FetchAsync())!.ErrorCode);
        _disk.Damage(log, PlaceOfFormat);
        Assert.Equal([(0, 0, 1)], await member.TakeAsync());
        Assert.Equal(ErrorCode.None, await member.SayAsync(Verdict.Release, 0, 0));

        _disk.Fault = (operation, path) => operation == DiskOperation.Read && path == log ? new IOException("EIO") : null;
        Assert.Equal(ErrorCode.KafkaStorageError, ShareMember.Only(await member.FetchAsync())!.ErrorCode);
    }
}
