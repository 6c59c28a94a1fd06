using System.Diagnostics;
using Platform.Backup;
using Platform.Client.Balancing;

namespace Platform.Commands.Backups;

/// <summary>Shows progress on standard error: one changing line in a terminal, and a line every ten seconds in a log.</summary>
internal sealed class BackupProgress : IBackupProgress, IDisposable
{
    private const string ClearLine = "\r\e[K";

    private readonly bool _isTerminal = !Console.IsErrorRedirected;
    private readonly Lock _lock = new();
    private readonly Stopwatch _elapsed = new();
    private readonly Timer _timer;
    private readonly HashSet<string> _warnings = [];
    private string? _phase;
    private long _totalWork;
    private long _work;
    private long _bytes;

    public BackupProgress()
    {
        var interval = TimeSpan.FromSeconds(_isTerminal ? 0.5 : 10);
        _timer = new Timer(_ => Show(), null, interval, interval);
    }

    public void Begin(string phase, long totalWork)
    {
        lock (_lock)
        {
            _phase = phase;
            _totalWork = totalWork;
            _work = 0;
            _bytes = 0;
            _elapsed.Restart();
        }
    }

    public void Advance(long work, long bytes)
    {
        lock (_lock)
        {
            _work += work;
            _bytes += bytes;
        }
    }

    public void Warn(string message)
    {
        lock (_lock)
        {
            if (!_warnings.Add(message))
                return;
            Clear();
            Output.Warning(message);
        }
    }

    public void Dispose()
    {
        lock (_lock)
        {
            Clear();
            _phase = null;
            _timer.Dispose();
        }
    }

    private void Show()
    {
        lock (_lock)
        {
            if (_phase is null)
                return;
            var percent = _totalWork == 0 ? 100 : Math.Min(100, (int)(100.0 * _work / _totalWork));
            var rate = (long)(_bytes / Math.Max(_elapsed.Elapsed.TotalSeconds, 0.001));
            var text = $"{_phase}: {percent}%, {Sizes.InWords(_bytes)}, {Sizes.InWords(rate)}/s";
            Console.Error.Write(_isTerminal ? ClearLine + text : text + Environment.NewLine);
        }
    }

    private void Clear()
    {
        if (_isTerminal && _phase is not null)
            Console.Error.Write(ClearLine);
    }
}
