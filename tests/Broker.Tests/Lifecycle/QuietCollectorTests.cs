using Platform.Broker.Lifecycle;

namespace Platform.Broker.Tests.Lifecycle;

/// <summary>When a quiet process collects its garbage.</summary>
public sealed class QuietCollectorTests : IDisposable
{
    private readonly CountingHeap _heap = new();
    private readonly FakeClock _time = new();
    private readonly QuietCollector _collector;

    public QuietCollectorTests() => _collector = new QuietCollector(_heap, _time);

    public void Dispose() => _collector.Dispose();

    [Fact]
    public void A_burst_is_collected_once_nothing_more_happens_and_only_once()
    {
        Allocate(QuietCollector.WorthwhileBytes);
        Assert.Equal(0, _heap.Collections);

        Allocate(QuietCollector.QuietBytes);
        Assert.Equal(1, _heap.Collections);

        Allocate(QuietCollector.QuietBytes);
        Assert.Equal(1, _heap.Collections);
    }

    [Fact]
    public void A_busy_process_is_left_to_the_runtime()
    {
        for (var look = 0; look < 100; look++)
            Allocate(QuietCollector.QuietBytes + 1);

        Assert.Equal(0, _heap.Collections);
    }

    [Fact]
    public void Little_garbage_is_left_where_it_is()
    {
        Allocate(QuietCollector.WorthwhileBytes - 1);
        Allocate(0);

        Assert.Equal(0, _heap.Collections);
    }

    [Fact]
    public void A_heap_that_would_stop_the_process_for_long_is_collected_once_after_the_start()
    {
        _heap.SizeBytes = QuietCollector.LargestHeapBytes + 1;
        for (var burst = 0; burst < 2; burst++)
            AllocateAndRest(QuietCollector.WorthwhileBytes);

        Assert.Equal(1, _heap.Collections);
    }

    [Fact]
    public void A_large_heap_is_collected_again_when_most_of_it_may_be_garbage()
    {
        _heap.SizeBytes = QuietCollector.SmallHeapBytes + 1;
        AllocateAndRest(QuietCollector.WorthwhileBytes);

        AllocateAndRest(_heap.SizeBytes - 1);
        Assert.Equal(1, _heap.Collections);

        AllocateAndRest(1);
        Assert.Equal(2, _heap.Collections);
    }

    private void AllocateAndRest(long bytes)
    {
        Allocate(bytes);
        Allocate(0);
    }

    private void Allocate(long bytes)
    {
        _heap.AllocatedBytes += bytes;
        _time.Advance(QuietCollector.Interval);
    }

    private sealed class CountingHeap : IGarbageHeap
    {
        public long AllocatedBytes { get; set; }

        public long SizeBytes { get; set; }

        public int Collections { get; private set; }

        public void Collect() => Collections++;
    }
}
