namespace Platform.Connectors.Tests;

/// <summary>Feeds a parser with seeded mutations of valid input.</summary>
internal static class ByteMutations
{
    private const long MaxAllocatedBytes = 64 << 20;

    // Boundary values, and large lengths in the usual encodings.
    private static readonly byte[][] Extremes =
    [
        [0], [1], [0x7f], [0x80], [0xff], [0, 0, 0, 0], [0xff, 0xff, 0xff, 0x3f], [0xfe, 0xff, 0xff, 0x3f],
        [0xfd, 0xff, 0xff, 0xff], [0xfe, 0xff, 0xff, 0xff, 0x7f, 0, 0, 0, 0], [.. Enumerable.Repeat((byte)0xff, 9)],
    ];

    public static byte[] Mutate(byte[] valid, Random random)
    {
        var bytes = valid;
        for (var edits = random.Next(1, 4); edits > 0 && bytes.Length > 0; edits--)
        {
            var at = random.Next(bytes.Length);
            var extreme = Extremes[random.Next(Extremes.Length)];
            bytes = random.Next(8) switch
            {
                0 => bytes[..at],
                1 => [.. bytes[..at], .. extreme, .. bytes[(at + 1)..]],
                2 or 3 => [.. bytes[..at], .. extreme, .. bytes.Skip(at + extreme.Length)],
                4 or 5 => [.. bytes[..at], (byte)(bytes[at] ^ (1 << random.Next(8))), .. bytes[(at + 1)..]],
                _ => [.. bytes[..at], (byte)random.Next(256), .. bytes[(at + 1)..]],
            };
        }
        return bytes;
    }

    /// <summary>Asserts that each run ends with a result or an expected error, and allocates little.</summary>
    public static Task AssertHandledAsync(int seeds, Action<Random> parse, Func<Exception, bool> isExpected) =>
        Task.Run(() =>
        {
            var rejected = 0;
            for (var seed = 0; seed < seeds; seed++)
            {
                var before = GC.GetAllocatedBytesForCurrentThread();
                var error = Record.Exception(() => parse(new Random(seed)));
                var allocated = GC.GetAllocatedBytesForCurrentThread() - before;
                if ((error is not null && !isExpected(error)) || allocated > MaxAllocatedBytes)
                    Assert.Fail($"Seed {seed} allocated {allocated} bytes: {error}");
                rejected += error is null ? 0 : 1;
            }
            Assert.InRange(rejected, 1, seeds - 1);
        }).WaitAsync(Eventually.Timeout);
}
