namespace Platform.Dashboard.Shared;

/// <summary>
/// What is typed into a field comes back to it through the address, a round trip later. Writing such an echo into the field would erase the
/// keys pressed since. This tells echoes from real changes, such as those of the back button.
/// </summary>
internal sealed class Echoes
{
    private readonly Queue<string> _expected = [];
    private string _last = "";

    /// <summary>Notes a text that was typed.</summary>
    public void Expect(string text) => _expected.Enqueue(text);

    /// <summary>Takes the value that the page gives the field. True when the field has to show it.</summary>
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
