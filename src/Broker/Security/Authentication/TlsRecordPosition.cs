namespace Platform.Broker.Security.Authentication;

/// <summary>Follows the record headers of a TLS stream, to know how much of a record TLS has buffered.</summary>
internal struct TlsRecordPosition
{
    // The content type, the version, and two bytes with the length.
    private const int HeaderBytes = 5;
    private const byte FirstContentType = 20;
    private const byte LastContentType = 23;

    private int _position;
    private ushort _bodyBytes;
    private bool _isUnknown;

    /// <summary>The bytes of the last record if it is incomplete, or 0. Null after an unknown header.</summary>
    public readonly int? IncompleteBytes => _isUnknown ? null : _position;

    public void Advance(ReadOnlySpan<byte> bytes)
    {
        while (!bytes.IsEmpty && !_isUnknown)
        {
            var count = 1;
            if (_position == 0)
                _isUnknown = bytes[0] is < FirstContentType or > LastContentType;
            else if (_position < HeaderBytes)
                _bodyBytes = (ushort)((_bodyBytes << 8) | bytes[0]);
            else
                count = Math.Min(bytes.Length, HeaderBytes + _bodyBytes - _position);
            bytes = bytes[count..];
            _position += count;
            if (_position == HeaderBytes + _bodyBytes)
                _position = 0;
        }
    }
}
