namespace Platform.Dashboard.Shared;

/// <summary>
/// What is typed into a field, or chosen in a list, comes back through the address a round trip later. Following such an echo would undo
/// the keys and clicks since. This tells echoes from real changes, such as those of the back button.
/// </summary>
internal sealed class Echoes
{
    private readonly Queue<string> _expected = [];
    private string _last = "";

    /// <summary>Notes a value that was typed or chosen.</summary>
    public void Expect(string text) => _expected.Enqueue(text);

    /// <summary>Takes the value that the address has now. True when it has to be followed.</summary>
    public bool IsChange(string? value)
    {
        if (_last == (value ??= ""))
            return false;
        _last = value;
        while (_expected.TryDequeue(out var typed))
        {
            if (typed == value)
                return false;
        }
        return true;
    }
}
