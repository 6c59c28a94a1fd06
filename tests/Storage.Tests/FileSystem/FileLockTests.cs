using Platform.Storage.FileSystem;

namespace Platform.Storage.Tests.FileSystem;

/// <summary>The lock of a log directory against other processes. Apache Kafka locks with fcntl (Python's lockf), and older releases
/// with flock.</summary>
[Requires(Need.Python)]
public sealed class FileLockTests : IDisposable
{
    private const string Locker = """
        import fcntl, sys
        file = open(sys.argv[1], "a")
        try:
            getattr(fcntl, sys.argv[2])(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
            print("locked", flush=True)
        except OSError:
            print("busy", flush=True)
        sys.stdin.read()
        """;

    private readonly PosixFileSystem _files = new();
    private readonly string _path = Path.GetTempFileName();

    public void Dispose() => File.Delete(_path);

    [Theory, InlineData("lockf"), InlineData("flock")]
    public async Task A_lock_of_another_process_excludes_this_one(string call)
    {
        await using var other = StartLocker(call);
        Assert.Equal("locked", await other.ReadLineAsync());

        var whileHeld = _files.TryLock(_path);
        await other.EndInputAsync();
        await other.UntilExitAsync();
        using var afterwards = _files.TryLock(_path);

        Assert.Null(whileHeld);
        Assert.NotNull(afterwards);
    }

    [Theory, InlineData("lockf"), InlineData("flock")]
    public async Task This_process_excludes_another_one_even_after_a_second_attempt_of_its_own(string call)
    {
        using var held = _files.TryLock(_path);
        Assert.Null(_files.TryLock(_path));

        await using var other = StartLocker(call);
        await other.EndInputAsync();

        Assert.Equal("busy", await other.ReadLineAsync());
    }

    private TestProcess StartLocker(string call) => new TestCommand(Tools.Python, "-c", Locker, _path, call).Start();
}
