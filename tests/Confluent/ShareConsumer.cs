using System.Runtime.InteropServices;

namespace Platform.ConfluentClient;

/// <summary>The share consumer of the librdkafka that comes with Confluent.Kafka, which has no class for it yet.</summary>
internal sealed partial class ShareConsumer : IDisposable
{
    private const string Library = "librdkafka";
    private const int PollMs = 100;
    private const int AnyPartition = -1;

    private readonly nint _consumer;

    // The package has several builds, and Confluent.Kafka knows which one runs here.
    static ShareConsumer()
    {
        _ = Confluent.Kafka.Library.Load();
        var path = Process.GetCurrentProcess().Modules.Cast<ProcessModule>().First(static module => module.ModuleName.Contains(Library)).FileName;
        NativeLibrary.SetDllImportResolver(typeof(ShareConsumer).Assembly, (name, _, _) => name == Library ? NativeLibrary.Load(path) : 0);
    }

    public ShareConsumer(string servers, string group, string topic)
    {
        var (settings, problem) = (NewSettings(), new byte[512]);
        foreach (var (name, value) in new[] { ("bootstrap.servers", servers), ("group.id", group), ("share.acknowledgement.mode", "explicit") })
            Assert.Equal(0, Set(settings, name, value, problem, problem.Length));
        _consumer = New(settings, problem, problem.Length);
        Assert.True(_consumer != 0, System.Text.Encoding.UTF8.GetString(problem));
        var topics = NewList(1);
        _ = AddToList(topics, topic, AnyPartition);
        Assert.Equal(0, Subscribe(_consumer, topics));
        DestroyList(topics);
    }

    public enum Verdict
    {
        Accept = 1,
        Release = 2,
        Reject = 3,
    }

    /// <summary>Polls once, and tells the broker what became of each record.</summary>
    /// <param name="work">Gets the value, and which delivery of it this is.</param>
    public void Work(Func<string, int, Verdict> work)
    {
        Check(Poll(_consumer, PollMs, out var messages));
        if (messages == 0)
            return;
        for (nint index = 0; index < Count(messages); index++)
        {
            var at = Get(messages, index);
            var message = Marshal.PtrToStructure<Message>(at);
            Assert.Equal(0, message.Error);
            Assert.Equal(0, Acknowledge(_consumer, at, work(Marshal.PtrToStringUTF8(message.Value, (int)message.Length), DeliveryCount(at))));
        }
        Check(Commit(_consumer, (int)PlatformFixture.Limit.TotalMilliseconds, out var results));
        if (results != 0)
            DestroyList(results);
        DestroyMessages(messages);
    }

    public void Dispose()
    {
        Check(Close(_consumer));
        Check(Destroy(_consumer));
    }

    private static void Check(nint error) => Assert.Null(error == 0 ? null : Marshal.PtrToStringUTF8(Describe(error)));

    [LibraryImport(Library, EntryPoint = "rd_kafka_conf_new")]
    private static partial nint NewSettings();

    [LibraryImport(Library, EntryPoint = "rd_kafka_conf_set", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Set(nint settings, string name, string value, Span<byte> problem, nint size);

    [LibraryImport(Library, EntryPoint = "rd_kafka_share_consumer_new")]
    private static partial nint New(nint settings, Span<byte> problem, nint size);

    [LibraryImport(Library, EntryPoint = "rd_kafka_topic_partition_list_new")]
    private static partial nint NewList(int size);

    [LibraryImport(Library, EntryPoint = "rd_kafka_topic_partition_list_add", StringMarshalling = StringMarshalling.Utf8)]
    private static partial nint AddToList(nint list, string topic, int partition);

    [LibraryImport(Library, EntryPoint = "rd_kafka_topic_partition_list_destroy")]
    private static partial void DestroyList(nint list);

    [LibraryImport(Library, EntryPoint = "rd_kafka_share_subscribe")]
    private static partial int Subscribe(nint consumer, nint topics);

    [LibraryImport(Library, EntryPoint = "rd_kafka_share_poll")]
    private static partial nint Poll(nint consumer, int timeoutMs, out nint messages);

    [LibraryImport(Library, EntryPoint = "rd_kafka_messages_count")]
    private static partial nint Count(nint messages);

    [LibraryImport(Library, EntryPoint = "rd_kafka_messages_get")]
    private static partial nint Get(nint messages, nint index);

    [LibraryImport(Library, EntryPoint = "rd_kafka_messages_destroy")]
    private static partial void DestroyMessages(nint messages);

    [LibraryImport(Library, EntryPoint = "rd_kafka_message_delivery_count")]
    private static partial short DeliveryCount(nint message);

    [LibraryImport(Library, EntryPoint = "rd_kafka_share_acknowledge_type")]
    private static partial int Acknowledge(nint consumer, nint message, Verdict verdict);

    [LibraryImport(Library, EntryPoint = "rd_kafka_share_commit_sync")]
    private static partial nint Commit(nint consumer, int timeoutMs, out nint results);

    [LibraryImport(Library, EntryPoint = "rd_kafka_share_consumer_close")]
    private static partial nint Close(nint consumer);

    [LibraryImport(Library, EntryPoint = "rd_kafka_share_destroy")]
    private static partial nint Destroy(nint consumer);

    [LibraryImport(Library, EntryPoint = "rd_kafka_error_string")]
    private static partial nint Describe(nint error);

    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct Message(int Error, nint Topic, int Partition, nint Value, nint Length);
}
