using System.Buffers;
using System.Globalization;
using System.Text;

namespace Platform.Client.Observability;

/// <summary>
/// Series of observable instruments, written as they are measured: nothing of them is kept, and with ten thousands of partitions each object would be
/// felt. prometheus-net could not take them all anyway: neither quantiles and buckets that are measurements themselves, nor series of one name with
/// different labels.
/// </summary>
/// <param name="name">Name of the instruments.</param>
/// <param name="description">What the page says of them.</param>
/// <param name="max">Most series that are told.</param>
/// <param name="isShared">Nodes of one process may measure the same: the newest one counts.</param>
internal sealed class ObservedSeries(string name, MetricDescription description, int max, bool isShared) : IMetricSeries
{
    private const int FirstBytes = 4096;

    private readonly Dictionary<string, double>? _shared = isShared ? new(StringComparer.Ordinal) : null;
    private byte[] _text = [];
    private int _length;
    private int _count;
    private bool _isLeftOut;

    /// <summary>Asked by instruments before they measure as many things as this.</summary>
    /// <returns>False when that is too much for a page that nobody asked for by name.</returns>
    public bool Takes(int things)
    {
        _isLeftOut |= things > max;
        return !_isLeftOut;
    }

    /// <inheritdoc/>
    public void Record(ReadOnlySpan<KeyValuePair<string, object?>> tags, double value)
    {
        if (!Takes(_count + 1))
            return;
        if (_length == 0 && !description.IsContinued)
            Append(string.Create(CultureInfo.InvariantCulture,
                $"# HELP {description.Name} {description.Help}\n# TYPE {description.Name} {description.Type}\n"));
        var start = _length;
        AppendKey(tags);
        if (_shared is null)
        {
            _count++;
            AppendValue(value);
            return;
        }
        _shared[Encoding.UTF8.GetString(_text.AsSpan(start, _length - start))] = value;
        _count = _shared.Count;
        _length = start;
    }

    /// <inheritdoc/>
    public async Task WriteAsync(Stream page, CancellationToken cancellation)
    {
        if (_isLeftOut)
        {
            _length = 0;
            Append(string.Create(CultureInfo.InvariantCulture,
                $"# {name} has more than {max} series and is returned only on request: /metrics?name[]={name}\n"));
        }
        else
        {
            AppendShared();
        }
        try
        {
            await page.WriteAsync(_text.AsMemory(0, _length), cancellation);
        }
        finally
        {
            if (_text.Length > 0)
                ArrayPool<byte>.Shared.Return(_text);
            _text = [];
        }
    }

    private void AppendShared()
    {
        foreach (var (key, value) in _shared ?? [])
        {
            Append(key);
            AppendValue(value);
        }
    }

    private void AppendKey(ReadOnlySpan<KeyValuePair<string, object?>> tags)
    {
        Append(name);
        for (var i = 0; i < tags.Length; i++)
        {
            Append(i == 0 ? "{"u8 : ","u8);
            Append(tags[i].Key);
            Append("=\""u8);
            if (tags[i].Value is int number)
                AppendFormatted(number);
            else
                Append(Escaped(Convert.ToString(tags[i].Value, CultureInfo.InvariantCulture) ?? ""));
            Append("\""u8);
        }
        if (tags.Length > 0)
            Append("}"u8);
    }

    private void AppendValue(double value)
    {
        Append(" "u8);
        if (double.IsInfinity(value))
            Append(value > 0 ? "+Inf"u8 : "-Inf"u8);
        else
            AppendFormatted(value);
        Append("\n"u8);
    }

    private void AppendFormatted<T>(T value)
        where T : IUtf8SpanFormattable
    {
        const int longest = 32;
        MakeRoom(longest);
        value.TryFormat(_text.AsSpan(_length), out var written, default, CultureInfo.InvariantCulture);
        _length += written;
    }

    private void Append(string text)
    {
        MakeRoom(Encoding.UTF8.GetMaxByteCount(text.Length));
        _length += Encoding.UTF8.GetBytes(text, _text.AsSpan(_length));
    }

    private void Append(ReadOnlySpan<byte> text)
    {
        MakeRoom(text.Length);
        text.CopyTo(_text.AsSpan(_length));
        _length += text.Length;
    }

    private void MakeRoom(int bytes)
    {
        if (_text.Length - _length >= bytes)
            return;
        var larger = ArrayPool<byte>.Shared.Rent(Math.Max(FirstBytes, 2 * (_length + bytes)));
        _text.AsSpan(0, _length).CopyTo(larger);
        if (_text.Length > 0)
            ArrayPool<byte>.Shared.Return(_text);
        _text = larger;
    }

    private static string Escaped(string value) => value.AsSpan().IndexOfAny('\\', '"', '\n') < 0 ? value
        : value.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal).Replace("\n", "\\n", StringComparison.Ordinal);
}
