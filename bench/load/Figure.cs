namespace Platform.Load;

/// <summary>The output that the harness reads: one line per figure, with a tab between label and value.</summary>
internal static class Figure
{
    public static void Print(string label, double value) => Console.WriteLine($"{label}\t{value}");
}
