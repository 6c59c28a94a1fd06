namespace Platform.Connectors.ChangeCapture.MySql;

/// <summary>The last delivered record of a transaction, in terms that are the same on every server.</summary>
internal sealed record PartialTransaction(string Gtid, string Table, long Row, ChangeStep Step);

/// <summary>Numbers a transaction's rows by table. A replica logs the same rows, but in other events.</summary>
internal sealed class ChangeCounter
{
    private readonly Dictionary<string, long> _numbers = [];

    // Null once the transaction has moved past that row.
    private PartialTransaction? _delivered;

    public string Table { get; private set; } = "";

    public long Number { get; private set; }

    private bool IsAtDelivered => _delivered is { } last && last.Row == Number && last.Table == Table;

    public void Restart(PartialTransaction? delivered)
    {
        _delivered = delivered;
        _numbers.Clear();
        Table = "";
        Number = 0;
    }

    public void Count(string table)
    {
        if (IsAtDelivered)
            _delivered = null;
        if (table != Table)
        {
            _numbers[Table] = Number;
            Table = table;
            Number = _numbers.GetValueOrDefault(table);
        }
        Number++;
    }

    public bool WasDelivered(ChangeStep step) => _delivered is { } last && (!IsAtDelivered || step <= last.Step);

    public void CheckComplete()
    {
        if (_delivered is not { } last || IsAtDelivered)
            return;
        throw new ConnectException($"The transaction {last.Gtid} was delivered up to row {last.Row} of {last.Table}, "
            + "but has no such captured row on this server. Capture that table again, or reset the offsets.");
    }
}
