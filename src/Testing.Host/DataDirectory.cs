namespace Platform.Testing.Host;

// The temporary directory of a host. It is deleted when the host is disposed, or else when the process exits.
internal sealed class DataDirectory : IDisposable
{
    // At exit the broker still runs, and can create a file during the deletion.
    private const int DeleteAttempts = 3;

    public DataDirectory() => AppDomain.CurrentDomain.ProcessExit += OnExit;

    public string Path { get; } = Directory.CreateTempSubdirectory("platform-test-host-").FullName;

    public void Dispose()
    {
        AppDomain.CurrentDomain.ProcessExit -= OnExit;
        for (var attempt = 0; attempt < DeleteAttempts && Directory.Exists(Path); attempt++)
        {
            try
            {
                Directory.Delete(Path, recursive: true);
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException)
            {
                // A leftover temporary file must not fail the user's test.
            }
        }
    }

    private void OnExit(object? sender, EventArgs arguments) => Dispose();
}
