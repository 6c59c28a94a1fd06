using Platform.Connectors.Mirror;

namespace Platform.Connectors.Tests.Mirror;

public sealed class OffsetTranslatorTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void A_consumer_at_a_translated_offset_misses_no_record_despite_gaps_and_restarts(int seed)
    {
        var random = new Random(seed);
        var source = Enumerable.Range(0, 3_000).Where(_ => random.Next(4) > 0).ToList();
        var target = new List<int>();
        var translator = new OffsetTranslator();
        for (var index = 0; index < source.Count; index++)
        {
            if (random.Next(200) == 0)
                index = Math.Max(0, index - random.Next(50));
            target.Add(source[index]);
            if (random.Next(3) == 0)
                translator.Add(new OffsetSync(source[index], target.Count - 1));
        }

        for (var committed = 100; committed < 3_000; committed += 37)
        {
            var consumed = target.Skip((int)translator.Translate(committed)!.Value).ToHashSet();
            Assert.Subset(consumed, source.Where(offset => offset >= committed).ToHashSet());
        }
    }

    [Fact]
    public void The_error_stays_a_small_fraction_of_the_lag()
    {
        const long End = 1_000_000;
        var translator = new OffsetTranslator();
        for (var offset = 0L; offset <= End; offset += 100)
            translator.Add(new OffsetSync(offset, offset));

        foreach (var lag in (long[])[150, 5_000, 100_000, 900_000])
            Assert.InRange(End - lag - translator.Translate(End - lag)!.Value, 0, 100 + (lag / 10));
    }

    [Fact]
    public void A_target_topic_that_was_created_again_invalidates_the_earlier_syncs()
    {
        var translator = new OffsetTranslator();
        translator.Add(new OffsetSync(10, 500));
        translator.Add(new OffsetSync(20, 0));

        Assert.Null(translator.Translate(15));
        Assert.Equal(1, translator.Translate(21));
    }
}
