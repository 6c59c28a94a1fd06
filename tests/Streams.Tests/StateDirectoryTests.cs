using Platform.Streams.Storage;

namespace Platform.Streams.Tests;

public sealed class StateDirectoryTests : IDisposable
{
    private const int Entries = 1_000;
    private const int ValueBytes = 1_000;

    private readonly DirectoryInfo _root = Directory.CreateTempSubdirectory("platform-streams-state-");

    public void Dispose() => _root.Delete(recursive: true);

    [Fact]
    public void Transient_state_that_a_crash_left_is_removed_from_the_disk_and_other_state_is_kept()
    {
        using (var crashed = StateDirectory.Open(_root.FullName))
        {
            crashed.OpenStore("persistent", "counts").Apply([new([1], [2])]);
            for (var entry = 0; entry < Entries; entry++)
            {
                var value = System.Security.Cryptography.RandomNumberGenerator.GetBytes(ValueBytes);
                crashed.OpenTransientStore("push", "counts").Apply([new(BitConverter.GetBytes(entry), value)]);
            }
        }
        Assert.True(BytesOnDisk() > Entries * ValueBytes);

        using (var restarted = StateDirectory.Open(_root.FullName))
        {
            restarted.DeleteAllTransientStores();

            Assert.Null(restarted.OpenTransientStore("push", "counts").Get(BitConverter.GetBytes(0)));
            Assert.Equal([2], restarted.OpenStore("persistent", "counts").Get([1]));
        }
        Assert.InRange(BytesOnDisk(), 0, Entries * ValueBytes / 2);
    }

    private long BytesOnDisk() => _root.EnumerateFiles("*", SearchOption.AllDirectories).Sum(static file => file.Length);
}
