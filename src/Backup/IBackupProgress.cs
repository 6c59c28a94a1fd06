namespace Platform.Backup;

/// <summary>Receives the progress of a command, from several threads.</summary>
internal interface IBackupProgress
{
    /// <summary>Starts a phase with an amount of work in any unit.</summary>
    void Begin(string phase, long totalWork);

    void Advance(long work, long bytes);

    void Warn(string message);
}
